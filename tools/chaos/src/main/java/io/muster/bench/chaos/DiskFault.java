package io.muster.bench.chaos;

import java.time.Duration;

/// The faults of disks: full disks, write errors, and incomplete writes.
sealed interface DiskFault extends Fault {
    Duration HALT_LIMIT = Duration.ofSeconds(20);

    /// A member's volume has no free byte.
    record DiskFull(int pick) implements DiskFault {
        @Override
        public String name() {
            return "disk-full";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.member(pick).disks().all().forEach(Volume::fill);
            return true;
        }

        @Override
        public Volume.Kind needs() {
            return Volume.Kind.MEMORY;
        }
    }

    /// The kernel shuts down a member's file system, so every force fails and the member must halt. It restarts
    /// with the data that had reached the disk.
    record DiskFails(int pick) implements DiskFault {
        @Override
        public String name() {
            return "disk-fails";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            cluster.expectedFailures().end(member.number(), "Read-only file system");
            // This comes from a force that was under way.
            cluster.expectedFailures().mayBeSaid(member.number(), "Input/output error");
            member.disks().all().forEach(Volume::fail);
            return member.running().endsWithin(HALT_LIMIT);
        }

        @Override
        public Volume.Kind needs() {
            return Volume.Kind.DISK;
        }
    }

    /// A write to a follower's log fails, and the follower must halt.
    record FollowerWriteError(int pick) implements DiskFault {
        @Override
        public String name() {
            return "follower-write-error";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            return failsAndHalts(cluster, cluster.follower(pick));
        }
    }

    /// A write to the leader's log fails, and the leader must halt.
    record LeaderWriteError() implements DiskFault {
        @Override
        public String name() {
            return "leader-write-error";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            return failsAndHalts(cluster, cluster.leader());
        }
    }

    /// A member is killed, and its log ends with half a record at the restart.
    record TornTail(int pick) implements DiskFault {
        @Override
        public String name() {
            return "torn-tail";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            member.running().kill();
            return member.tearTail();
        }
    }

    private static boolean failsAndHalts(ChaosCluster cluster, ChaosMember member) {
        cluster.expectedFailures().end(member.number(), "File too large");
        member.failWrites();
        return member.running().endsWithin(HALT_LIMIT);
    }
}
