package io.muster.member;

import static io.muster.keyspace.membership.ClusterRecord.LATEST_VERSION;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.consensus.RaftStatus;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SlowDiskTest {
    // Twice the election timeout of these members, and more.
    private static final Duration SLOW =
            TestCluster.STABLE_ELECTION_TIMEOUT.multipliedBy(2).plusMillis(200);

    @TempDir
    private Path root;

    @Test
    void aLeaderStaysWhenAllDisksAreSlow() {
        try (TestCluster cluster = TestCluster.startStable(root, 3)) {
            long leader = awaitIdleLeader(cluster);
            RaftStatus before = cluster.member(leader).status();
            cluster.ids().forEach(id -> cluster.disk(id).forceTime = SLOW);
            assertInstanceOf(Event.class, cluster.set(leader, "/slow", "1"));
            awaitSlow(cluster, leader);
            RaftStatus after = cluster.member(leader).status();
            cluster.ids().forEach(id -> cluster.disk(id).forceTime = Duration.ZERO);
            assertEquals(before.term(), after.term());
            assertEquals(leader, after.leaderId());
        }
    }

    @Test
    void aLeaderKeepsFollowersWhoseDisksAreSlow() {
        try (TestCluster cluster = TestCluster.startStable(root, 3)) {
            long leader = awaitIdleLeader(cluster);
            long term = cluster.member(leader).status().term();
            cluster.ids().stream().filter(id -> id != leader).forEach(id -> cluster.disk(id).forceTime = SLOW);
            assertInstanceOf(Event.class, cluster.set(leader, "/slow", "1"));
            cluster.ids().forEach(id -> cluster.disk(id).forceTime = Duration.ZERO);
            assertInstanceOf(Event.class, cluster.set(leader, "/b", "2"));
            assertEquals(term, cluster.member(leader).status().term());
        }
    }

    @Test
    void aLeaderWhoseDiskHangsLosesTheLeadAndAcknowledgesNothing() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            long hung = cluster.awaitLeader();
            cluster.set(hung, "/a", "1");
            cluster.disk(hung).hung = new CountDownLatch(1);
            CompletableFuture<Outcome> lost =
                    cluster.keyspace(hung).submit(new Command.Set(Key.of("/a"), false, "2", null, false));
            long other =
                    cluster.ids().stream().filter(id -> id != hung).findFirst().orElseThrow();
            eventually("another leader", () -> {
                long leader = cluster.member(other).status().leaderId();
                return leader != 0 && leader != hung;
            });
            assertInstanceOf(Event.class, cluster.set(other, "/b", "3"));
            cluster.disk(hung).hung.countDown();
            eventually("it to follow", () -> cluster.member(hung).status().leaderId() != hung);
            assertNotEquals(hung, cluster.member(other).status().leaderId());
            eventually("an outcome, or the end of patience", lost::isDone);
        }
    }

    // Each entry in flight would add a slow fsync to the next write, and three exceed the request timeout.
    private static long awaitIdleLeader(TestCluster cluster) {
        long leader = cluster.awaitLeader();
        eventually("the cluster version", () -> cluster.member(leader).cluster().version() == LATEST_VERSION);
        assertInstanceOf(Event.class, cluster.set(leader, "/a", "1"));
        eventually("all members to apply the log", () -> cluster.ids().stream()
                .allMatch(id -> cluster.member(id).status().index()
                        == cluster.member(leader).status().index()));
        return leader;
    }

    private static void awaitSlow(TestCluster cluster, long id) {
        eventually(
                "it to tell why it is slow",
                () -> cluster.member(id).disk().slow().compareTo(SLOW) >= 0);
    }
}
