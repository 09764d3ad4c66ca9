package io.muster.mvcc.check;

import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Each watch of a stream gets exactly the events of its range from its start on, in order and in whole revisions.
/// Progress is reported only after the events that it covers, and only compaction cancels a watch.
final class WatchStreamCheck {
    private final WatchLog stream;
    private final EventLog log;
    private final Compactions compactions;

    // By watch ID: the first revision that an active watch has not covered.
    private final Map<Long, Long> next = new TreeMap<>();
    private final Map<Long, WatchCreateRequest> requests = new HashMap<>();
    private final Set<Long> created = new HashSet<>();

    WatchStreamCheck(WatchLog stream, EventLog log, Compactions compactions) {
        this.stream = stream;
        this.log = log;
        this.compactions = compactions;
        stream.watches().forEach(watch -> requests.put(watch.getWatchId(), watch));
    }

    /// Reports the first violation, because others follow from it.
    void check(Consumer<String> violations) {
        for (WatchLog.Received received : stream.responses()) {
            String problem = problem(received.response(), received.time());
            if (problem != null) {
                violations.accept(problem + ": " + stream.name() + " with " + ClientCall.text(stream.watches())
                        + " was at " + next + " and got " + ClientCall.text(received.response()));
                return;
            }
        }
    }

    private @Nullable String problem(WatchResponse response, long time) {
        long id = response.getWatchId();
        long revision = response.getHeader().getRevision();
        if (id == WatchLog.ALL_WATCHES && !response.getCreated() && !response.getCanceled()) {
            return List.copyOf(next.keySet()).stream()
                    .flatMap(each -> Stream.ofNullable(progress(each, revision)))
                    .findFirst()
                    .orElse(null);
        }
        if (response.getCreated() && requests.containsKey(id) && created.add(id)) {
            long start = request(id).getStartRevision();
            next.put(id, start == 0 ? revision + 1 : start);
        } else if (response.getCreated() || !next.containsKey(id)) {
            return "a watch response belongs to no active watch";
        } else if (!response.getCanceled() && response.getEventsCount() == 0) {
            return progress(id, revision);
        }
        if (response.getCanceled()) {
            return cancellation(id, response.getCompactRevision());
        }
        return response.getEventsCount() == 0 ? null : events(id, response.getEventsList(), time);
    }

    private @Nullable String cancellation(long id, long compactRevision) {
        if (compactRevision <= next(id)
                || (compactRevision > log.base() && !compactions.wasRequested(compactRevision))) {
            return "a watch was canceled without a reason";
        }
        next.remove(id);
        return null;
    }

    private @Nullable String progress(long id, long revision) {
        if (revision < next(id) - 1) {
            return "watch progress goes back";
        }
        if (!expected(id, revision).isEmpty()) {
            return "watch progress overtakes events";
        }
        next.put(id, revision + 1);
        return null;
    }

    private @Nullable String events(long id, List<Event> events, long time) {
        long last = next(id);
        for (Event event : events) {
            if (event.getKv().getModRevision() < last) {
                return "watch events are repeated or out of order";
            }
            last = event.getKv().getModRevision();
        }
        List<Event> expected = expected(id, last);
        List<Event> known = events.stream()
                .filter(event -> event.getKv().getModRevision() > log.base())
                .filter(event -> event.getKv().getModRevision() <= log.last())
                .toList();
        if (known.size() < expected.size() || (last > log.last() && seesAll(request(id)))) {
            return "a watch skips events";
        }
        for (int i = 0; i < known.size(); i++) {
            if (i >= expected.size() || !fits(known.get(i), expected.get(i), request(id), time)) {
                return "a watch event differs from the history";
            }
        }
        next.put(id, last + 1);
        return null;
    }

    // The log has all that such a watch has reported without a gap.
    static boolean seesAll(WatchCreateRequest watch) {
        return watch.getKey().equals(RandomRequests.ALL) && watch.getFiltersCount() == 0;
    }

    private boolean fits(Event event, Event expected, WatchCreateRequest watch, long time) {
        boolean mayBeCompacted = event.getKv().getModRevision() <= compactions.atMost(time);
        return (watch.getPrevKv() && event.equals(expected))
                || ((!watch.getPrevKv() || mayBeCompacted)
                        && event.equals(expected.toBuilder().clearPrevKv().build()));
    }

    private List<Event> expected(long id, long through) {
        WatchCreateRequest watch = request(id);
        List<Event> expected = new ArrayList<>();
        for (long revision = Math.max(next(id), log.base()); revision <= Math.min(through, log.last()); revision++) {
            for (Event event : log.eventsAt(revision)) {
                WatchCreateRequest.FilterType filter = event.getType() == Event.EventType.PUT
                        ? WatchCreateRequest.FilterType.NOPUT
                        : WatchCreateRequest.FilterType.NODELETE;
                if (Model.contains(
                                watch.getKey(),
                                watch.getRangeEnd(),
                                event.getKv().getKey())
                        && !watch.getFiltersList().contains(filter)) {
                    expected.add(event);
                }
            }
        }
        return expected;
    }

    private long next(long id) {
        return Objects.requireNonNull(next.get(id));
    }

    private WatchCreateRequest request(long id) {
        return Objects.requireNonNull(requests.get(id));
    }
}
