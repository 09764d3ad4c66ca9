package io.muster.consensus;

import java.util.Collection;
import java.util.Collections;

/// Drops applied entries from the engine's log on the heap. The log on disk is not affected. For the engine's
/// thread.
///
/// The engine drops entries only for a snapshot, so it gets a [mark][SnapshotMarks] instead. This class sets each mark
/// before the engine would take a snapshot itself: MicroRaft ignores the size of entries, and assumes that the
/// last entries before a snapshot are in its log, even if an installed snapshot has replaced them.
final class LogTrimmer {
    // Members that lag further behind are served from disk.
    private static final long MAX_KEPT_BYTES = 32 << 20;
    // While no member lags. So few entries do not live long enough to reach the old generation.
    private static final long USUAL_KEPT_BYTES = 256 << 10;
    // Heartbeats that have waited behind a large entry refer to the one before it.
    private static final int LEAST_KEPT_ENTRIES = 2;

    private final EngineNode node;
    private final EngineStateMachine machine;
    private final int entries;
    private final long keptBytes;
    private long bytesAtMark;
    private long keptAtMark;

    LogTrimmer(EngineNode node, EngineStateMachine machine, EngineSettings settings) {
        this.node = node;
        this.machine = machine;
        this.entries = settings.snapshotEntries();
        this.keptBytes = Math.min(MAX_KEPT_BYTES, settings.sizes().logBytes() / 2);
    }

    /// Call for each applied entry, before the engine checks whether a snapshot is due.
    void applied(long index) {
        long bytes = machine.appliedBytes() - bytesAtMark;
        if (index % entries == 0 || bytes > Math.min(keptBytes, Math.max(USUAL_KEPT_BYTES, keptAtMark))) {
            trim(index, keptBytes);
        }
    }

    /// Drops all applied entries, because memory is short.
    void relieve() {
        trim(node.lastApplied(), 0);
    }

    // A follower serves nobody.
    private long firstNeeded() {
        Collection<Long> matched = node.progress(node.lastIndex()).matched().values();
        return matched.isEmpty() ? Long.MAX_VALUE : Collections.min(matched);
    }

    // The last entries stay, so that members that lag a little behind are served from memory.
    private void trim(long index, long bytesToKeep) {
        if (index <= node.snapshotIndex()) {
            return;
        }
        long needed = Math.min(firstNeeded(), index - LEAST_KEPT_ENTRIES + 1);
        long dropThrough = index;
        keptAtMark = 0;
        while (dropThrough > index - EngineNode.entriesKept(entries) && node.hasEntry(dropThrough)) {
            long bytes = keptAtMark + node.operation(dropThrough).encoded().length;
            if (bytes > bytesToKeep || (bytes > USUAL_KEPT_BYTES && dropThrough < needed)) {
                break;
            }
            keptAtMark = bytes;
            dropThrough--;
        }
        bytesAtMark = machine.appliedBytes();
        node.setSnapshot(SnapshotMarks.of(node.metaAt(index)), dropThrough);
    }
}
