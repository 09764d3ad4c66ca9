package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.keyspace.Keyspace;
import io.muster.storage.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members of a group are killed, lose power, or have a disk that fails, one by one and then all, in the middle of a
/// crowd's writes. They keep by chance what they had not forced, and sometimes one comes back with nothing at all: what
/// one has lost another may have, and what was acknowledged must be there.
///
/// `-Dpower.losses=N` for more of it, `-Dpower.seed=S` for other faults; how threads interleave stays chance.
@Tag("integration")
class PowerLossTest {
    private static final int LOSSES = Integer.getInteger("power.losses", 3);
    private static final long SEED = Long.getLong("power.seed", 1);
    private static final int MEMBERS = 3;
    private static final int SNAPSHOT_COUNT = 50;

    // Members tell of their last thousand changes, and are asked after each loss.
    private static final int WRITES_PER_HIT = 150;
    private static final int WRITES_PER_LOSS = 500;
    private static final int AFTERWARDS = 50;

    @TempDir
    private Path root;

    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
    private final Map<Long, SimulatedDisk> disks = new ConcurrentHashMap<>();
    private final Elections elections = new Elections();
    private final Ledger ledger = new Ledger();
    private final Crowd crowd = new Crowd(ledger, random);

    @Test
    void whatWasAcknowledgedIsThereOnceAndInOrderWhateverDisksDo() throws IOException {
        System.out.println("power.seed=" + SEED);
        try (TestCluster cluster = TestCluster.startOn(root, MEMBERS, SNAPSHOT_COUNT, this::disk)) {
            for (int loss = 0; loss < LOSSES; loss++) {
                int before = ledger.acknowledged();
                awaitLeader(cluster);
                for (int hits = random.nextInt(3); hits > 0; hits--) {
                    hitOne(cluster);
                }
                stopAll(cluster);
                startAll(cluster);
                assertTrue(ledger.acknowledged() > before, "nothing was acknowledged before loss " + loss);
                ledger.check(cluster);
                elections.check();
            }
        }
        System.out.println(ledger.acknowledged() + " acknowledged writes of " + crowd.asked() + " survived " + LOSSES
                + " losses of power of all members");
    }

    private SimulatedDisk disk(long id) {
        return disks.computeIfAbsent(id, _ -> new SimulatedDisk(vote -> elections.voted(id, vote)));
    }

    private void awaitLeader(TestCluster cluster) {
        long leader = cluster.awaitLeader();
        RaftStatus status = cluster.member(leader).status();
        if (status.role() == MemberRole.LEADER) {
            elections.leads(leader, status.term());
        }
    }

    /// One member goes down and comes back while the others go on.
    private void hitOne(TestCluster cluster) throws IOException {
        long victim = 1L + random.nextInt(MEMBERS);
        endAtForce(disk(victim), random.nextInt(20));
        for (int left = WRITES_PER_HIT; left > 0 && cluster.reachable().contains(victim); left--) {
            writeSomewhere(cluster);
        }
        disk(victim).stop();
        cluster.isolate(victim);
        disk(victim).leaveAlone();
        cluster.stop(victim);
        undoCleanStop(cluster, victim);
        begin(disk(victim));
        cluster.startMember(victim);
        awaitLeader(cluster);
    }

    /// In every other round all go down at the same moment, else each when it forces something for the n-th time.
    private void stopAll(TestCluster cluster) throws IOException {
        boolean together = random.nextBoolean();
        int writes = together ? 50 + random.nextInt(WRITES_PER_LOSS - 50) : WRITES_PER_LOSS;
        if (!together) {
            disks.values().forEach(disk -> endAtForce(disk, 20 + random.nextInt(100)));
        }
        // With two of three gone nothing can be agreed on any more.
        for (int left = writes; left > 0 && cluster.reachable().size() > 1; left--) {
            writeSomewhere(cluster);
        }
        disks.values().forEach(SimulatedDisk::stop);
        // One that is left alone has nothing to force: it need not notice.
        for (int left = AFTERWARDS; left > 0 && !cluster.reachable().isEmpty(); left--) {
            writeSomewhere(cluster);
            TestCluster.pause();
        }
        cluster.ids().forEach(cluster::isolate);
        disks.values().forEach(SimulatedDisk::leaveAlone);
        cluster.stopAll();
        for (long id : cluster.ids()) {
            undoCleanStop(cluster, id);
        }
        cluster.forgetHalts();
        crowd.forgetAnswers();
    }

    /// A killed member saves no `wal-end`. Here it is closed instead, and would count writes that its disk has ignored.
    private static void undoCleanStop(TestCluster cluster, long id) throws IOException {
        Files.deleteIfExists(cluster.dataDir(id).resolve("member/wal-end"));
    }

    /// Some come back before the others: any two must have everything between them.
    private void startAll(TestCluster cluster) throws IOException {
        List<Long> order = new ArrayList<>(cluster.ids());
        Collections.shuffle(order, Random.from(random));
        disks.values().forEach(this::begin);
        boolean emptied = random.nextInt(4) == 0;
        if (emptied) {
            long lost = order.getFirst();
            empty(cluster.dataDir(lost));
            disks.remove(lost);
            elections.forget(lost);
        }
        cluster.startMember(order.get(0));
        cluster.startMember(order.get(1));
        if (!emptied) {
            awaitLeader(cluster);
        }
        cluster.startMember(order.get(2));
        awaitLeader(cluster);
        if (emptied) {
            awaitCounting(cluster.keyspace(order.getFirst()));
        }
    }

    /// Until a write of its own is committed, a member that has lost everything counts for no majority. If another one
    /// is down too then, the group has no leader.
    private void awaitCounting(Keyspace emptied) {
        TestCluster.eventually("a write of the emptied member", () -> crowd.isServedBy(emptied));
    }

    private static void empty(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void endAtForce(SimulatedDisk disk, int nth) {
        if (random.nextInt(3) == 0) {
            disk.failAtForce(nth);
        } else {
            disk.stopAtForce(nth);
        }
    }

    private void begin(SimulatedDisk disk) {
        if (random.nextInt(3) == 0) {
            disk.restart(random);
        } else {
            disk.crash(random);
        }
    }

    private void writeSomewhere(TestCluster cluster) {
        crowd.write(cluster.keyspace(1L + random.nextInt(MEMBERS)));
    }
}
