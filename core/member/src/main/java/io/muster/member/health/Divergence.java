package io.muster.member.health;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a member knows about other members whose data differs from its own.
///
/// @param otherData the members that had another digest after the same log entry
/// @param otherHistory the members that belong to another history
/// @param inDoubt whether this member may be the wrong one, because no quorum has confirmed its data
/// @param fence why this member's side of a split cluster refuses writes; empty when it does not
/// @param fenceOrigin the member whose return lifts the fence; 0 if there is none
public record Divergence(Set<Long> otherData, Set<Long> otherHistory, boolean inDoubt, String fence, long fenceOrigin) {
    private static final String FENCE_REMEDY =
            "to keep the other side's data, stop the members of this side, move their data directories away, and start them with --join. To keep this side's data, stop both sides, and run etcdctl recover on a member of this one";

    public static final Divergence NONE = new Divergence(Set.of(), Set.of(), false);

    static final String REMEDY =
            "remove the member with the wrong data, and start it with --join and an empty data directory";

    public Divergence {
        otherData = Collections.unmodifiableSet(new TreeSet<>(otherData));
        otherHistory = Collections.unmodifiableSet(new TreeSet<>(otherHistory));
    }

    public Divergence(Set<Long> otherData, Set<Long> otherHistory, boolean inDoubt) {
        this(otherData, otherHistory, inDoubt, "", 0);
    }

    public Divergence withFence(String reason, long origin) {
        return new Divergence(otherData, otherHistory, inDoubt, reason, origin);
    }

    public boolean isFenced() {
        return !fence.isEmpty();
    }

    /// What to do about the fence.
    public String fenceRemedy() {
        return fenceOrigin == 0
                ? FENCE_REMEDY
                : "if the other side is a drill on a copy, start the original member " + Long.toHexString(fenceOrigin)
                        + " on its own data directory; that lifts the fence. Otherwise, " + FENCE_REMEDY;
    }

    /// A fence and its remedy, in one line.
    public static String describeFence(String reason) {
        return "this side of the cluster is fenced, and refuses writes: " + reason + ". Its data is kept; "
                + FENCE_REMEDY;
    }

    /// What is wrong and the remedy, in one line; empty when nothing is.
    public String trouble() {
        return isFenced() ? describeFence(fence) : members().map(this::trouble).collect(Collectors.joining(". "));
    }

    /// The same for one member.
    public String trouble(long member) {
        String id = Long.toHexString(member);
        String replace = "run etcdctl member remove " + id + ", then start it with --join and an empty data directory";
        if (otherHistory.contains(member)) {
            return "member " + id + " belongs to another history and may hold the only copy of its data; if that data"
                    + " is not needed, " + replace + "; otherwise follow the steps in its log";
        }
        if (!otherData.contains(member)) {
            return "";
        }
        return inDoubt
                ? "member " + id + " has different data, and no quorum shows which is right; " + REMEDY
                : "member " + id + " has data that a quorum contradicts; " + replace;
    }

    private Stream<Long> members() {
        return Stream.concat(otherData.stream(), otherHistory.stream()).distinct();
    }
}
