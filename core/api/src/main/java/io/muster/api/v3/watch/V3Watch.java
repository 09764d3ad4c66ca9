package io.muster.api.v3.watch;

import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchCreateRequest.FilterType;
import io.muster.mvcc.api.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// One watch of a stream.
final class V3Watch {
    final WatchSession session;
    final long id;
    final KeyRange range;
    final Identity identity;
    final boolean prevKv;
    final boolean fragment;
    final boolean progressNotify;
    private final boolean noPut;
    private final boolean noDelete;

    /// No earlier revision may be sent. A lagging watch continues exactly here.
    long next;

    /// Where it continues within revision [#next], if that is read in parts.
    int nextChange;

    boolean lagging;

    /// Whether it had no event in this interval of progress notifications.
    boolean idle = true;

    V3Watch(WatchSession session, long id, KeyRange range, Identity identity, WatchCreateRequest request, long start) {
        this.session = session;
        this.id = id;
        this.range = range;
        this.identity = identity;
        this.prevKv = request.getPrevKv();
        this.fragment = request.getFragment();
        this.progressNotify = request.getProgressNotify();
        this.noPut = request.getFiltersList().contains(FilterType.NOPUT);
        this.noDelete = request.getFiltersList().contains(FilterType.NODELETE);
        this.next = start;
    }

    /// Whether a client that resumes after this revision neither misses nor repeats an event, given that all synced
    /// watches have got it.
    boolean isAt(long revision) {
        return !lagging && next <= revision + 1;
    }

    /// The events that pass the filters and are not before [#next].
    List<Event> select(List<Event> events) {
        if (!noPut && !noDelete && (events.isEmpty() || revision(events.getFirst()) >= next)) {
            return events;
        }
        List<Event> selected = new ArrayList<>();
        for (Event event : events) {
            if (revision(event) >= next && !filtersOut(event)) {
                selected.add(event);
            }
        }
        return selected;
    }

    boolean filtersOut(Event event) {
        return event.getType() == Event.EventType.PUT ? noPut : noDelete;
    }

    static long revision(Event event) {
        return event.getKv().getModRevision();
    }

    static List<Event> withoutPrevKv(List<Event> events) {
        List<Event> plain = new ArrayList<>(events.size());
        for (Event event : events) {
            plain.add(event.hasPrevKv() ? event.toBuilder().clearPrevKv().build() : event);
        }
        return plain;
    }
}
