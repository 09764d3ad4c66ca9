package io.muster.keyspace.server.simulation;

import io.muster.consensus.EngineSizes;
import io.muster.member.health.CheckSettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.replica.ReconfigCheck;
import java.time.Duration;

/// The sizes of the members' logs and snapshots.
record MemberSizes(int snapshotCount, EngineSizes engine) {
    /// A few hundred requests then cause snapshots, and transfers in many parts.
    static final MemberSizes TINY = new MemberSizes(30, new EngineSizes(4096, 4096, 512));

    /// A leader then has thousands of entries in memory. The sizes do not follow the heap, so runs are reproducible.
    static MemberSizes ofProduction(int snapshotCount) {
        return new MemberSizes(snapshotCount, new EngineSizes(64 << 20, 64 << 20, 1 << 20));
    }

    RaftSettings raftSettings(int maxVersion) {
        return new RaftSettings(
                Duration.ofMillis(100),
                SimulatedMember.ELECTION_TIMEOUT,
                snapshotCount,
                SimulatedMember.WATCH_HISTORY,
                ReconfigCheck.DEFAULT,
                maxVersion,
                CheckSettings.DEFAULT);
    }
}
