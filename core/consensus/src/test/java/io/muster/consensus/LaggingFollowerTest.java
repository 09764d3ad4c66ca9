package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Member 3 misses writes, and returns when the leader has stopped. The next leader needs it for every commit.
class LaggingFollowerTest {
    private static final int MAX_ROUND_TRIPS = 8;

    /// With 1000 entries between snapshots, the missing ones have left the new leader's heap.
    @ParameterizedTest
    @CsvSource({"1, 10000, 50", "2500, 10000, 50", "2500, 1000, 50", "2500, 10000, 300"})
    void writesResumeWithinAFewRoundTripsOfTheElection(int lag, int snapshotEntries, int roundTripMillis) {
        EngineCluster cluster = new EngineCluster(() -> new MapReplica(4), snapshotEntries, EngineSizes.ofProcess());
        cluster.third().start();
        cluster.write("/first", 10);
        cluster.runUntil("member 3", cluster.third()::hasAll);
        cluster.third().engine().ownWriteCommitted();
        cluster.runUntil("member 3 to count", cluster.third().engine()::counts);
        cluster.third().stop();
        for (int i = 0; i < lag; i++) {
            cluster.write("/key" + i, 10);
        }
        cluster.leader().stop();
        Duration roundTrip = Duration.ofMillis(roundTripMillis);
        cluster.latency = roundTrip.dividedBy(2);
        cluster.third().start();
        cluster.runUntil("a new leader", cluster::hasLeader);

        Duration elected = cluster.now();
        cluster.write("/last", 10);
        cluster.runUntil(
                "the last write", () -> cluster.leader().replica.values().containsKey("/last"));
        long roundTrips = cluster.now().minus(elected).dividedBy(roundTrip);
        assertTrue(roundTrips <= MAX_ROUND_TRIPS, roundTrips + " round trips");

        cluster.runUntil("member 3", cluster.third()::hasAll);
        assertEquals(cluster.leader().replica.values(), cluster.third().replica.values());
    }
}
