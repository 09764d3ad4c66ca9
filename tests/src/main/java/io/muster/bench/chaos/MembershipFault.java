package io.muster.bench.chaos;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The faults of membership: a member is removed and stops by itself, and a new one with an empty disk replaces
/// it.
sealed interface MembershipFault extends Fault {
    /// The time limit for a new member to start and receive a snapshot.
    Duration SNAPSHOT_LIMIT = Duration.ofSeconds(20);

    /// The removal, the addition, and the name, which may be published twice.
    @Override
    default int silentIndices() {
        return 4;
    }

    /// A replacement without other faults.
    record MemberReplace(int pick) implements MembershipFault {
        @Override
        public String name() {
            return "member-replace";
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
            // Otherwise the log would still have its beginning, and no snapshot would be sent.
            cluster.others(member).getFirst().awaitsSnapshots(3, ".snap", ChaosCluster.RECOVERY_LIMIT);
            replacement.remove();
            if (!replacement.endsAndIsReplaced()) {
                return false;
            }
            cluster.network().delay(member.number(), Duration.ofMillis(50));
            boolean interruptedOne = false;
            for (int i = 0; i < times; i++) {
                interruptedOne |= member.awaitsSnapshots(1, ".tmp", SNAPSHOT_LIMIT);
                member.running().kill();
                member.start();
            }
            return interruptedOne;
        }

        @Override
        public int silentIndices() {
            return 4 + 2 * times;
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
            cluster.member(pick + 1).volume().fill();
            cluster.silence(cluster.member(pick + 2));
            return true;
        }

        @Override
        public Volume.Kind needs() {
            return Volume.Kind.MEMORY;
        }
    }
}
