package io.muster.bench.chaos;

import io.muster.bench.V2Client;
import io.muster.bench.chaos.Damage.Harm;
import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Flipped bits and lost blocks in the files of one member. No acknowledged write may be lost.
sealed interface DamageFault extends Fault {
    /// The state of the member when its file is damaged.
    enum State {
        RUNNING,
        STOPPED,
        KILLED
    }

    @Override
    default boolean lasts() {
        return false;
    }

    /// A repaired member may publish its name again, twice.
    @Override
    default int silentIndices(int members) {
        return 2;
    }

    /// One file is damaged, and the member must heal without an operator.
    record DamagedFile(FileKind kind, Harm harm, State state, boolean leader, int pick) implements DamageFault {
        @Override
        public String name() {
            return "damage-" + kind;
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember member = leader ? cluster.leader() : cluster.follower(pick);
            HealingCheck check = new HealingCheck(cluster, member);
            if (kind != FileKind.SMALL_FILE) {
                check.awaitFile(kind);
            }
            switch (state) {
                case RUNNING -> {}
                case STOPPED -> member.running().stop();
                case KILLED -> member.running().kill();
            }
            Damage damage = check.inflict(kind, harm, pick);
            if (state == State.RUNNING && !kind.isCheckedInBackground()) {
                member.running().kill();
            }
            if (!member.runs()) {
                // Lost blocks at the end of a killed member's WAL look like a torn write, which is a documented
                // limit. Its entries are safe once the others have formed a quorum without it.
                cluster.others(member).getFirst().awaitIndex(0);
                member.start();
            }
            check.awaitHealing(kind, damage);
            return true;
        }
    }

    /// A bare majority stores a write and is killed. On one of them, a bit flips in the last record of the WAL. It
    /// starts first, and must not form a quorum with the members that lack the write.
    record DamagedWitness(int pick) implements DamageFault {
        private static final String KEY = Load.FOLDER + "/witnessed";
        // Several elections.
        private static final Duration WINDOW = Duration.ofSeconds(8);

        @Override
        public String name() {
            return "damaged-witness";
        }

        @Override
        public boolean strike(ChaosCluster cluster) {
            ChaosMember leader = cluster.leader();
            List<ChaosMember> witnesses = new ArrayList<>(cluster.others(leader).subList(0, cluster.size() / 2));
            List<ChaosMember> lagging = cluster.others(leader).subList(cluster.size() / 2, cluster.size() - 1);
            witnesses.add(leader);
            ChaosMember member = witnesses.get(pick % witnesses.size());
            HealingCheck check = new HealingCheck(cluster, member);
            lagging.forEach(cluster::cutOff);
            String series = "witnessed-" + System.nanoTime() + "-";
            String value = Eventually.await(
                    "a write without " + lagging.getFirst().name(),
                    ChaosCluster.RECOVERY_LIMIT,
                    () -> {
                        String unique = series + System.nanoTime();
                        return leader.client().set(KEY, unique).ok() ? unique : "";
                    },
                    written -> !written.isEmpty());
            cluster.kill(witnesses);
            // A cut link would deliver the write when it heals.
            cluster.kill(lagging);
            cluster.network().heal();
            Damage damage = check.inflict(FileKind.WAL_END, Harm.FLIPPED_BIT, pick);
            if (cluster.plants(PlantedBug.DAMAGE_AS_TORN_WRITE)) {
                LogTail.dropFrom(member.disks().walDir(), value);
            }
            member.start();
            lagging.forEach(ChaosMember::start);
            if (formsQuorum(lagging.getFirst())) {
                cluster.violations().add("a damaged member counts toward a quorum: " + damage);
                requireWrite(cluster, lagging.getFirst(), value);
            }
            cluster.mend();
            check.awaitHealing(FileKind.WAL_END, damage);
            requireWrite(cluster, member, value);
            return true;
        }

        private static boolean formsQuorum(ChaosMember member) {
            Eventually.await(member.name() + " to listen", ChaosCluster.RECOVERY_LIMIT, () -> {
                member.running().requireAlive();
                return member.client().get("/version").ok();
            });
            try {
                Eventually.await("a quorum", WINDOW, member.client()::healthy);
                return true;
            } catch (IllegalStateException e) {
                return false;
            }
        }

        private static void requireWrite(ChaosCluster cluster, ChaosMember member, String value) {
            V2Client.Reply read = Eventually.await(
                    "a quorum read at " + member.name(),
                    ChaosCluster.RECOVERY_LIMIT,
                    () -> member.client().get("/v2/keys" + KEY + "?quorum=true"),
                    reply -> reply.ok() || reply.status() == 404);
            // An earlier attempt without an answer may have taken effect later.
            if (!read.json().at("/node/value").asText().startsWith(value.substring(0, value.lastIndexOf('-') + 1))) {
                cluster.violations().add("an acknowledged write is lost: " + value + ", but the read is " + read);
            }
        }
    }
}
