package io.muster.backup.lineage;

import io.muster.backup.format.LogPoint;
import io.muster.backup.format.TimelineId;
import java.time.Instant;

/// A timeline, as the [BackupLineage] sees it.
///
/// @param start the Raft index of its oldest snapshot; without one, its end
/// @param lastWrite no client write is after this Raft index; 0 if the log began empty and has none
/// @param end the Raft index of its last entry
/// @param tip an entry that no client write follows; a log that has it has them all
/// @param time the time of its end, by its own members' clocks
/// @param revision a v3 revision at or near its end; 0 without v3 data
public record TimelineSummary(
        TimelineId id,
        long start,
        long lastWrite,
        long end,
        LogPoint tip,
        Instant time,
        long revision,
        boolean hasSnapshot,
        Ancestry ancestry) {
    /// Whether `etcdctl backup drop` has given up all of its writes.
    public boolean isDropped() {
        return ancestry.dropped() > 0 && ancestry.dropped() >= lastWrite;
    }

    public TimelineSummary plus(Ancestry more) {
        return new TimelineSummary(id, start, lastWrite, end, tip, time, revision, hasSnapshot, ancestry.plus(more));
    }

    LogPrefix writes() {
        return new LogPrefix(id, lastWrite);
    }

    LogPrefix whole() {
        return new LogPrefix(id, end);
    }
}
