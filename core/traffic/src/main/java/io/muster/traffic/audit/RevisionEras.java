package io.muster.traffic.audit;

import java.util.HashMap;
import java.util.Map;

/// Numbers the stretches of a cluster's life in which revisions and indexes only grow. A restore may reuse them.
///
/// A line's history tells its era. Lines of 0.4.0 have none: their era ends when a member logs, after a restart, a
/// change at a revision that it had passed before.
final class RevisionEras {
    private static final class Writer {
        private int era;
        private boolean restarted = true;

        // By API: the position of its last change, and of the last one before its restart.
        private final Map<String, Long> reached = new HashMap<>();
        private final Map<String, Long> reachedBefore = new HashMap<>();
    }

    // By name, because a restore changes the IDs.
    private final Map<String, Writer> writers = new HashMap<>();
    private final Map<String, Integer> histories = new HashMap<>();
    private int latest;

    /// Takes all lines, each member's in their order.
    int of(AuditLine line) {
        Writer writer = writers.computeIfAbsent(line.member(), _ -> new Writer());
        if (line.sequence() == 1) {
            writer.restarted = true;
            writer.reachedBefore.putAll(writer.reached);
        }
        int era = writer.restarted ? latest : writer.era;
        boolean named = !line.history().isEmpty();
        if (named && line.position() > 0) {
            era = histories.computeIfAbsent(line.history(), _ -> histories.containsValue(latest) ? ++latest : latest);
        }
        if (!line.tookPosition() || line.applied()) {
            return era;
        }
        if (era == writer.era && line.position() <= writer.reachedBefore.getOrDefault(line.api(), 0L)) {
            era = ++latest;
            if (named) {
                histories.put(line.history(), era);
            }
        }
        if (era != writer.era) {
            writer.era = era;
            writer.reached.clear();
            writer.reachedBefore.clear();
        }
        writer.restarted = false;
        writer.reached.merge(line.api(), line.position(), Math::max);
        return era;
    }
}
