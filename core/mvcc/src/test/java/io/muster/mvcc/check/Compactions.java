package io.muster.mvcc.check;

import io.muster.grpc.v3.CompactionRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// The bounds of the compaction revision at each time.
final class Compactions {
    private final NavigableMap<Long, Long> requested = new TreeMap<>();
    private final NavigableMap<Long, Long> acknowledged = new TreeMap<>();
    private final Set<Long> revisions = new HashSet<>();

    Compactions(List<ClientCall> calls) {
        for (ClientCall call : calls) {
            if (call.request() instanceof CompactionRequest compaction && call.rejection() == null) {
                revisions.add(compaction.getRevision());
                requested.merge(call.invoked(), compaction.getRevision(), Math::max);
                if (call.response() != null) {
                    acknowledged.merge(call.returned(), compaction.getRevision(), Math::max);
                }
            }
        }
        accumulate(requested);
        accumulate(acknowledged);
    }

    private static void accumulate(NavigableMap<Long, Long> byTime) {
        long highest = 0;
        for (Map.Entry<Long, Long> entry : byTime.entrySet()) {
            highest = Math.max(highest, entry.getValue());
            entry.setValue(highest);
        }
    }

    long atMost(long time) {
        Map.Entry<Long, Long> entry = requested.floorEntry(time);
        return entry == null ? 0 : entry.getValue();
    }

    long atLeast(long time) {
        Map.Entry<Long, Long> entry = acknowledged.lowerEntry(time);
        return entry == null ? 0 : entry.getValue();
    }

    boolean wasRequested(long revision) {
        return revisions.contains(revision);
    }
}
