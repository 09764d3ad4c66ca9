package io.muster.consensus;

import io.muster.common.cluster.Feature;
import io.muster.storage.DamagedSnapshot;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the state is saved as a snapshot, which lets the log on disk be truncated. For the engine's thread.
///
/// A snapshot is due when the log has grown by the size of the state, so saving snapshots costs about as much as
/// writing the log. A small state is also saved at every multiple of the snapshot count, and a large one when it has
/// shrunk to half, so that starts and transfers do not load deleted keys.
///
/// These snapshots are [local][Replica#localSnapshot]. For a member that needs the v3 store, one gets a
/// [checkpoint][Checkpoints], or else a copy of its rows.
final class SnapshotSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

    // The share of the usual bytes between snapshots up to which a state counts as small.
    private static final int SMALL_SHARE = 32;
    // The least share between flushes of the v3 store, which would otherwise consist of many small files.
    private static final int V3_SHARE = 4;
    private static final long LEAST_FREED_BYTES = 1 << 20;

    private final EngineNode node;
    private final EngineStateMachine machine;
    private final EngineStore store;
    private final Replica replica;
    private final SnapshotSaver saver;
    private final Checkpoints checkpoints;
    private final EngineSettings settings;
    private long stateBytes;
    private long bytesAtSnapshot;
    private boolean flushesV3;
    private int damagedInARow;

    SnapshotSchedule(
            EngineNode node,
            EngineStateMachine machine,
            EngineStore store,
            Replica replica,
            SnapshotSaver saver,
            Checkpoints checkpoints,
            EngineSettings settings) {
        this.node = node;
        this.machine = machine;
        this.store = store;
        this.replica = replica;
        this.saver = saver;
        this.checkpoints = checkpoints;
        this.settings = settings;
    }

    /// Call for each applied entry.
    void applied(long index) {
        if (isDue(index)) {
            damagedInARow = 0;
            save(index, replica.localSnapshot(index));
        }
    }

    /// Call with the newest snapshot whenever it changes.
    void saved(Snapshot newest) {
        stateBytes = newest.v2Bytes();
        flushesV3 = newest.v3().isPresent();
    }

    /// Call when another member's snapshot has replaced the state.
    void installed() {
        bytesAtSnapshot = machine.appliedBytes();
    }

    /// Whether [#renew] can be expected to produce a snapshot.
    boolean canRenew() {
        return !saver.lacksSpace() && !keepsFindingDamage();
    }

    boolean keepsFindingDamage() {
        return damagedInARow >= 2;
    }

    /// Saves the whole state before a snapshot is due, unless one is being saved.
    ///
    /// @param asFiles whether a local snapshot with a checkpoint will do
    void renew(boolean asFiles) {
        if (canRenew() && !saver.isSaving()) {
            long index = node.lastApplied();
            save(index, asFiles && checkpoints.take(index) ? replica.localSnapshot(index) : replica.snapshot(index));
        }
    }

    /// Saves a state that [#hasShrunk] or has lost its snapshot, unless one is being saved.
    void shrink() {
        if (canRenew() && !saver.isSaving()) {
            save(node.lastApplied(), replica.localSnapshot(node.lastApplied()));
        }
    }

    /// Replaces the newest snapshot, whose file is damaged; the state in memory is sound. A disk that damages
    /// every snapshot gets no more of them than usual.
    void replace(DamagedSnapshot damage, boolean asFiles) {
        damagedInARow++;
        if (damagedInARow == 1) {
            LOG.error("{}; taking another snapshot for the members that lag behind", damage.getMessage());
        } else {
            LOG.error(
                    "{}, like the previous one: replace the disk; members that lag behind may have to wait for the"
                            + " next snapshot",
                    damage.getMessage());
        }
        renew(asFiles);
    }

    /// The bytes of entries after which a snapshot is due.
    ///
    /// @param most the most for a state that is not larger
    /// @param state the size of the last snapshot
    static long bytesUntilDue(long most, long state) {
        return Math.max(state, Math.min(most, most / SMALL_SHARE + 2 * state));
    }

    /// Whether the state is less than half of its last snapshot.
    boolean hasShrunk() {
        return replica.freedBytes() > Math.max(stateBytes / 2, LEAST_FREED_BYTES);
    }

    private boolean isDue(long index) {
        EngineSizes sizes = settings.sizes();
        long bytes = machine.appliedBytes() - bytesAtSnapshot;
        // A version 1 build may still open this directory, and it loads the log after the snapshot onto the heap.
        boolean paced = Feature.PACED_SNAPSHOTS.isIn(replica.clusterVersion());
        if (index % settings.snapshotEntries() == 0
                && (!paced || bytes >= stateBytes || stateBytes <= sizes.snapshotBytes() / SMALL_SHARE)) {
            return true;
        }
        long due = Math.max(
                bytesUntilDue(sizes.snapshotBytes(), stateBytes), flushesV3 ? sizes.snapshotBytes() / V3_SHARE : 0);
        return (!paced && bytes > sizes.logBytes() / 2) || ((hasShrunk() || bytes >= due) && !saver.isSaving());
    }

    private void save(long index, SnapshotContent content) {
        bytesAtSnapshot = machine.appliedBytes();
        // A leader may apply an entry before its own log has it on disk.
        store.flush();
        saver.save(node.metaAt(index), content);
    }
}
