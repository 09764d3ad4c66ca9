package io.muster.consensus;

import io.muster.common.os.HeapShare;
/// The sizes of the engine's log and snapshots.
///
/// @param snapshotBytes the most bytes of entries between two snapshots, unless the state is larger
/// @param logBytes the most bytes of applied log entries on the heap, however few entries that is
/// @param partBytes the size of the parts in which a snapshot or the log on disk is sent

public record EngineSizes(long snapshotBytes, long logBytes, int partBytes) {
    private static final long SNAPSHOT_BYTES = 64 << 20;
    private static final int PART_BYTES = 1 << 20;

    /// The sizes that suit this process.
    public static EngineSizes ofProcess() {
        return new EngineSizes(SNAPSHOT_BYTES, HeapShare.APPLIED_ENTRIES.bytes(), PART_BYTES);
    }
}
