package io.muster.api.v2;

import io.muster.api.v2.MessageRoutes.Denial;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.MemberView;
import io.muster.member.cluster.JoinOffer;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.JoinProtocol.Admitted;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.cluster.JoinProtocol.AutoOrder;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.JoinProtocol.JoinOrder;
import io.muster.member.cluster.JoinProtocol.JoinPlan;
import io.muster.member.cluster.JoinRules;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Vitals;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The cluster's side of `--join`. Its methods block.
///
/// No join can cost the quorum: a replaced member is unreachable, and a new one has no vote until it has caught up.
///
/// @param admissions proposes an admission on behalf of the caller
record JoinAdmission(MemberView member, RefusedNamesakes namesakes, Function<Admission, CommandOutcome> admissions) {

    private record Planned(JoinPlan plan, Admission admission) {}

    JoinPlan plan(Candidate candidate) throws Denial {
        return prepare(new Applicant(candidate), rules -> rules.place(candidate))
                .plan();
    }

    JoinPlan plan(Applicant applicant) throws Denial {
        return prepare(applicant, rules -> rules.place(applicant)).plan();
    }

    Admitted commit(JoinOrder order) throws Denial {
        return commit(prepare(new Applicant(order.candidate()), rules -> rules.place(order.candidate())), order.plan());
    }

    Admitted commit(AutoOrder order) throws Denial {
        return commit(prepare(order.applicant(), rules -> rules.place(order.applicant())), order.plan());
    }

    private Planned prepare(Applicant applicant, Function<JoinRules, JoinOffer> offer) throws Denial {
        Optional<String> objection = member.objectionTo(applicant.candidate().peerUrls());
        if (objection.isPresent()) {
            throw new Denial(400, objection.get());
        }

        Candidate candidate = applicant.candidate();
        if (!new QuorumProbe(member).agrees().join()) {
            throw new Denial(
                    503,
                    "it has no quorum; start the other members or, if they are permanently lost, run etcdctl recover on a survivor");
        }
        List<MemberInfo> members = member.members();
        JoinRules rules = member.joinRules();
        for (MemberInfo match : rules.matching(applicant)) {
            if (isLive(match, members)) {
                namesakes.add(candidate, match);
                throw new Denial(
                        409,
                        "member " + match.hexId() + " at " + String.join(",", match.peerUrls())
                                + " is running, and has "
                                + (candidate.sharesUrlWith(match)
                                        ? "this peer URL; choose another --initial-advertise-peer-urls"
                                        : "the name " + candidate.name()
                                                + "; choose another --name (on a cloned machine: another /etc/machine-id)")
                                + ", or stop that member if this one is to replace it");
            }
        }
        namesakes.remove(candidate);
        return switch (offer.apply(rules)) {
            case JoinOffer.Open(Admission admission, long suspect) ->
                new Planned(new JoinPlan(member.clusterId(), member.history(), suspect, members), admission);
            case JoinOffer.Busy(String reason) -> throw new Denial(503, reason);
            case JoinOffer.Conflict(String reason) -> throw new Denial(409, reason);
            case JoinOffer.Full(String reason) -> throw new Denial(JoinProtocol.NO_PLACE, reason);
        };
    }

    private Admitted commit(Planned planned, JoinPlan ordered) throws Denial {
        if (!planned.plan().hasEffectOf(ordered)) {
            throw new Denial(503, "the members have changed meanwhile");
        }
        admit(planned.admission());
        return new Admitted(planned.admission().member().id(), member.members());
    }

    // It may be cut off from this member only.
    private boolean isLive(MemberInfo suspect, List<MemberInfo> members) throws Denial {
        if (suspect.id() == member.id() || member.isConnected(suspect.id())) {
            return true;
        }
        for (MemberInfo witness : members) {
            if (witness.id() != member.id() && member.isConnected(witness.id())) {
                Vitals vitals = member.figures(witness)
                        .join()
                        .map(MemberFigures::vitals)
                        .orElseThrow(() -> new Denial(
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

    private void admit(Admission admission) throws Denial {
        CommandOutcome outcome = admissions.apply(admission);
        if (outcome instanceof Failure failure) {
            throw new Denial(failure.code() == ErrorCode.UNAUTHORIZED ? 401 : 503, failure.cause());
        }
        if (outcome instanceof MembershipOutcome decided && decided.verdict() != MemberVerdict.DONE) {
            throw new Denial(
                    503,
                    switch (decided.verdict()) {
                        case TOO_FEW_STARTED, UNHEALTHY ->
                            "too few members are running for --strict-reconfig-check; start or remove the others";
                        default -> "the members have changed meanwhile";
                    });
        }
    }
}
