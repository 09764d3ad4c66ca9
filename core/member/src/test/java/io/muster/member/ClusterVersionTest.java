package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.Operation;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.membership.ClusterRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ClusterVersionTest {
    @TempDir
    private Path root;

    @Test
    void raiseWaitsUntilEveryMemberRunsAndSupportsIt() throws InterruptedException {
        try (TestCluster cluster = TestCluster.startAtFirstVersion(root, 3, 10_000)) {
            restart(cluster, 1, 2);
            restart(cluster, 2, 2);
            cluster.makeLeader(1);
            assertNotRaised(cluster);

            cluster.stop(3);
            assertNotRaised(cluster);

            // The leader must forget what an earlier process of a member announced.
            restart(cluster, 2, 1);
            restart(cluster, 3, 2);
            cluster.makeLeader(1);
            assertNotRaised(cluster);

            restart(cluster, 2, 2);
            for (long id : cluster.ids()) {
                eventually("the raise", () -> cluster.member(id).cluster().version() == 2);
                assertEquals(
                        Map.of(1L, 2, 2L, 2, 3L, 2),
                        cluster.member(id).cluster().supported());
            }
        }
    }

    @Test
    void outdatedMemberGetsNoLogUntilItIsUpgraded() throws InterruptedException {
        try (TestCluster cluster = TestCluster.start(root, 1, 5)) {
            eventually("the raise", () -> cluster.member(1).cluster().version() == ClusterRecord.LATEST_VERSION);
            for (int i = 0; i < 20; i++) {
                write(cluster);
            }
            long joiner = cluster.add(1);
            restart(cluster, joiner, 2);
            eventually("its link", () -> cluster.member(1).versionOf(joiner) == 2);
            awaitTicks(cluster.member(1));

            assertFalse(cluster.member(1).engine().group().members().contains(joiner));
            assertEquals(0, cluster.member(joiner).status().index());

            restart(cluster, joiner, ClusterRecord.LATEST_VERSION);
            cluster.awaitVoter(joiner);
            eventually(
                    "its state",
                    () -> cluster.member(joiner).cluster().supported().containsKey(joiner));
            assertEquals("v", cluster.get(joiner, "/k", Consistency.LOCAL));
        }
    }

    @Test
    void memberStopsAtACommittedVersionThatItDoesNotSupport() {
        try (TestCluster cluster = TestCluster.startAtFirstVersion(root, 1, 10_000)) {
            cluster.awaitLeader();

            cluster.member(1)
                    .engine()
                    .propose(Operation.Batch.of(0, 0, List.of(new Command.SetVersions(Map.of(1L, 2)))), () -> {});

            eventually("the halt", () -> !cluster.halts().isEmpty());
            assertTrue(
                    cluster.halts().getFirst().contains("--max-cluster-version is 1"),
                    cluster.halts().toString());
            cluster.forgetHalts();
        }
    }

    private static void restart(TestCluster cluster, long id, int version) {
        cluster.stop(id);
        cluster.limitVersion(id, version);
        cluster.startMember(id);
    }

    private static void assertNotRaised(TestCluster cluster) throws InterruptedException {
        write(cluster);
        awaitTicks(cluster.member(1));
        write(cluster);
        assertEquals(ClusterRecord.INITIAL, cluster.member(1).cluster());
    }

    private static void write(TestCluster cluster) {
        eventually("a write", () -> cluster.set(1, "/k", "v") instanceof Event);
    }

    // The member's own tasks run on the same thread, so they have had several turns by then.
    private static void awaitTicks(Member member) throws InterruptedException {
        var ticks = new CountDownLatch(5);
        member.repeat(ticks::countDown, Duration.ofMillis(50));
        assertTrue(ticks.await(1, TimeUnit.MINUTES));
    }
}
