package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.util.List;

/// Operator actions and mistakes that keep the cluster's history. Clients continue throughout, and no
/// acknowledged write may be lost.
sealed interface OperatorFault extends Fault {
    @Override
    default boolean lasts() {
        return false;
    }

    /// One member is restored from a snapshot while the others run. It stops, and is replaced.
    record RestoreOne(int pick) implements OperatorFault {
        @Override
        public String name() {
            return "restore-one";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            Operator operator = new Operator(cluster);
            ChaosMember member = cluster.member(pick);
            Operator.Backup backup = operator.save(member, "keys.db");
            member.running().stop();
            operator.restore(member, backup);
            member.start();
            operator.awaitOtherHistory(member);
            operator.replace(member);
            return true;
        }

        @Override
        public int silentIndices(int members) {
            return MembershipFault.SILENT_INDICES;
        }
    }

    /// A member restarts with `--force-new-cluster` left in its configuration. It is refused, and starts without.
    record ForgottenForce(int pick) implements OperatorFault {
        @Override
        public String name() {
            return "forgotten-force";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = cluster.member(pick);
            member.running().stop();
            member.start("--force-new-cluster");
            new Operator(cluster).awaitRefusal(member, "--force-new-cluster refused");
            member.start();
            return true;
        }
    }

    /// The members with `--max-cluster-version=1` restart without it, one by one. The version is raised after the
    /// last one and no earlier. All faults since the bootstrap have met a cluster of mixed versions.
    record MixedVersions() implements OperatorFault {
        @Override
        public String name() {
            return "mixed-versions";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            List<ChaosMember> limited = cluster.members().stream()
                    .filter(ChaosMember::hasVersionLimit)
                    .toList();
            for (ChaosMember member : limited) {
                member.running().stop();
                for (ChaosMember other : cluster.others(member)) {
                    if (other.clusterVersion() != 1) {
                        throw new IllegalStateException(
                                other.name() + " raised the cluster version without the support of " + member.name());
                    }
                }
                member.limitVersion(false);
                member.start();
                cluster.awaitHealthy();
            }
            for (ChaosMember member : cluster.members()) {
                Eventually.await(
                        "the raise of the cluster version on " + member.name(),
                        ChaosCluster.RECOVERY_LIMIT,
                        () -> member.clusterVersion() > 1);
            }
            return !limited.isEmpty();
        }
    }
}
