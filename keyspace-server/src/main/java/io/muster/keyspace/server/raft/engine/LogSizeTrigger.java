package io.muster.keyspace.server.raft.engine;

/// The trigger of snapshots when the log has become large. The engine counts entries only, and one may hold
/// many writes, which a member reads and applies again when it starts.
///
/// A larger state means fewer snapshots, so saving them never costs more than writing the log did, and for a
/// small state half of that.
///
/// The engine also keeps the last entries before a snapshot, a tenth of the snapshot interval, and its log
/// becomes inconsistent when two snapshots are closer than that. So an early snapshot must keep this
/// distance from the previous one and from the next one that is due.
final class LogSizeTrigger {
    private final EngineNode node;
    private final EngineSettings settings;
    private final EngineStateMachine machine;
    private final SnapshotSaver saver;

    LogSizeTrigger(EngineNode node, EngineSettings settings, EngineStateMachine machine, SnapshotSaver saver) {
        this.node = node;
        this.settings = settings;
        this.machine = machine;
        this.saver = saver;
    }

    /// Call often, on the engine's thread.
    void tick() {
        if (machine.bytesSinceSnapshot() < bytesUntilDue(settings.sizes().snapshotBytes(), saver.lastBytes())) {
            return;
        }
        if (mayTakeAt(node.lastApplied(), node.snapshotIndex(), settings.snapshotEntries())) {
            var _ = node.node().takeSnapshot();
        }
    }

    /// The bytes of entries after which a snapshot is due.
    ///
    /// @param most the most for a state that is not larger
    /// @param state the size of the last snapshot
    static long bytesUntilDue(long most, long state) {
        return Math.max(state, Math.min(most, most / 32 + 2 * state));
    }

    /// Whether a snapshot at this index keeps its distance.
    ///
    /// @param last the index of the previous snapshot
    /// @param entries the number of entries between two snapshots of the engine
    static boolean mayTakeAt(long index, long last, int entries) {
        int kept = EngineNode.entriesKept(entries);
        long nextDue = (index / entries + 1) * entries;
        return index - kept >= last && nextDue - index > kept;
    }
}
