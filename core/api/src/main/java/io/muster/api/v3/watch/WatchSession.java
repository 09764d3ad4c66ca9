package io.muster.api.v3.watch;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Responses;
import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// One watch stream and its watches. Only the [WatchLoop] calls it.
final class WatchSession {
    /// The watch ID of a response for the whole stream, and of a refusal.
    private static final long NO_WATCH = -1;

    private static final ByteString SMALLEST_KEY = ByteString.copyFrom(new byte[1]);

    private static final int MAX_COMPACTED_IDS = 64;

    /// An open view keeps compacted history on disk, so a client that reads nothing may not keep one forever.
    private static final Duration STALL = Duration.ofMinutes(5);

    /// Compacted history is not kept for a client that has read nothing for this long.
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private static final V3Error STALLED = new V3Error(
            V3Error.Code.UNAVAILABLE,
            "this client has read nothing for " + STALL.toMinutes() + " minutes; resume the watches on a new stream");

    private final V3Context context;
    private final WatchLoop loop;
    private final WatchUsage usage;
    private final Budget places;
    private final boolean requiresLeader;
    private final V3Responses<WatchResponse> responses;
    private final WatchOutbox outbox;
    private final Map<Long, V3Watch> watches = new LinkedHashMap<>();
    private final WatchBacklog backlog;

    /// Watches that compaction has ended. As in etcd, cancelling one of them still has a response.
    private final SequencedSet<Long> compactedIds = new LinkedHashSet<>();

    private final long notifyNanos;
    private long notifyAt;
    private long stallCheckAt;
    private long nextId;
    private long weight;
    private boolean closed;

    /// The lowest revision that answers the waiting progress request; 0 if there is none.
    private long progressWanted;

    WatchSession(
            V3Context context,
            WatchLoop loop,
            V3Responses<WatchResponse> responses,
            ConnectionShares shares,
            boolean requiresLeader) {
        this.context = context;
        this.loop = loop;
        this.usage = loop.usage();
        this.places = shares.of(usage.member);
        this.responses = responses;
        this.requiresLeader = requiresLeader;
        this.outbox = new WatchOutbox(responses, usage, context.scheduler());
        this.backlog = new WatchBacklog(loop, outbox);
        Duration interval = context.settings().progressNotifyInterval();
        long nanos = (interval.isPositive() ? interval : V3Settings.DEFAULT.progressNotifyInterval()).toNanos();
        // The jitter spreads the notifications of clients that connected together.
        this.notifyNanos = nanos + Math.floorMod(context.scheduler().random(), nanos / 10 + 1);
        this.stallCheckAt = context.scheduler().nanoTime();
        this.notifyAt = context.scheduler().nanoTime() + notifyNanos;
    }

    void create(WatchCreateRequest request, Identity identity) {
        if (closed) {
            return;
        }
        KeyRange range =
                KeyRange.of(request.getKey().isEmpty() ? SMALLEST_KEY : request.getKey(), request.getRangeEnd());
        String refusal = admit(request, identity, range);
        if (refusal != null) {
            refuse(refusal);
            return;
        }
        long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
        MvccState state = context.log().state();
        long revision = state.revision();
        long start = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
        V3Watch watch = new V3Watch(this, id, range, identity, request, start, state.compactRevision());
        watches.put(id, watch);
        weight += WatchUsage.weight(range);
        usage.watches.incrementAndGet();
        outbox.send(response(id, revision).setCreated(true).build());
        if (start < state.compactRevision()) {
            backlog.add(watch, start);
            compacted(watch, state.compactRevision());
        } else if (!loop.live().join(watch)) {
            backlog.add(watch, start);
        }
    }

    /// Answers a create request of a client that was not admitted.
    void refuse(V3Error error) {
        if (error.code() == V3Error.Code.UNAVAILABLE) {
            // Clients retry a stream, but not a refused watch.
            fail(error);
        } else if (error.equals(V3Error.AUTH_OLD_REVISION) && watches.isEmpty()) {
            // jetcd has a stream for each watch, and logs in again only after this error.
            refuse(reason(V3Error.INVALID_TOKEN));
        } else {
            // The stream continues, as in etcd. Python's and Node's clients would lose their other watches with it.
            refuse(reason(error));
        }
    }

    /// A client's cancel request. An unknown ID has no response, as in etcd.
    void cancel(long id) {
        V3Watch watch = watches.get(id);
        if (watch != null) {
            end(watch, response(id));
            answerProgress();
        } else if (compactedIds.remove(id)) {
            outbox.send(response(id).setCanceled(true).build());
        }
    }

    void compacted(V3Watch watch, long compactRevision) {
        if (watch.lagging) {
            compactedIds.add(watch.id);
            if (compactedIds.size() > MAX_COMPACTED_IDS) {
                compactedIds.removeFirst();
            }
            // No revision in the header, as in etcd: there is none to resume from.
            end(watch, response(watch.id, 0).setCompactRevision(compactRevision));
            answerProgress();
        }
    }

    /// Ends the watches that have lost their permission, or the stream if all have.
    void checkAccess() {
        if (endDenied()) {
            answerProgress();
        }
    }

    /// Ends the watch if it has lost its permission. Call it between reading events and sending them, so that the
    /// permissions are at least as new as the events.
    ///
    /// @return whether it continues
    boolean checkAccess(V3Watch watch) {
        V3Error denied = denial(watch);
        if (denied != null) {
            checkAccess();
            // The permission may have returned meanwhile.
            end(watch, response(watch.id).setCancelReason(reason(denied)));
        }
        return denied == null;
    }

    void requestProgress() {
        progressWanted = context.log().state().revision();
        answerProgress();
    }

    /// Answers a waiting progress request if all watches are at the same revision.
    void answerProgress() {
        if (progressWanted == 0 || closed || !backlog.isEmpty()) {
            return;
        }
        var _ = endDenied();
        long revision = loop.live().revision();
        long newest = context.log().state().revision();
        boolean reached = revision >= progressWanted;
        for (V3Watch watch : watches.values()) {
            if (!watch.isAt(newest)) {
                // It starts in the future. The request is dropped, as in etcd, and the client asks again.
                progressWanted = 0;
                return;
            }
            reached &= watch.isAt(revision);
        }
        if (reached) {
            progressWanted = 0;
            outbox.send(response(NO_WATCH, revision).build());
        } else {
            loop.awaitProgress(this);
        }
    }

    /// @param leaderLost whether the member has been without a leader for longer than an election takes
    void tick(long now, boolean leaderLost) {
        if (leaderLost && requiresLeader) {
            fail(V3Error.NO_LEADER);
        }
        if (now - stallCheckAt >= 0) {
            stallCheckAt = now + STALL.toNanos();
            if (outbox.isStalledOnView()) {
                fail(STALLED);
            }
        }
        if (now - notifyAt < 0) {
            return;
        }
        notifyAt = now + notifyNanos;
        checkAccess();
        long revision = loop.live().revision();
        for (V3Watch watch : watches.values()) {
            if (watch.progressNotify && watch.idle && watch.isAt(revision) && outbox.hasRoom()) {
                outbox.send(response(watch.id, revision).build());
            }
            watch.idle = true;
        }
    }

    /// Sends new events of a synced watch, or lets it lag if there is no room for them.
    void offer(V3Watch watch, LoadedEvents events, ResponseHeader header) {
        // A watch without permission is ended from the backlog, because the caller iterates over the watches.
        if (context.checkRead(watch.identity, watch.interest.range()) != null || !outbox.offer(watch, events, header)) {
            backlog.add(watch, events.firstRevision());
        }
    }

    /// The first revision that its lagging watches need and can still get; [Long#MAX_VALUE] if there is none.
    long firstNeeded(KeptHistory kept) {
        long first = Long.MAX_VALUE;
        if (!backlog.isEmpty() && !outbox.hasWaited(PAUSE)) {
            for (V3Watch watch : watches.values()) {
                long position = watch.position();
                if (watch.lagging && position < first && !kept.hasLost(position)) {
                    first = position;
                }
            }
        }
        return first;
    }

    WatchBacklog backlog() {
        return backlog;
    }

    WatchOutbox outbox() {
        return outbox;
    }

    void fail(V3Error error) {
        if (!closed) {
            close();
            responses.fail(error);
        }
    }

    void close() {
        closed = true;
        outbox.close();
        List.copyOf(watches.values()).forEach(watch -> end(watch, WatchResponse.newBuilder()));
        loop.closed(this);
    }

    /// Takes the watch's share of the member's limit.
    ///
    /// @return the reason if the watch is refused
    private @Nullable String admit(WatchCreateRequest request, Identity identity, KeyRange range) {
        V3Error denied = context.checkRead(identity, range);
        if (denied != null) {
            return reason(denied);
        }
        if (request.getStartRevision() < 0) {
            return V3Error.COMPACTED.text();
        }
        if (range.isEmpty()) {
            return "mvcc: watcher range is empty";
        }
        if (request.getWatchId() == NO_WATCH) {
            return "watch ID -1 is reserved for the whole stream; use another ID, or 0 to let the server choose";
        }
        if (request.getWatchId() != 0 && watches.containsKey(request.getWatchId())) {
            return "mvcc: duplicate watch ID provided on the WatchStream";
        }
        if (weight + WatchUsage.weight(range) > usage.perStream) {
            return "this stream has reached its limit of " + usage.perStream
                    + " v3 watches; cancel some, or give the server a larger heap";
        }
        return places.enter(WatchUsage.weight(range)) ? null : places.refusal();
    }

    private @Nullable V3Error denial(V3Watch watch) {
        return context.checkRead(watch.identity, watch.interest.range());
    }

    private boolean endDenied() {
        Map<V3Watch, V3Error> denied = new LinkedHashMap<>();
        for (V3Watch watch : watches.values()) {
            Optional.ofNullable(denial(watch)).ifPresent(cause -> denied.put(watch, cause));
        }
        if (denied.isEmpty()) {
            return false;
        }
        // The others are checked again, because all may have lost their permission during that loop.
        if (watches.values().stream().anyMatch(watch -> !denied.containsKey(watch) && denial(watch) == null)) {
            // Python's client would lose its other watches with the stream.
            denied.forEach((watch, cause) -> end(watch, response(watch.id).setCancelReason(reason(cause))));
        } else {
            // Clients resume on a new stream, with a new token. Patroni would not notice a cancelled watch.
            String cause = denied.values().iterator().next().text();
            fail(new V3Error(V3Error.Code.UNAVAILABLE, "open a new watch stream with current credentials: " + cause));
        }
        return true;
    }

    private long freeId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void refuse(String reason) {
        outbox.send(response(NO_WATCH)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /// Ends a watch, unless it has ended already.
    private void end(V3Watch watch, WatchResponse.Builder response) {
        if (watches.remove(watch.id, watch)) {
            backlog.remove(watch);
            outbox.send(response.setCanceled(true).build());
            loop.live().remove(watch);
            weight -= WatchUsage.weight(watch.interest.range());
            places.leave(WatchUsage.weight(watch.interest.range()));
            usage.watches.decrementAndGet();
        }
    }

    private WatchResponse.Builder response(long id) {
        return response(id, context.log().state().revision());
    }

    private WatchResponse.Builder response(long id, long revision) {
        return WatchResponse.newBuilder().setHeader(context.header(revision)).setWatchId(id);
    }

    /// An error as Go prints it. Clients compare this text to decide whether to authenticate again.
    private static String reason(V3Error error) {
        StringBuilder code = new StringBuilder();
        for (String word : error.code().name().split("_", -1)) {
            code.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return "rpc error: code = " + code + " desc = " + error.text();
    }
}
