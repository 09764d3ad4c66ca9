package io.muster.backup.lineage;

import io.muster.backup.format.TimelineId;
import java.time.Instant;

/// A timeline, as the [BackupLineage] sees it.
///
/// @param lastWrite no client write is after this Raft index; 0 if the log began empty and has none
/// @param end the Raft index of its last entry
/// @param time the time of its end, by its own members' clocks
/// @param revision a v3 revision at or near its end; 0 without v3 data
public record TimelineSummary(
        TimelineId id,
        long lastWrite,
        long end,
        Instant time,
        long revision,
        boolean hasSnapshot,
        boolean encrypted,
        Ancestry ancestry) {
    /// Whether `etcdctl backup drop` has given up all of its writes.
    public boolean isDropped() {
        return ancestry.dropped() > 0 && ancestry.dropped() >= lastWrite;
    }

    public TimelineSummary plus(Ancestry more) {
        return new TimelineSummary(id, lastWrite, end, time, revision, hasSnapshot, encrypted, ancestry.plus(more));
    }

    LogPrefix writes() {
        return new LogPrefix(id, lastWrite);
    }

    LogPrefix whole() {
        return new LogPrefix(id, end);
    }
}
