package io.muster.member.replica;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.store.Store;
import io.muster.member.health.CheckSettings;
import java.time.Duration;

/// The timing and the sizes of a Raft group.
///
/// @param heartbeat the interval between a leader's heartbeats
/// @param election how long a leader may be silent before an election
/// @param snapshotCount the number of log entries applied between two snapshots
/// @param watchHistory the number of past events that a watch can start from; members of a group may differ
/// @param reconfigCheck which membership changes are rejected if they could cost the quorum
/// @param maxClusterVersion the highest cluster version that this member supports
/// @param checks the timing of the checks for divergence
public record RaftSettings(
        Duration heartbeat,
        Duration election,
        int snapshotCount,
        int watchHistory,
        ReconfigCheck reconfigCheck,
        int maxClusterVersion,
        CheckSettings checks) {
    /// The minimum number of heartbeats in an election timeout.
    public static final int HEARTBEATS_PER_ELECTION_MIN = 5;

    /// The settings of a server without flags.
    public static final RaftSettings DEFAULT = new RaftSettings(
            Duration.ofMillis(100), Duration.ofSeconds(1), 10_000, Store.DEFAULT_HISTORY_SIZE, ReconfigCheck.DEFAULT);

    /// Settings that do not hold the cluster version back.
    public RaftSettings(
            Duration heartbeat, Duration election, int snapshotCount, int watchHistory, ReconfigCheck reconfigCheck) {
        this(
                heartbeat,
                election,
                snapshotCount,
                watchHistory,
                reconfigCheck,
                ClusterRecord.LATEST_VERSION,
                CheckSettings.DEFAULT);
    }

    public RaftSettings {
        if (heartbeat.toMillis() < 1) {
            throw new IllegalArgumentException("heartbeat interval " + heartbeat + " is shorter than a millisecond");
        }
        if (election.toNanos() < heartbeat.toNanos() * HEARTBEATS_PER_ELECTION_MIN) {
            throw new IllegalArgumentException("election timeout " + election.toMillis()
                    + " ms must be at least five times the heartbeat interval of " + heartbeat.toMillis() + " ms");
        }
        if (watchHistory < 1) {
            throw new IllegalArgumentException("watch history of " + watchHistory + " events must be at least 1");
        }
        if (snapshotCount < 1) {
            throw new IllegalArgumentException("snapshot count " + snapshotCount + " must be at least 1");
        }
    }
}
