package io.muster.member.doctor;

import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.doctor.Examination.Observed;
import io.muster.member.peer.Resilience;
import io.muster.member.peer.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The first half of the promise: after the loss of any one machine, the other voters elect a leader and
/// commit.
///
/// That holds if every voter is fit, all agree on who votes, each reaches every other, and no machine runs
/// so many that the rest are no quorum. [MemberChecks] find the voters that are down, behind, full or
/// damaged. These checks find what a cluster with a working leader does not show.
final class SurvivalChecks {
    private static final int VOTERS_MIN = 3;

    private final Examination cluster;
    private final List<Problem> found = new ArrayList<>();

    private SurvivalChecks(Examination cluster) {
        this.cluster = cluster;
    }

    static List<Problem> of(Examination cluster) {
        // Their remedies would distract from the missing quorum.
        if (!cluster.commits()) {
            return List.of();
        }
        SurvivalChecks checks = new SurvivalChecks(cluster);
        checks.unlistedVoters();
        checks.sharedMachines();
        for (Observed member : cluster.members()) {
            if (!member.info().learner()) {
                member.vitals().ifPresent(vitals -> checks.member(member, vitals));
            }
        }
        return checks.found;
    }

    static List<Problem> notes(Examination cluster) {
        int voters = cluster.voters().size();
        return voters >= VOTERS_MIN
                ? List.of()
                : List.of(new Problem(
                        false,
                        "fault-tolerance",
                        "",
                        "the cluster has " + (voters == 1 ? "1 voter" : voters + " voters")
                                + ", so it does not survive the loss of a machine",
                        "for fault tolerance, run three members on three machines: etcd --join CLIENT-URLS adds one"));
    }

    private void unlistedVoters() {
        cluster.voters().stream()
                .filter(id -> cluster.member(id).isEmpty())
                .sorted()
                .forEach(id -> found.add(new Problem(
                        false,
                        "voters",
                        Long.toHexString(id),
                        "member " + Long.toHexString(id) + " was removed, but the quorum still counts it",
                        "stop no member until that has ended; if it persists, read the leader's log")));
    }

    private void sharedMachines() {
        int voters = cluster.voters().size();
        for (List<Observed> together : cluster.machines()) {
            if (voters >= VOTERS_MIN && voters - together.size() <= voters / 2) {
                found.add(new Problem(
                        false,
                        "shared-machine",
                        together.getFirst().info().hexId(),
                        cluster.labels(together) + " run on one machine, whose loss would cost the quorum",
                        "move all but one of them to other machines; on Kubernetes, set antiAffinity=required"));
            }
        }
    }

    private void member(Observed member, Vitals vitals) {
        Resilience own = vitals.resilience();
        if (own == null) {
            warning(
                    member,
                    "incomplete",
                    "runs an earlier release, so it is unknown whether it could carry on after the loss of a machine",
                    "upgrade it");
            return;
        }
        // MemberChecks report these.
        if (vitals.lacksLog() || vitals.full() || member.info().name().isEmpty()) {
            return;
        }
        if (!cluster.voters().contains(member.info().id())) {
            if (cluster.replacement() == null) {
                warning(
                        member,
                        "voters",
                        "has joined, but has no vote yet",
                        "stop no other member until it has one; if this persists, read the leader's log");
            }
            return;
        }
        if (!own.counts() || own.leader() == 0) {
            warning(
                    member,
                    "standing",
                    own.counts() ? "follows no leader" : "does not count toward every quorum yet",
                    "stop no other member until that has ended; if it persists, read its log");
        } else if (!Set.copyOf(own.voters()).equals(cluster.voters())) {
            warning(
                    member,
                    "voters",
                    "counts the votes of "
                            + own.voters().stream().map(Long::toHexString).collect(Collectors.joining(", "))
                            + ", while the membership changes",
                    "stop no member until the change is complete; if this persists, read its log and the leader's");
        }
        links(member, vitals);
    }

    // Followers exchange nothing until the leader is lost.
    private void links(Observed member, Vitals vitals) {
        List<Observed> unreached = cluster.listedVoters().stream()
                .filter(other -> !other.equals(member)
                        && other.connected()
                        && !vitals.connected().contains(other.info().id()))
                .toList();
        if (!unreached.isEmpty()) {
            warning(
                    member,
                    "peer-link",
                    "has no connection to " + cluster.labels(unreached) + ", which it would need for an election",
                    "check the firewalls and the peer certificates: on its machine, curl "
                            + unreached.getFirst().info().peerUrls().getFirst() + "/version");
        }
    }

    private void warning(Observed member, String check, String problem, String remedy) {
        found.add(new Problem(false, check, member.info().hexId(), cluster.label(member) + " " + problem, remedy));
    }
}
