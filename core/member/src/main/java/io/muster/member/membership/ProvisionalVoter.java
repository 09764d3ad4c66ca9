package io.muster.member.membership;

import io.muster.common.cluster.Feature;
import io.muster.consensus.Group;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The rules for an added member that is a Raft voter before it has started.
///
/// Beside an even number of voters, one more does not raise the quorum. If a voter fails before the new
/// member starts, the operator can then [confirm it][io.muster.member.repair.FirstStart]. Beside an odd
/// number it would raise the quorum, so it is withdrawn before any other change of the voters.
record ProvisionalVoter(Supplier<ClusterMembers> members, Supplier<ClusterRecord> cluster, List<Long> founders) {
    /// The provisional voter of a group.
    Optional<Long> in(Group group) {
        return unstarted().stream().filter(group.voters()::contains).findFirst();
    }

    /// The other voters, on which a change of the members can rely.
    Set<Long> establishedVoters(Group group) {
        Set<Long> voters = new TreeSet<>(group.voters());
        in(group).ifPresent(voters::remove);
        return voters;
    }

    /// The member that should become the provisional voter now.
    Optional<Long> candidate(Group group) {
        if (group.voters().size() % 2 != 0 || in(group).isPresent()) {
            return Optional.empty();
        }
        boolean hasRoom = group.members().size() - group.voters().size() < ClusterMembers.LEARNERS_MAX;
        return unstarted().stream()
                // A server that adds itself is already running, and may have to wait for its predecessor.
                .filter(id -> id != cluster.get().plan().newcomer())
                .filter(id -> hasRoom || group.members().contains(id))
                .min(Comparator.comparing(id -> !group.members().contains(id)));
    }

    private List<Long> unstarted() {
        if (!Feature.PROVISIONAL_VOTER.isIn(cluster.get().version())) {
            return List.of();
        }
        return members.get().present().values().stream()
                .filter(member -> member.name().isEmpty() && !member.learner() && !founders.contains(member.id()))
                .map(MemberInfo::id)
                .toList();
    }
}
