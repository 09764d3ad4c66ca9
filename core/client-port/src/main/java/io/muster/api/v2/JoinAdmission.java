package io.muster.api.v2;

import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.MemberStores;
import io.muster.member.cluster.JoinProtocol.Admitted;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.JoinProtocol.JoinOrder;
import io.muster.member.cluster.JoinProtocol.JoinPlan;
import io.muster.member.cluster.MemberIds;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Vitals;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The cluster's side of `--join`. Its methods block.
///
/// Neither of its changes can cost the quorum: a removed member was unreachable, and an added one has no vote until it
/// has caught up.
///
/// @param changes proposes a change on behalf of the caller
record JoinAdmission(MemberStores member, Function<MemberChange, CommandOutcome> changes) {
    /// A refusal, with its HTTP status.
    static final class NotAdmitted extends Exception {
        private static final long serialVersionUID = 1;

        final int status;

        NotAdmitted(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }
    }

    JoinPlan plan(Candidate candidate) throws NotAdmitted {
        if (!new QuorumProbe(member).agrees().join()) {
            throw new NotAdmitted(
                    503,
                    "it has no quorum; start the other members or, if they are permanently lost, run etcdctl recover on a survivor");
        }
        List<MemberInfo> members = member.members();
        long reserved = idFor(candidate);
        List<MemberInfo> matching = members.stream()
                .filter(each -> candidate.matches(each) || each.id() == reserved)
                .toList();
        for (MemberInfo match : matching) {
            if (isLive(match, members)) {
                throw new NotAdmitted(
                        409,
                        "member " + match.hexId() + " at " + String.join(",", match.peerUrls())
                                + " is running, and has "
                                + (candidate.sharesUrlWith(match)
                                        ? "this peer URL; choose another --initial-advertise-peer-urls"
                                        : "the name " + candidate.name() + "; choose another --name")
                                + ", or stop that member");
            }
        }
        if (matching.size() > 1) {
            throw new NotAdmitted(
                    409,
                    "the members " + matching.stream().map(MemberInfo::hexId).toList()
                            + " have this name or peer URL; remove the lost ones with etcdctl member remove");
        }
        if (members.stream()
                        .filter(each -> each.learner() && !matching.contains(each))
                        .count()
                >= ClusterMembers.LEARNERS_MAX) {
            throw new NotAdmitted(409, "the cluster has too many learners; promote or remove one");
        }
        return new JoinPlan(
                member.clusterId(),
                member.history(),
                matching.isEmpty() ? 0 : matching.getFirst().id(),
                members);
    }

    Admitted commit(JoinOrder order) throws NotAdmitted {
        Candidate candidate = order.candidate();
        JoinPlan plan = plan(candidate);
        if (!plan.hasEffectOf(order.plan())) {
            throw new NotAdmitted(503, "the members have changed meanwhile");
        }
        if (plan.replaces() != 0) {
            change(new MemberChange.Remove(plan.replaces()));
        }
        long id = idFor(candidate);
        change(new MemberChange.Add(new MemberInfo(id, "", candidate.peerUrls(), List.of())));
        return new Admitted(id, member.members());
    }

    // A member has no name until it has started. Its ID follows from the name, so the log accepts only one of two
    // servers that join under the same name at once.
    private long idFor(Candidate candidate) {
        Set<Long> renamed = member.members().stream()
                .filter(each -> !each.name().isEmpty() && !each.name().equals(candidate.name()))
                .map(MemberInfo::id)
                .collect(Collectors.toSet());
        for (int generation = 0; ; generation++) {
            long id = MemberIds.member(
                    List.of(candidate.name()), " " + member.clusterId() + " " + member.history() + " " + generation);
            if (!member.wasRemoved(id) && !renamed.contains(id)) {
                return id;
            }
        }
    }

    // It may be cut off from this member only.
    private boolean isLive(MemberInfo suspect, List<MemberInfo> members) throws NotAdmitted {
        if (suspect.id() == member.id() || member.isConnected(suspect.id())) {
            return true;
        }
        for (MemberInfo witness : members) {
            if (witness.id() != member.id() && member.isConnected(witness.id())) {
                Vitals vitals = member.figures(witness)
                        .join()
                        .map(MemberFigures::vitals)
                        .orElseThrow(() -> new NotAdmitted(
                                503,
                                "member " + witness.hexId() + " has not confirmed that member " + suspect.hexId()
                                        + " is unreachable; if it runs an earlier release, upgrade it"));
                if (vitals.connected().contains(suspect.id())) {
                    return true;
                }
            }
        }
        return false;
    }

    private void change(MemberChange change) throws NotAdmitted {
        CommandOutcome outcome = changes.apply(change);
        if (outcome instanceof Failure failure) {
            throw new NotAdmitted(failure.code() == ErrorCode.UNAUTHORIZED ? 401 : 503, failure.cause());
        }
        if (outcome instanceof MembershipOutcome decided && decided.verdict() != MemberVerdict.DONE) {
            throw new NotAdmitted(
                    503,
                    switch (decided.verdict()) {
                        case TOO_FEW_STARTED, UNHEALTHY ->
                            "too few members are running for --strict-reconfig-check; start or remove the others";
                        default -> "the members have changed meanwhile";
                    });
        }
    }
}
