package io.muster.consensus;

import io.microraft.RaftConfig;
import java.time.Duration;
import java.util.Random;

/// The engine's settings of time and size.
///
/// @param heartbeat the interval between a leader's heartbeats
/// @param election how long a leader may be silent
/// @param snapshotEntries the number of entries after which the log on the heap is trimmed, and a small state is saved
public record EngineSettings(Duration heartbeat, Duration election, int snapshotEntries, EngineSizes sizes) {
    // A leader that has lost its followers accepts at most this many entries before it steps down.
    private static final int PENDING_ENTRIES = 4096;
    // A lagging follower needs a round trip per request. [MessageWriter] limits the bytes.
    private static final int ENTRIES_A_REQUEST = 4096;
    private static final int ELECTIONS_A_DISK_MAY_TAKE = 5;
    private static final int SECONDS_NEVER = 1_000_000_000;

    /// The longest disk wait after which the member still counts as alive.
    Duration diskWaitMax() {
        return Duration.ofNanos(election.toNanos() * ELECTIONS_A_DISK_MAY_TAKE);
    }

    /// @param restoredEntries the number of entries in the recovered log, which the engine's log must have
    ///     room for
    RaftConfig config(EngineClock clock, int restoredEntries) {
        return RaftConfig.newBuilder()
                .setLeaderHeartbeatPeriodSecs(1)
                .setLeaderHeartbeatTimeoutSecs(clock.engineSeconds(election))
                .setLeaderElectionTimeoutMillis(clock.engineMillis(election) / 2)
                .setAppendEntriesRequestBatchSize(ENTRIES_A_REQUEST)
                .setCommitCountToTakeSnapshot(snapshotEntries)
                .setMaxPendingLogEntryCount(PENDING_ENTRIES + restoredEntries)
                .setTransferSnapshotsFromFollowersEnabled(false)
                .setRaftNodeReportPublishPeriodSecs(SECONDS_NEVER)
                .build();
    }

    /// The random election delay for the engine. The engine asks for at most 100 of its milliseconds on top
    /// of the shortest election timeout. With so little, two candidates would often collide.
    ///
    /// @param seed a random number
    Random random(EngineClock clock, long seed) {
        int spread = Math.toIntExact(Math.max(1, clock.engineMillis(election) / 2));
        return new Random(seed) {
            private static final long serialVersionUID = 1L;

            @Override
            public int nextInt(int bound) {
                return super.nextInt(spread);
            }
        };
    }
}
