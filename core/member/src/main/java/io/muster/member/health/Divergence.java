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
public record Divergence(Set<Long> otherData, Set<Long> otherHistory, boolean inDoubt) {
    public static final Divergence NONE = new Divergence(Set.of(), Set.of(), false);

    static final String REMEDY =
            "remove the member with the wrong data, and start it with --join and an empty data directory";

    public Divergence {
        otherData = Collections.unmodifiableSet(new TreeSet<>(otherData));
        otherHistory = Collections.unmodifiableSet(new TreeSet<>(otherHistory));
    }

    /// What is wrong and the remedy, in one line; empty when nothing is.
    public String trouble() {
        return members().map(this::trouble).collect(Collectors.joining(". "));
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
