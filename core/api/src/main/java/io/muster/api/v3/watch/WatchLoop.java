package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Context;
import io.muster.host.loop.EventLoop;
import io.muster.keyspace.access.Access;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The event loop that owns all watch streams of a member, and what they share.
final class WatchLoop implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(WatchLoop.class);

    private static final V3Error FAULT =
            new V3Error(V3Error.Code.UNAVAILABLE, "etcdserver: the watch service failed; see the member's log");

    private final V3Context context;
    private final EventLoop thread;
    private final WatchUsage usage;
    private final RevisionInbox inbox;
    private final KeptHistory kept;
    private final LiveEvents live;
    private final HistoryPasses history;
    private final Set<WatchSession> sessions = new LinkedHashSet<>();
    private final Set<WatchSession> awaitingProgress = new LinkedHashSet<>();
    private final long leaderlessNanos;
    private long leaderSeenAt;
    private @Nullable AuthState checkedAuth;
    private @Nullable Access checkedAccess;

    WatchLoop(V3Context context, long heapBytes) {
        this.context = context;
        this.thread = context.scheduler().newLoop("v3-watch", this::failed);
        this.usage =
                new WatchUsage(heapBytes, context.settings().maxRequestBytes(), context.memory(), context.meters());
        this.inbox = new RevisionInbox(usage.maxQueuedBytes, () -> execute(this::dispatch));
        this.kept = new KeptHistory(context, () -> usage.streams.get() > 0);
        this.live = new LiveEvents(context, usage, inbox::wantPrevKv);
        this.history = new HistoryPasses(context, this);
        // etcd waits two to three election timeouts. The least lease TTL is one and a half, rounded up.
        this.leaderlessNanos = TimeUnit.SECONDS.toNanos(context.settings().minLeaseTtl()) * 3 / 2;
        context.log().subscribe(kept);
        context.log().subscribe(inbox);
        inbox.startAt(context.log().state().revision());
        thread.lendWhileIdle();
        thread.start();
    }

    /// May be called from any thread.
    @Override
    public void execute(Runnable task) {
        thread.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                failed(e);
            }
        });
    }

    /// May be called from any thread.
    void tick() {
        if (usage.streams.get() > 0 || !kept.isEmpty()) {
            execute(() -> {
                checkAccess();
                long now = context.scheduler().nanoTime();
                if (context.member().status().leaderId() != 0) {
                    leaderSeenAt = now;
                }
                boolean leaderLost = now - leaderSeenAt > leaderlessNanos;
                List.copyOf(sessions).forEach(session -> session.tick(now, leaderLost));
                releaseHistory();
            });
        }
    }

    /// May be called from any thread.
    void stop() {
        inbox.want(false);
        thread.stop();
    }

    LiveEvents live() {
        return live;
    }

    HistoryPasses history() {
        return history;
    }

    KeptHistory kept() {
        return kept;
    }

    WatchUsage usage() {
        return usage;
    }

    void opened(WatchSession session) {
        sessions.add(session);
        usage.streams.set(sessions.size());
        if (sessions.size() == 1) {
            leaderSeenAt = context.scheduler().nanoTime();
            inbox.want(true);
            dispatch();
        }
    }

    void closed(WatchSession session) {
        sessions.remove(session);
        awaitingProgress.remove(session);
        usage.streams.set(sessions.size());
        inbox.want(!sessions.isEmpty());
    }

    /// Has the stream try to answer its progress request after the next revisions.
    void awaitProgress(WatchSession session) {
        awaitingProgress.add(session);
    }

    /// Ends idle watches that have lost their permission. The others are checked before each response.
    @SuppressWarnings("ReferenceEquality") // both are immutable, and comparing their contents would be slow
    private void checkAccess() {
        AuthState auth = context.log().state().auth();
        Access access = context.member().access();
        if (auth != checkedAuth || access != checkedAccess) {
            checkedAuth = auth;
            checkedAccess = access;
            List.copyOf(sessions).forEach(WatchSession::checkAccess);
        }
    }

    /// Releases the compacted history that no watch needs any more.
    private void releaseHistory() {
        if (!kept.isEmpty()) {
            long first = sessions.isEmpty() ? Long.MAX_VALUE : live.revision() + 1;
            for (WatchSession session : sessions) {
                first = Math.min(first, session.firstNeeded(kept));
            }
            kept.releaseBefore(first);
        }
    }

    private void dispatch() {
        live.dispatch(inbox.take());
        if (usage.lagging.get() == 0) {
            kept.releaseBefore(live.revision() + 1);
        }
        if (!awaitingProgress.isEmpty()) {
            List<WatchSession> waiting = List.copyOf(awaitingProgress);
            awaitingProgress.clear();
            waiting.forEach(WatchSession::answerProgress);
        }
    }

    /// Any watch may have missed an event, so all clients have to resume on new streams.
    private void failed(Throwable fault) {
        LOG.error("the watch service failed and ends all watch streams", fault);
        List.copyOf(sessions).forEach(session -> session.fail(FAULT));
    }
}
