package io.muster.member.cluster;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.RepairGrant;
import io.muster.keyspace.reboot.Reboots;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides whether a voter may give up its place, from the leader's view of the cluster.
///
/// @param active the voters that have just responded, and have the log
public record RetireRules(JoinRules view, Set<Long> active) {

    /// Empty if it may.
    ///
    /// @param machine the ID of its machine
    public Optional<RetireVerdict> objection(MemberInfo retiring, String machine) {
        List<MemberInfo> others = view.members().present().values().stream()
                .filter(member -> member.id() != retiring.id() && !member.learner() && !isAbandoned(member))
                .toList();
        Optional<String> obstacle = unavailable(others)
                .or(this::vacancy)
                .or(() -> repair(retiring))
                .or(() -> reboot(retiring, machine, others));
        if (obstacle.isEmpty() && others.isEmpty()) {
            return Optional.of(new RetireVerdict.Impossible("member " + retiring.hexId()
                    + " is the last voter; run node-agent join on another machine, and then node-agent leave here"));
        }
        return obstacle.map(RetireVerdict.Deferred::new);
    }

    // Only the next join removes it, and that needs the vacancy.
    private boolean isAbandoned(MemberInfo member) {
        return member.id() == view.cluster().plan().newcomer()
                && !view.voters().contains(member.id())
                && view.newcomerAbsence().compareTo(JoinRules.NEWCOMER_TIMEOUT) >= 0;
    }

    private Optional<String> unavailable(List<MemberInfo> others) {
        for (MemberInfo member : others) {
            if (!view.voters().contains(member.id())) {
                return Optional.of(describe(member) + " is joining, and does not vote yet");
            }
            if (!active.contains(member.id())) {
                return Optional.of(describe(member) + " is down or lags behind");
            }
        }
        return Optional.empty();
    }

    private Optional<String> vacancy() {
        int target = view.cluster().plan().target(view.initialSize());
        int size = view.voters().size();
        return size < target
                ? Optional.of("the cluster is below its target size, with " + size + " of " + target + " voters")
                : Optional.empty();
    }

    private Optional<String> repair(MemberInfo retiring) {
        RepairGrant grant = view.cluster().repair();
        return grant.blocks(retiring.id(), view.members())
                ? Optional.of("member " + Long.toHexString(grant.member()) + " is being repaired")
                : Optional.empty();
    }

    private Optional<String> reboot(MemberInfo retiring, String machine, List<MemberInfo> others) {
        for (Reboots.Slot slot : view.reboots().slots()) {
            var single = new Reboots(List.of(slot));
            if (!slot.holder().equals(machine)
                    && !slot.isOf(retiring)
                    && others.stream()
                            .anyMatch(member -> single.mayInclude(
                                    member, view.members().present().values()))) {
                return Optional.of("machine " + slot.holder()
                        + " holds the reboot lock; if it is gone, release its slot with locksmithctl unlock");
            }
        }
        return Optional.empty();
    }

    private static String describe(MemberInfo member) {
        return "member " + member.hexId() + (member.name().isEmpty() ? "" : " (" + member.name() + ")");
    }
}
