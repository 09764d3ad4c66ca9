package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.storage.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A fault put in on purpose, to see that the judge of [PowerLossTest] notices it.
class PlantedFaultTest {
    private static final RandomGenerator KEEPS_NOTHING = () -> 0;

    // Of the first ones some were asked for, and forced, earlier.
    private static final int MORE_THAN_WAIT = 50;

    @TempDir
    private Path root;

    @Test
    void writesThatAreAcknowledgedBeforeTheyAreDurableAreMissed() throws IOException {
        Map<Long, SimulatedDisk> disks = new ConcurrentHashMap<>();
        Ledger ledger = new Ledger();
        Crowd crowd =
                new Crowd(ledger, RandomGeneratorFactory.of("L64X128MixRandom").create(1));
        try (TestCluster cluster =
                TestCluster.startOn(root, 3, 10_000, id -> disks.computeIfAbsent(id, _ -> new SimulatedDisk()))) {
            awaitWrites(cluster, crowd, ledger);
            disks.values().forEach(SimulatedDisk::lie);
            awaitWrites(cluster, crowd, ledger);
            cluster.ids().forEach(cluster::isolate);
            disks.values().forEach(SimulatedDisk::stop);
            disks.values().forEach(SimulatedDisk::leaveAlone);
            cluster.stopAll();
            cluster.forgetHalts();
            disks.values().forEach(disk -> disk.crash(KEEPS_NOTHING));
            // A power loss leaves no record of a clean stop.
            for (long id : cluster.ids()) {
                Files.delete(root.resolve("m" + id + "/member/wal-end"));
            }
            cluster.ids().forEach(cluster::startMember);
            cluster.awaitLeader();
            AssertionError found = assertThrows(AssertionError.class, () -> ledger.check(cluster));
            assertTrue(String.valueOf(found.getMessage()).startsWith("acknowledged at "), found::getMessage);
        }
    }

    private static void awaitWrites(TestCluster cluster, Crowd crowd, Ledger ledger) {
        long leader = cluster.awaitLeader();
        int before = ledger.acknowledged();
        TestCluster.eventually("acknowledged writes", () -> {
            crowd.write(cluster.keyspace(leader));
            return ledger.acknowledged() > before + MORE_THAN_WAIT;
        });
    }
}
