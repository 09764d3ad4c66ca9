package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.AnnouncedPauses;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Garbage collections that take longer than the election timeout.
@Tag("integration")
class LongCollectionTest {
    private static final Duration PAUSE = TestCluster.STABLE_ELECTION_TIMEOUT.multipliedBy(2);

    @TempDir
    private Path root;

    @Test
    void neitherTheLeadersNorAllFollowersCauseAnElection() {
        try (TestCluster cluster = TestCluster.startWithHeaps(root, 3, 4L << 30)) {
            long leader = cluster.awaitLeader();
            cluster.ids().forEach(id -> cluster.set(id, "/a", "1"));
            long term = cluster.member(leader).status().term();

            AnnouncedPauses pauses = cluster.member(leader).engine().pauses();
            collect(cluster, List.of(leader));
            eventually("an outage, which extends leases", pauses::isOutage);
            eventually("its end", () -> !pauses.isOutage());
            collect(cluster, cluster.ids().stream().filter(id -> id != leader).toList());

            assertTrue(pauses.isOutage());
            for (long id : cluster.ids()) {
                assertInstanceOf(Event.class, cluster.set(id, "/a", "2"));
                assertEquals(term, cluster.member(id).status().term());
            }
        }
    }

    @Test
    void aLeaderThatDoesNotReturnIsReplaced() {
        try (TestCluster cluster = TestCluster.start(root, 3)) {
            cluster.ids().forEach(id -> cluster.set(id, "/a", "1"));
            long leader = cluster.awaitLeader();
            RaftEngine engine = cluster.member(leader).engine();
            Semaphore end = new Semaphore(0);
            engine.execute(() -> engine.pauses().run(end::acquireUninterruptibly));
            try {
                eventually("another leader", () -> cluster.ids().stream()
                        .anyMatch(id ->
                                id != leader && cluster.member(id).status().leaderId() == id));
            } finally {
                end.release();
            }
        }
    }

    private static void collect(TestCluster cluster, List<Long> ids) {
        for (long id : ids) {
            Member member = cluster.member(id);
            cluster.heap(id).duringCollection = () -> stall(member);
            cluster.heap(id).holdGarbage(96);
        }
        eventually("the collections", () -> ids.stream()
                .allMatch(id -> cluster.heap(id).collections.get() > 0));
    }

    private static void stall(Member member) {
        Semaphore end = new Semaphore(0);
        member.engine().execute(end::acquireUninterruptibly);
        try {
            eventually("a long stall", () -> member.engineStall().compareTo(PAUSE) > 0);
        } finally {
            end.release();
        }
    }
}
