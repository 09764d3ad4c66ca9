package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/// [RaftEngine#lastIndex] is safe on any thread, and follows every change of the engine's log.
class LastIndexTest {
    private final EngineCluster cluster = new EngineCluster(() -> new MapReplica(4));

    @Test
    void anotherThreadReadsItWhileTheLogGrowsAndIsTrimmed() {
        RaftEngine leader = cluster.leader().engine();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            long previous = 0;
            while (!done.get()) {
                long index = leader.lastIndex();
                assertTrue(index >= previous, "the last index decreased");
                assertTrue(leader.progress().matched().values().stream().anyMatch(match -> match >= index));
                previous = index;
            }
        });
        try {
            write(2000);
        } finally {
            done.set(true);
        }
        reader.join();
        assertSameAsLog(cluster.leader());
    }

    @Test
    void followsAnInstalledSnapshotAndARestart() {
        write(10 * EngineCluster.SNAPSHOT_ENTRIES);
        cluster.run(Duration.ofSeconds(5));
        EngineCluster.Node third = cluster.third();
        third.start();
        cluster.runUntil("the third member", () -> {
            assertSameAsLog(third);
            return third.hasAll();
        });
        write(3);
        third.stop();
        third.start();
        assertSameAsLog(third);
    }

    @Test
    void followsATruncation() {
        write(3);
        EngineCluster.Node follower = cluster.follower();
        long last = follower.engine().lastIndex();
        follower.engine().dropUncommitted(last);
        assertEquals(last - 1, follower.engine().lastIndex());
        assertSameAsLog(follower);
    }

    private void write(int times) {
        for (int i = 0; i < times; i++) {
            cluster.write("/key", 8);
        }
    }

    private static void assertSameAsLog(EngineCluster.Node member) {
        assertEquals(member.engine().node().lastIndex(), member.engine().lastIndex());
    }
}
