package io.muster.mvcc.check;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// When clients first learned of each revision.
final class RealTime {
    // Both ascend in keys and values.
    private final NavigableMap<Long, Long> revisionByTime = new TreeMap<>();
    private final NavigableMap<Long, Long> timeByRevision = new TreeMap<>();

    RealTime(List<ClientCall> calls, List<WatchLog> streams) {
        Map<Long, Long> seen = new TreeMap<>();
        calls.forEach(call -> seen.merge(call.returned(), call.revision(), Math::max));
        for (WatchLog stream : streams) {
            for (WatchLog.Received received : stream.responses()) {
                seen.merge(received.time(), received.response().getHeader().getRevision(), Math::max);
            }
        }
        seen.forEach((time, revision) -> {
            if (revision > newestBefore(time)) {
                revisionByTime.put(time, revision);
                timeByRevision.put(revision, time);
            }
        });
    }

    /// The newest revision that a client had seen before a time; 0 for none.
    long newestBefore(long time) {
        Map.Entry<Long, Long> entry = revisionByTime.lowerEntry(time);
        return entry == null ? 0 : entry.getValue();
    }

    /// A time at which a revision existed; the end of time if no client saw it or a later one.
    long firstSeen(long revision) {
        Map.Entry<Long, Long> entry = timeByRevision.ceilingEntry(revision);
        return entry == null ? Long.MAX_VALUE : entry.getValue();
    }
}
