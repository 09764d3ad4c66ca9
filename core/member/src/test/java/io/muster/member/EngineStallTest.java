package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The measurement behind `/livez`, on real members.
class EngineStallTest {
    private static final Duration NOTICEABLE = Duration.ofMillis(500);

    @TempDir
    private Path root;

    @Test
    void blockedThreadIsStalledUntilItContinues() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            Member member = cluster.member(cluster.awaitLeader());
            Semaphore blocked = new Semaphore(0);
            member.engine().execute(blocked::acquireUninterruptibly);
            try {
                eventually("a stall", () -> member.engineStall().compareTo(NOTICEABLE) > 0);
            } finally {
                blocked.release();
            }
            eventually("the end of the stall", () -> member.engineStall().isZero());
        }
    }

    @Test
    void hungDiskIsNotAStall() {
        try (TestCluster cluster = TestCluster.start(root, 1)) {
            long id = cluster.awaitLeader();
            Member member = cluster.member(id);
            CountDownLatch hung = new CountDownLatch(1);
            cluster.disk(id).hung = hung;
            try {
                var _ = cluster.keyspace(id).submit(new Command.Set(Key.of("/a"), false, "1", null, false));
                eventually("a slow disk", () -> member.disk().slow().isPositive());
                eventually("no stall", () -> member.engineStall().isZero());
            } finally {
                hung.countDown();
            }
        }
    }

    @Test
    void lostQuorumIsNotAStall() {
        try (TestCluster cluster = TestCluster.start(root, 2)) {
            Member member = cluster.member(cluster.awaitLeader());
            cluster.isolate(member.id());
            eventually("no leader", () -> member.status().leaderId() == 0);
            eventually("no stall", () -> member.engineStall().isZero());
            assertEquals(0, member.status().leaderId());
        }
    }
}
