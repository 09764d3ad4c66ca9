package io.muster.member.health;

import io.muster.host.process.ProcessMeters;
import io.muster.host.process.ProductVersion;
import io.muster.keyspace.Failure;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Standing;
import io.muster.member.peer.Vitals;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of a member's disk.
///
/// @param slow the log's wait for the disk, at present or in the last ten seconds, if it is above a second;
///     otherwise zero
/// @param freeBytes free space for the log and the snapshots
/// @param refusal the response to writes while disk space or memory is short; null when writes are accepted
/// @param damage the damaged file and what is wrong with it; empty when none is known
/// @param full whether the member has stopped following the log for lack of memory
/// @param stalled whether nothing is committed, because the quorum needs such a member
public record DiskReport(
        Duration slow, long freeBytes, @Nullable Failure refusal, String damage, boolean full, boolean stalled) {
    /// The report of a disk without damage.
    public DiskReport(Duration slow, long freeBytes, @Nullable Failure refusal) {
        this(slow, freeBytes, refusal, "", false, false);
    }

    /// What is wrong, in a line; empty when nothing is.
    public String trouble() {
        if (!damage.isEmpty()) {
            return damage;
        }
        if (refusal != null) {
            return refusal.cause();
        }
        return slow.isZero() ? "" : "the disk is slow: writing to the log took " + slow.toMillis() + " ms";
    }

    /// What a member with this disk tells people of itself.
    ///
    /// @param index the Raft index that it applied last
    public MemberFigures figures(long index, @Nullable Vitals vitals, @Nullable Standing standing, long heapBytes) {
        String remedy = refusal == null && damage.isEmpty() && !slow.isZero()
                ? "; stop what else uses it, or move the log to a faster one with --wal-dir"
                : "";
        return new MemberFigures(
                ProductVersion.muster(),
                index,
                (long) ProcessMeters.residentBytes(),
                freeBytes,
                trouble() + remedy,
                vitals,
                !damage.isEmpty(),
                standing,
                heapBytes);
    }
}
