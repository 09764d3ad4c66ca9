package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class NoMemoryTest {
    @TempDir
    private Path root;

    @Test
    void aMemberWithoutMemoryTakesNothingButWhatFreesSome() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            cluster.set(1, "/a", "1");
            cluster.set(1, "/b", "1");
            submit(cluster, new Command.Set(Key.of("/short"), false, "1", Duration.ofSeconds(1), false));
            cluster.heap(1).keep(85);
            eventually("writes to be refused", () -> cluster.set(1, "/again", "1") instanceof Failure);
            Failure refused = assertInstanceOf(Failure.class, cluster.set(1, "/a", "2"));
            assertEquals(ErrorCode.RAFT_INTERNAL, refused.code());
            assertEquals(
                    "etcdserver: no memory left: 85 of 100 MB are in use; delete keys, or give the member a larger heap"
                            + " (-Xmx), and writes go on",
                    refused.cause());
            assertEquals(refused, cluster.member(1).disk().refusal());
            assertInstanceOf(Failure.class, submit(cluster, new Command.CreateInOrder(Key.of("/q"), false, "1", null)));

            assertEquals("1", cluster.get(1, "/a", Consistency.LINEARIZABLE));
            eventually("what is due to expire", () -> cluster.get(1, "/short", Consistency.LOCAL)
                    .isEmpty());
            cluster.heap(1).keep(70);
            assertInstanceOf(Event.class, submit(cluster, new Command.Delete(Key.of("/b"), false, false)));
            eventually("writes to be taken", () -> cluster.set(1, "/a", "3") instanceof Event);
            assertNull(cluster.member(1).disk().refusal());
        }
    }

    /// Members of earlier releases cannot stop following, so what one cannot hold, none may take.
    @Test
    void allMembersRefuseWhatOneHasNoMemoryForAtClusterVersion4() {
        try (TestCluster cluster = TestCluster.startStableAt(4, root, 3, 10_000)) {
            long leader = cluster.awaitLeader();
            long shortOne = leader % 3 + 1;
            cluster.set(leader, "/a", "1");
            cluster.heap(shortOne).keep(85);
            cluster.ids()
                    .forEach(id -> eventually(
                            "member " + id + " to refuse writes", () -> cluster.set(id, "/a", "2") instanceof Failure));
            assertEquals(
                    "etcdserver: no memory left on member " + shortOne
                            + "; delete keys, or give it a larger heap (-Xmx), and writes go on",
                    refusalOf(cluster, leader).cause());
            assertEquals(leader, cluster.awaitLeader());

            cluster.heap(shortOne).keep(0);
            cluster.ids()
                    .forEach(id -> eventually("writes to be taken", () -> cluster.set(id, "/a", "3") instanceof Event));
        }
    }

    /// A heap that grows holds every client up, and it would grow to its most with what large values leave behind.
    @Test
    void whatLargeValuesLeaveBehindIsCollectedBeforeTheHeapIsFull() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            cluster.heap(1).holdGarbage(60);
            cluster.set(1, "/small", "1");
            // Five looks a second, and a second between two collections.
            eventually("looks at the heap", () -> cluster.heap(1).looks.get() > 10);
            assertEquals(0, cluster.heap(1).collections.get());
            String large = "x".repeat(8 << 20);
            for (int i = 0; i < 32; i++) {
                assertInstanceOf(Event.class, cluster.set(1, "/large", large));
            }
            eventually("a collection", () -> cluster.heap(1).collections.get() == 1);
        }
    }

    private static Failure refusalOf(TestCluster cluster, long id) {
        Failure refusal = cluster.member(id).disk().refusal();
        assertNotNull(refusal);
        return refusal;
    }

    private static Outcome submit(TestCluster cluster, KeyCommand command) {
        return TestCluster.await(cluster.keyspace(1).submit(command));
    }
}
