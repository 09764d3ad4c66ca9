package io.muster.api.v3.watch;

import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.events.Interest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One watch of a stream.
final class V3Watch {
    final WatchSession session;
    final long id;
    final Interest interest;
    final Identity identity;
    final boolean progressNotify;

    /// The compaction revision when it was created. It gets no [KeptHistory] up to that one.
    final long compactedAtStart;

    /// No earlier revision may be sent. A lagging watch enters a pass exactly here.
    long next;

    boolean lagging;

    /// Null unless it lags and its client is ready.
    HistoryPasses.@Nullable Pass pass;

    /// Its batches of events in the stream's outbox.
    int queued;

    /// Whether it had no event in this interval of progress notifications.
    boolean idle = true;

    V3Watch(
            WatchSession session,
            long id,
            KeyRange range,
            Identity identity,
            WatchCreateRequest request,
            long start,
            long compactedAtStart) {
        this.session = session;
        this.id = id;
        this.interest = Interest.of(range, request);
        this.identity = identity;
        this.progressNotify = request.getProgressNotify();
        this.compactedAtStart = compactedAtStart;
        this.next = start;
    }

    /// Whether a client that resumes after this revision neither misses nor repeats an event, given that all synced
    /// watches have got it.
    boolean isAt(long revision) {
        return !lagging && next <= revision + 1;
    }

    /// The first revision that it has not got, while it lags.
    long position() {
        return pass == null ? next : pass.next();
    }

    /// The events that are not before [#next].
    List<Event> select(List<Event> events) {
        int first = 0;
        while (first < events.size() && revision(events.get(first)) < next) {
            first++;
        }
        return first == 0 ? events : List.copyOf(events.subList(first, events.size()));
    }

    static long revision(Event event) {
        return event.getKv().getModRevision();
    }

    static Event withoutPrevKv(Event event) {
        return event.hasPrevKv() ? event.toBuilder().clearPrevKv().build() : event;
    }
}
