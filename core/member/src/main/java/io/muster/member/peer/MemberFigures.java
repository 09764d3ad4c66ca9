package io.muster.member.peer;

import org.jspecify.annotations.Nullable;

/// What a member tells people of itself.
///
/// @param version the version of Muster
/// @param index the Raft index that it applied last
/// @param memoryBytes the memory of its process; 0 where the system does not tell
/// @param freeBytes the space left for the log and the snapshots
/// @param trouble what is wrong with it, and the remedy; empty when nothing is
/// @param vitals null from an earlier release, and while the member starts
/// @param damaged whether the trouble is a damaged file
/// @param standing null from releases up to 0.4.0, and from a member that has stopped for its repair
/// @param heapBytes its memory for long-lived objects; 0 from releases up to 0.4.0
public record MemberFigures(
        String version,
        long index,
        long memoryBytes,
        long freeBytes,
        String trouble,
        @Nullable Vitals vitals,
        boolean damaged,
        @Nullable Standing standing,
        long heapBytes) {
    /// The figures of a member without damage.
    public MemberFigures(
            String version, long index, long memoryBytes, long freeBytes, String trouble, @Nullable Vitals vitals) {
        this(version, index, memoryBytes, freeBytes, trouble, vitals, false, null, 0);
    }
}
