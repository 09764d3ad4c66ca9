package io.muster.bench.chaos;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The faults of membership: a member is removed and stops by itself, and a new one with an empty disk replaces
/// it.
sealed interface MembershipFault extends Fault {
    /// The time limit for a new member to start and receive a snapshot.
    Duration SNAPSHOT_LIMIT = Duration.ofSeconds(20);

    /// A rate at which a snapshot takes seconds, but which exceeds that of the clients' writes.
    int SLOW_BYTES_PER_SECOND = 256 << 10;

    /// The removal, the addition, and the name, which may be published twice.
    int SILENT_INDICES = 4;

    @Override
    default int silentIndices(int members) {
        return SILENT_INDICES;
    }

    /// A replacement without other faults.
    record MemberReplace(int pick) implements MembershipFault {
        @Override
        public String name() {
            return "member-replace";
        }

        @Override
        public boolean lasts() {
            return false;
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            Replacement replacement = new Replacement(cluster, member);
            replacement.remove();
            if (!replacement.endsAndIsReplaced()) {
                return false;
            }
            member.awaitHealthy(ChaosCluster.RECOVERY_LIMIT);
            return true;
        }
    }

    /// A member is killed and loses its disk. It replaces itself with `--join auto`.
    record Rejoin(int pick) implements MembershipFault {
        @Override
        public String name() {
            return "rejoin";
        }

        @Override
        public boolean lasts() {
            return false;
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            String id = member.id();
            member.running().kill();
            new Operator(cluster).join(List.of(member), "auto");
            return !member.id().equals(id);
        }
    }

    /// The new member is killed repeatedly, also while it receives a snapshot over a slowed link.
    record NewcomerKilled(int pick, int times) implements MembershipFault {
        @Override
        public String name() {
            return "newcomer-killed";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            Replacement replacement = new Replacement(cluster, member);
            awaitLargeSnapshot(cluster, member);
            replacement.remove();
            if (!replacement.endsAndIsReplaced()) {
                return false;
            }
            cluster.network().throttle(member.number(), SLOW_BYTES_PER_SECOND);
            boolean interruptedOne = false;
            for (int i = 0; i < times; i++) {
                interruptedOne |= member.awaitsSnapshots(1, ".tmp", 0, SNAPSHOT_LIMIT);
                member.running().kill();
                member.start();
            }
            return interruptedOne;
        }

        @Override
        public int silentIndices(int members) {
            return SILENT_INDICES + 2 * times;
        }
    }

    /// The new member must catch up by a snapshot over a slow link, while clients write.
    record SlowTransfer(int pick) implements MembershipFault {
        @Override
        public String name() {
            return "slow-transfer";
        }

        @Override
        public boolean lasts() {
            return false;
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            awaitLargeSnapshot(cluster, member);
            member.running().stop();
            cluster.network().throttle(member.number(), SLOW_BYTES_PER_SECOND);
            new Operator(cluster).replace(member);
            member.awaitIndex(0);
            return member.outputSinceStart().contains("snapshot installed");
        }
    }

    /// An isolated member is removed. While its successor catches up, another member's disk is full, and no
    /// member receives messages from a third.
    record ReplaceInTrouble(int pick) implements MembershipFault {
        @Override
        public String name() {
            return "replace-in-trouble";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            Replacement replacement = new Replacement(cluster, member);
            cluster.cutOff(member);
            replacement.remove();
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            cluster.network().heal();
            if (!replacement.endsAndIsReplaced()) {
                return false;
            }
            cluster.member(pick + 1).disks().all().forEach(Volume::fill);
            cluster.silence(cluster.member(pick + 2));
            return true;
        }

        @Override
        public Volume.Kind needs() {
            return Volume.Kind.MEMORY;
        }
    }

    // No snapshot is sent while the leader's log still has its beginning, and a small one has a single part.
    private static void awaitLargeSnapshot(ChaosCluster cluster, ChaosMember replaced) {
        ChaosMember other = cluster.others(replaced).getFirst();
        other.awaitsSnapshots(3, ".snap", 0, ChaosCluster.RECOVERY_LIMIT);
        other.awaitsSnapshots(1, ".snap", 1 << 20, SNAPSHOT_LIMIT);
    }
}
