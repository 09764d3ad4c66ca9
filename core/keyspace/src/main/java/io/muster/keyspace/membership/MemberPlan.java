package io.muster.keyspace.membership;

import java.util.Optional;

/// The size that a cluster is meant to have, and its latest join. Immutable.
///
/// @param targetSize the number of voters; 0 while it is the number of initial members
/// @param newcomer the member that was admitted last; 0 for none
/// @param replaces the member to remove once the newcomer has caught up; 0 for none
/// @param lastLeft the member that lowered the target size last, so that a repeated request does not lower it again
public record MemberPlan(int targetSize, long newcomer, long replaces, long lastLeft) {

    public static final MemberPlan NONE = new MemberPlan(0, 0, 0, 0);

    /// The decision on an admission. A rejection leaves the members and the plan unchanged.
    public record Ruling(ClusterMembers members, MemberPlan plan, MemberVerdict verdict) {}

    /// The target size of a cluster that had this many initial members.
    public int target(int initialSize) {
        return targetSize == 0 ? initialSize : targetSize;
    }

    /// The member that the newcomer replaces, while both are present. The newcomer gets no vote during that time.
    public Optional<MemberInfo> predecessor(ClusterMembers members) {
        return members.member(newcomer).flatMap(_ -> members.member(replaces));
    }

    /// The number of voters once the join is complete.
    public int size(ClusterMembers members) {
        long leaving =
                predecessor(members).filter(old -> !old.learner()).stream().count();
        return members.present().size() - members.learners().size() - (int) leaving;
    }

    public Ruling admit(Admission admission, ClusterMembers members) {
        boolean outdated = admission.previous() != newcomer
                || admission.heldBack() != predecessor(members).isPresent()
                || (admission.replaces() != 0
                        && members.member(admission.replaces()).isEmpty());
        if (outdated) {
            return new Ruling(members, this, MemberVerdict.UNKNOWN);
        }
        ClusterMembers.Ruling step = new ClusterMembers.Ruling(members, MemberVerdict.DONE);
        for (long id : admission.displaced(members)) {
            step = then(step, new MemberChange.Remove(id));
        }
        step = then(step, new MemberChange.Add(admission.member()));
        if (step.verdict() != MemberVerdict.DONE) {
            return new Ruling(members, this, step.verdict());
        }
        long id = admission.member().id();
        int size = new MemberPlan(0, id, admission.replaces(), 0).size(step.members());
        int target = target(admission.initialSize());
        if (size > target && admission.replaces() == 0 && !admission.grows()) {
            return new Ruling(members, this, MemberVerdict.UNKNOWN);
        }
        return new Ruling(
                step.members(),
                new MemberPlan(admission.grows() ? Math.max(target, size) : target, id, admission.replaces(), lastLeft),
                MemberVerdict.DONE);
    }

    /// The plan after a removed voter has given up its place.
    public MemberPlan without(long id, ClusterMembers remaining, int initialSize) {
        int target = target(initialSize);
        return id == lastLeft || size(remaining) >= target
                ? this
                : new MemberPlan(Math.max(1, target - 1), newcomer, replaces, id);
    }

    private static ClusterMembers.Ruling then(ClusterMembers.Ruling before, MemberChange change) {
        return before.verdict() == MemberVerdict.DONE ? before.members().decide(change, false) : before;
    }
}
