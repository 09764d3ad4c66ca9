package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Slow and stalled disks, and narrow links. Each checks who leads and serves while it lasts.
sealed interface SlowFault extends Fault {
    /// The time that a write to a slow disk takes.
    Duration SLOW_WRITE = Duration.ofSeconds(2);

    @Override
    default boolean lasts() {
        return false;
    }

    @Override
    default Volume.Kind needs() {
        return Volume.Kind.DISK;
    }

    /// The leader's disks are slow.
    record SlowLeader() implements SlowFault {
        @Override
        public String name() {
            return "slow-leader";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember leader = cluster.leader();
            new MajorityCheck(cluster, leader).during(name(), () -> slowDown(leader));
            return true;
        }
    }

    /// One of the leader's two disks takes no writes, while the other works.
    record StalledLeader(boolean wal) implements SlowFault {
        @Override
        public String name() {
            return wal ? "stalled-wal" : "stalled-data";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember leader = cluster.member(ChaosMember.WITH_WAL_DISK);
            Probe.moveLeader(cluster, leader);
            Volume volume = wal ? leader.disks().wal() : leader.disks().data();
            new MajorityCheck(cluster, leader).during(name(), () -> volume.stall(Duration.ofDays(1)));
            return true;
        }
    }

    /// All disks are slow, so no member would be a better leader.
    record SlowDisks() implements SlowFault {
        private static final Duration LENGTH = Duration.ofSeconds(12);
        // The leader may notice its slow disk before the others notice theirs.
        private static final int MOST_ELECTIONS = 1;

        @Override
        public String name() {
            return "slow-disks";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            long before = cluster.elections();
            for (int i = 0; i <= MOST_ELECTIONS && cluster.plants(PlantedBug.CIRCLING_LEADER); i++) {
                Probe.moveLeader(cluster, cluster.follower(i));
            }
            cluster.members().parallelStream().forEach(SlowFault::slowDown);
            LockSupport.parkNanos(LENGTH.toNanos());
            long elections = cluster.elections() - before;
            if (elections > MOST_ELECTIONS) {
                cluster.violations().add("leadership circles: " + elections + " elections while all disks are slow");
            }
            return true;
        }
    }

    /// All links carry 8 Mbit/s, and values that take longer than an election timeout go to the leader and to a
    /// follower.
    record NarrowLinks(int pick) implements SlowFault {
        private static final int BYTES_PER_SECOND = 1_000_000;
        private static final int VALUE_BYTES = 1_400_000;
        private static final Duration WRITE_LIMIT = Duration.ofSeconds(15);

        @Override
        public String name() {
            return "narrow-links";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            try (Probe leader = new Probe(cluster.leader(), WRITE_LIMIT);
                    Probe follower = new Probe(cluster.follower(pick), WRITE_LIMIT)) {
                long before = cluster.elections();
                if (cluster.plants(PlantedBug.LATE_HEARTBEATS)) {
                    cluster.silence(cluster.leader());
                    Eventually.await("an election", () -> cluster.elections() > before);
                    cluster.network().heal();
                }
                cluster.members().forEach(member -> cluster.network().throttle(member.number(), BYTES_PER_SECOND));
                boolean written = leader.writes(VALUE_BYTES);
                written &= follower.writes(VALUE_BYTES);
                written &= leader.writes(VALUE_BYTES);
                if (cluster.elections() > before) {
                    cluster.violations().add("large values on narrow links cause an election");
                }
                return written;
            }
        }

        @Override
        public Volume.Kind needs() {
            return Volume.Kind.FOLDER;
        }
    }

    private static void slowDown(ChaosMember member) {
        member.disks().all().forEach(volume -> volume.stall(SLOW_WRITE));
    }
}
