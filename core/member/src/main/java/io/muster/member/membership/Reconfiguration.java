package io.muster.member.membership;

import io.muster.consensus.Group;
import io.muster.consensus.GroupStep;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// The steps by which the Raft group follows the keyspace's list of members. The current leader takes one
/// step at a time. If it is lost midway, the next leader continues from the state it finds.
///
/// An added member gets the log as a learner once it is connected. It becomes a voter when it has caught up
/// and has published its name. So a member that never starts costs the group no quorum. Only a
/// [ProvisionalVoter] gets its vote earlier. A member that was added as a learner stays one until the keyspace
/// has its promotion.
///
/// The next new member waits for that, unless the one before has disconnected. With two learners about to
/// become voters, the younger could fail just as it becomes one. The first member would then need a lost
/// member for its quorum.
///
/// A removed member gets no more messages from the engine, not even about its removal. The other members
/// tell it when it connects ([io.muster.member.peer.PeerLinks]). A removed leader first hands over
/// leadership, because the engine would otherwise stop it before the other members know.
public final class Reconfiguration {
    private final long self;
    private final RaftEngine engine;
    private final Supplier<ClusterMembers> membership;
    private final Supplier<List<MemberInfo>> members;
    private final LongPredicate connected;
    private final LongPredicate silent;
    private final LongPredicate heldBack;
    private final ProvisionalVoter provisional;
    private final BooleanSupplier removalPlanned;
    private final Runnable lastOneGone;
    private boolean underWay;

    /// @param membership the keyspace's list of members
    /// @param members all present members, including those that have not published a name yet
    /// @param connected whether a member is connected
    /// @param silent whether a member has stopped responding to this leader
    /// @param heldBack whether a new member must not get its vote yet
    /// @param removalPlanned see [VoteWithdrawal#isWanted]
    /// @param lastOneGone called when the log of an earlier release has removed this member as the last one
    Reconfiguration(
            long self,
            RaftEngine engine,
            Supplier<ClusterMembers> membership,
            Supplier<List<MemberInfo>> members,
            LongPredicate connected,
            LongPredicate silent,
            LongPredicate heldBack,
            ProvisionalVoter provisional,
            BooleanSupplier removalPlanned,
            Runnable lastOneGone) {
        this.self = self;
        this.engine = engine;
        this.membership = membership;
        this.members = members;
        this.connected = connected;
        this.silent = silent;
        this.heldBack = heldBack;
        this.provisional = provisional;
        this.removalPlanned = removalPlanned;
        this.lastOneGone = lastOneGone;
    }

    /// Takes the next step, if there is one. Call often, on the engine's thread.
    void tick() {
        Group group = engine.group();
        if (underWay || group.changing() || engine.status().role() != MemberRole.LEADER) {
            return;
        }
        Set<Long> removed = membership.get().removed();
        List<MemberInfo> present = members.get();
        // Unreachable members leave first, because the group may need the others for its quorum until then.
        Optional<Long> leaving = group.members().stream()
                .filter(id -> id != self && removed.contains(id))
                .min(Comparator.comparing(this::responds).thenComparing(engine::hasCaughtUp));
        if (leaving.isPresent()) {
            afterWithdrawal(group, () -> take(GroupStep.REMOVE, leaving.get()));
            return;
        }
        for (MemberInfo member : present) {
            boolean learns =
                    group.members().contains(member.id()) && !group.voters().contains(member.id());
            if (learns
                    && !member.learner()
                    && !member.name().isEmpty()
                    && !heldBack.test(member.id())
                    && engine.hasCaughtUp(member.id())) {
                afterWithdrawal(group, () -> take(GroupStep.PROMOTE, member.id()));
                return;
            }
        }
        if (isRoomForALearner(group)) {
            for (MemberInfo member : present) {
                if (!group.members().contains(member.id()) && connected.test(member.id())) {
                    take(GroupStep.ADD_LEARNER, member.id());
                    return;
                }
            }
        }
        if (removed.contains(self)) {
            afterWithdrawal(group, () -> leave(group, present));
        } else if (removalPlanned.getAsBoolean()) {
            provisional.in(group).ifPresent(id -> withdraw(group, id));
        } else {
            // It becomes a learner first, because `EmptyLog` relies on that in a group of two.
            provisional
                    .candidate(group)
                    .ifPresent(
                            id -> take(group.members().contains(id) ? GroupStep.PROMOTE : GroupStep.ADD_LEARNER, id));
        }
    }

    private void afterWithdrawal(Group group, Runnable step) {
        provisional.in(group).ifPresentOrElse(id -> withdraw(group, id), step);
    }

    // If that member leads, or the group needs it for its quorum, it is running and about to publish its name.
    // The engine of a leader that leaves the group stops for good.
    private void withdraw(Group group, long id) {
        Set<Long> others = provisional.establishedVoters(group);
        if (id != self && others.stream().filter(this::responds).count() > others.size() / 2) {
            take(GroupStep.WITHDRAW, id);
        }
    }

    private boolean responds(long id) {
        return id == self || (connected.test(id) && !silent.test(id));
    }

    private boolean isRoomForALearner(Group group) {
        List<Long> learners = group.members().stream()
                .filter(member -> !group.voters().contains(member))
                .toList();
        List<Long> staying = membership.get().learners();
        return learners.size() < ClusterMembers.LEARNERS_MAX
                && learners.stream().filter(member -> !staying.contains(member)).noneMatch(connected::test);
    }

    private void leave(Group group, List<MemberInfo> present) {
        if (group.voters().size() > 1) {
            underWay = true;
            var _ = engine.handOver(member -> !membership.get().removed().contains(member))
                    .whenComplete((_, _) -> engine.execute(() -> underWay = false));
        } else if (present.isEmpty()) {
            lastOneGone.run();
        }
    }

    private void take(GroupStep step, long id) {
        underWay = true;
        engine.change(step, id, () -> underWay = false);
    }
}
