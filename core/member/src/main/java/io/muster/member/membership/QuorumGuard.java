package io.muster.member.membership;

import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.replica.ReconfigCheck;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;

/// etcd's checks before a member is added or removed, on the members that are active now.
///
/// @param voters those of the Raft group, without a [ProvisionalVoter]
/// @param check [ReconfigCheck#DEFAULT] checks only removals; the last voter is kept in any case
record QuorumGuard(ClusterMembers members, Set<Long> voters, RollCall.Attendance attendance, ReconfigCheck check) {
    /// The change to decide on. The removal of a voter names the active ones, so that the log can repeat the check.
    MemberChange withAttendance(MemberChange change) {
        if (!(change instanceof MemberChange.Remove(long id)) || !voters.contains(id)) {
            return change;
        }
        // The removal of a member that is down costs no active voter.
        Set<Long> active = check != ReconfigCheck.NONE && !attendance.subjectDown() ? attendance.active() : voters;
        return new MemberChange.RemoveVoter(
                id,
                voters.stream().filter(active::contains).sorted().toList(),
                voters.stream()
                        .filter(voter -> !active.contains(voter))
                        .sorted()
                        .toList());
    }

    MemberVerdict verdict(MemberChange change) {
        MemberVerdict verdict =
                members.decide(withAttendance(change), isStrict()).verdict();
        boolean adds = change instanceof MemberChange.Add || change instanceof MemberChange.AddLearner;
        return verdict == MemberVerdict.DONE && isStrict() && adds && !hasQuorumWithOneMore()
                ? MemberVerdict.UNHEALTHY
                : verdict;
    }

    /// Whether a rejection may be outdated in a moment, because a member that is connected has not responded yet, or
    /// is still starting.
    boolean isPremature(MemberVerdict verdict, LongPredicate connected) {
        boolean ofQuorum = verdict == MemberVerdict.UNHEALTHY
                || verdict == MemberVerdict.TOO_FEW_STARTED
                || verdict == MemberVerdict.LAST_VOTER;
        return ofQuorum
                && !attendance.timedOut()
                && fullMembers().stream().anyMatch(member -> connected.test(member.id()) && !isSettled(member));
    }

    /// The log entry for a change that has passed.
    Command.ChangeMembers command(MemberChange change, List<MemberInfo> founders, int clusterVersion) {
        var command = new Command.ChangeMembers(withAttendance(change), founders, isStrict());
        if (command.change() instanceof MemberChange.RemoveVoter && command.clusterVersion() > clusterVersion) {
            // The older entry has only its strict form to keep concurrent removals from taking the last voter.
            return new Command.ChangeMembers(
                    change, founders, isStrict() || members.decide(change, true).verdict() == MemberVerdict.DONE);
        }
        return command;
    }

    private boolean isStrict() {
        return check == ReconfigCheck.ALL;
    }

    private boolean isSettled(MemberInfo member) {
        return attendance.active().contains(member.id())
                && voters.contains(member.id())
                && !member.name().isEmpty();
    }

    // As in etcd, the new member counts as unavailable, and a single member may always get a second one.
    private boolean hasQuorumWithOneMore() {
        List<MemberInfo> full = fullMembers();
        long active = full.stream()
                .filter(member -> attendance.active().contains(member.id()))
                .count();
        return full.size() == 1 || active > (full.size() + 1) / 2;
    }

    private List<MemberInfo> fullMembers() {
        return members.present().values().stream()
                .filter(member -> !member.learner())
                .toList();
    }
}
