package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.util.List;

/// Operator actions that end the cluster's history and begin another. Only these may lose acknowledged writes,
/// and each states which by an [Inheritance].
sealed interface HistoryFault extends Fault {
    @Override
    default boolean lasts() {
        return false;
    }

    /// All members are restored from one file.
    ///
    /// @param late whether one of them starts only after the others have accepted writes
    record RestoreAll(int pick, boolean late) implements HistoryFault {
        @Override
        public String name() {
            return "restore-all";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            Operator operator = new Operator(cluster);
            ChaosMember last = cluster.member(pick);
            Operator.Backup backup = operator.save(last, "keys.db");
            cluster.endHistory();
            cluster.members().parallelStream().forEach(member -> operator.restore(member, backup));
            (late ? cluster.others(last) : cluster.members()).forEach(ChaosMember::start);
            cluster.continueHistory(backup.state());
            if (late) {
                last.start();
            }
            return true;
        }

        /// The late member's name, which may be published twice.
        @Override
        public int silentIndices(int members) {
            return late ? 2 : 0;
        }
    }

    /// All members are restored, one of them from another file. It stops, and is replaced.
    ///
    /// @param newer whether its file is the newer one
    record RestoreDifferent(int pick, boolean newer) implements HistoryFault {
        @Override
        public String name() {
            return "restore-different";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            Operator operator = new Operator(cluster);
            ChaosMember odd = cluster.member(pick);
            Operator.Backup first = operator.save(odd, "keys.db");
            Operator.Backup second = operator.save(odd, "newer.db");
            Operator.Backup own = newer ? second : first;
            Operator.Backup common = newer ? first : second;
            cluster.endHistory();
            cluster.members().parallelStream()
                    .forEach(member -> operator.restore(member, member.number() == odd.number() ? own : common));
            cluster.members().forEach(ChaosMember::start);
            operator.awaitOtherHistory(odd);
            cluster.continueHistory(common.state());
            operator.replace(odd);
            return true;
        }

        @Override
        public int silentIndices(int members) {
            return MembershipFault.SILENT_INDICES;
        }
    }

    /// All members but one are lost. It starts with `--force-new-cluster`, and the others are added again.
    record ForcedStart(int pick) implements HistoryFault {
        @Override
        public String name() {
            return "forced-start";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember survivor = cluster.member(pick);
            recover(cluster, survivor, loseQuorum(cluster, survivor));
            return true;
        }

        @Override
        public int silentIndices(int members) {
            return silentIndicesOfRecovery(members);
        }
    }

    /// All members but one are lost. After `etcdctl recover`, they all start with `--join` at once.
    record Recover(int pick) implements HistoryFault {
        @Override
        public String name() {
            return "recover";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember survivor = cluster.member(pick);
            Inheritance state = loseQuorum(cluster, survivor);
            Operator operator = new Operator(cluster);
            operator.recover(survivor);
            survivor.start();
            cluster.continueHistory(state);
            operator.join(cluster.others(survivor), survivor.client().base());
            return true;
        }

        @Override
        public int silentIndices(int members) {
            return silentIndicesOfRecovery(members);
        }
    }

    /// All members but one lose their disks, boot first, and bootstrap an empty cluster. The survivor stops, or
    /// has no quorum if it knows them under other IDs. The cluster is recovered from its data.
    record EmptiedMajority(int pick) implements HistoryFault {
        @Override
        public String name() {
            return "emptied-majority";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember survivor = cluster.member(pick);
            List<ChaosMember> emptied = cluster.others(survivor);
            boolean outnumbered =
                    2 * emptied.stream().filter(cluster::hasInitialId).count() > cluster.size();
            Inheritance state = loseQuorum(cluster, survivor);
            emptied.forEach(ChaosMember::bootstrap);
            // No operation of the surviving history explains this value, should it ever appear there.
            Eventually.await("a write to the empty cluster", ChaosCluster.RECOVERY_LIMIT, () -> emptied.getFirst()
                    .client()
                    .set(SharedKeys.key(0), "of another history")
                    .ok());
            survivor.start();
            if (outnumbered) {
                new Operator(cluster).awaitOtherHistory(survivor);
            } else {
                new Operator(cluster).awaitNoQuorum(survivor);
            }
            cluster.endHistory();
            recover(cluster, survivor, state);
            return true;
        }

        @Override
        public int silentIndices(int members) {
            return silentIndicesOfRecovery(members);
        }
    }

    /// All data is deleted, and a cluster of mixed versions is bootstrapped. A cluster version cannot be lowered,
    /// so this precedes each further round with [OperatorFault.MixedVersions].
    record Bootstrap(int pick) implements HistoryFault {
        @Override
        public String name() {
            return "bootstrap";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            cluster.endHistory();
            cluster.mixVersions(pick);
            cluster.members().forEach(ChaosMember::bootstrap);
            cluster.beginHistory();
            return true;
        }
    }

    // The survivor has every write that was acknowledged before its quorum read. It may lack the few after that.
    private static Inheritance loseQuorum(ChaosCluster cluster, ChaosMember survivor) {
        long read = System.nanoTime();
        survivor.awaitIndex(0);
        cluster.kill(cluster.others(survivor));
        survivor.running().stop();
        cluster.endHistory();
        return new Inheritance(read, System.nanoTime());
    }

    private static void recover(ChaosCluster cluster, ChaosMember survivor, Inheritance state) {
        survivor.start("--force-new-cluster");
        cluster.continueHistory(state);
        cluster.others(survivor).forEach(new Operator(cluster)::add);
    }

    // Each other member is added, but not removed.
    private static int silentIndicesOfRecovery(int members) {
        return (members - 1) * (MembershipFault.SILENT_INDICES - 1);
    }
}
