package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Context;
import io.muster.grpc.v3.Event;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.EventPage;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.DamagedStoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads pages of the history for lagging watches. Streams whose clients are ready take turns, one page each.
final class HistoryReads {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryReads.class);

    /// Leaves the other reader threads to requests.
    private static final int CONCURRENT_READS = 2;

    /// A read fails when a snapshot replaces the store under it.
    private static final int ATTEMPTS = 3;

    private static final V3Error UNREADABLE = new V3Error(
            V3Error.Code.UNAVAILABLE, "etcdserver: this member cannot read its history; see its log, or use another");

    private final V3Context context;
    private final WatchLoop loop;
    private final Queue<WatchBacklog> waiting = new ArrayDeque<>();
    private int running;

    HistoryReads(V3Context context, WatchLoop loop) {
        this.context = context;
        this.loop = loop;
    }

    /// Reads one page for a stream when its turn comes, and then calls [WatchBacklog#turnEnded].
    void request(WatchBacklog backlog) {
        waiting.add(backlog);
        startNext();
    }

    private void startNext() {
        if (running < CONCURRENT_READS && !waiting.isEmpty()) {
            running++;
            WatchBacklog backlog = waiting.remove();
            loop.execute(() -> start(backlog));
        }
    }

    private void start(WatchBacklog backlog) {
        V3Watch watch = backlog.next();
        if (watch == null || !watch.session.checkAccess(watch)) {
            finish(backlog, () -> {});
            return;
        }
        long from = watch.next;
        int fromChange = watch.nextChange;
        boolean uncompacted = from > context.log().state().compactRevision();
        EventPage recent = uncompacted && fromChange == 0 ? loop.live().recent(watch.range, from) : null;
        if (recent != null) {
            finish(backlog, () -> backlog.advance(watch, events(watch, recent), recent.nextRevision(), 0));
            return;
        }
        context.readers().execute(() -> {
            Runnable outcome = read(watch, from, fromChange);
            loop.execute(() -> finish(backlog, outcome));
        });
    }

    /// Runs on a reader thread.
    ///
    /// @return what the loop has to do
    private Runnable read(V3Watch watch, long from, int fromChange) {
        for (int attempt = 1; ; attempt++) {
            try (MvccView view = context.log().view()) {
                return read(view, watch, from, fromChange);
            } catch (DamagedStoreException e) {
                context.log().damaged(e);
                return () -> watch.session.fail(UNREADABLE);
            } catch (RuntimeException e) {
                if (attempt == ATTEMPTS) {
                    LOG.warn("cannot read the v3 history from revision {} for a watch", from, e);
                    return () -> watch.session.fail(UNREADABLE);
                }
            }
        }
    }

    /// Reads one page or, if that ends inside a revision and the watch allows no fragments, all of that revision.
    private Runnable read(MvccView view, V3Watch watch, long from, int fromChange) {
        List<Event> events = new ArrayList<>();
        long bytes = 0;
        long next = from;
        int change = fromChange;
        while (true) {
            if (!(view.events(watch.range, next, change, watch.prevKv, LiveEvents.RESPONSE_BYTES)
                    instanceof Result.Ok<EventPage>(EventPage page))) {
                long compacted = view.state().compactRevision();
                return () -> watch.session.compacted(watch, compacted);
            }
            List<Event> part = events(watch, page);
            events.addAll(part);
            next = page.nextRevision();
            change = page.nextChange();
            if (change > 0 && !watch.fragment && next > from) {
                // The huge revision is the first of the next page, so that it has the limit to itself.
                long huge = next;
                events.removeIf(event -> V3Watch.revision(event) == huge);
                return () -> watch.session.backlog().advance(watch, events, huge, 0);
            }
            if (change == 0 || watch.fragment) {
                return () -> watch.session.backlog().advance(watch, events, page.nextRevision(), page.nextChange());
            }
            bytes += RevisionInbox.bytes(part);
            if (bytes > loop.usage().maxRevisionBytes) {
                return () -> watch.session.cancel(watch, tooLarge(from));
            }
        }
    }

    private V3Error tooLarge(long revision) {
        return new V3Error(
                V3Error.Code.RESOURCE_EXHAUSTED,
                "the events of revision " + revision + " exceed this server's limit of "
                        + loop.usage().maxRevisionBytes + " bytes for one response; watch with the option fragment,"
                        + " or give the server a larger heap");
    }

    private void finish(WatchBacklog backlog, Runnable outcome) {
        running--;
        startNext();
        outcome.run();
        backlog.turnEnded();
    }

    private static List<Event> events(V3Watch watch, EventPage page) {
        List<Event> events = new ArrayList<>();
        page.revisions().forEach(revision -> events.addAll(revision.events()));
        events.removeIf(watch::filtersOut);
        return watch.prevKv ? events : V3Watch.withoutPrevKv(events);
    }
}
