package io.muster.member.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Tree;
import io.muster.member.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class MemoryScanTest {
    @Test
    void laterScanFindsDamageAndHalts() {
        var file = new Tree.File("right", null, 1, 1);
        Tree.Directory intact = root(file);
        Tree.Directory damaged = root(new Tree.File("wrong", null, 1, 1, file.checksum()));
        var scans = new AtomicInteger();
        var halted = new CompletableFuture<Throwable>();

        try (var scan = new MemoryScan(
                () -> scans.incrementAndGet() < 3 ? intact : damaged,
                () -> false,
                Duration.ofMillis(1),
                Scheduler.SYSTEM,
                halted::complete)) {
            scan.start();

            assertTrue(TestCluster.await(halted).toString().contains("do not match their checksums"));
            assertEquals(3, scans.get());
        }
    }

    private static Tree.Directory root(Tree child) {
        return new Tree.Directory(TreePMap.<String, Tree>empty(Key.NAME_ORDER).plus("a", child), null, 0, 0);
    }
}
