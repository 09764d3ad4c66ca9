package io.muster.member.history;

import io.muster.storage.Precedence;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a member states about its side of a split cluster, and the rules that decide which of two sides gives way.
/// Both sides apply the same rules to the same two statements, so at most one does.
///
/// @param history the history ID; 0 for an inherited history that has none
/// @param informed false while a new member may not have received its history's precedence
/// @param serving whether it has a leader, or is the only voter
/// @param alone whether its history has a single voter
/// @param copies the histories that were forced from a copy of a member that still runs in this one
record Side(
        long clusterId,
        long member,
        long history,
        boolean informed,
        boolean serving,
        boolean alone,
        Set<Long> members,
        Set<Long> removed,
        Set<Long> copies,
        Precedence precedence) {
    private static final String FORMAT = "side=1";
    private static final int FIELDS = 10;

    boolean isSameSideAs(Side other) {
        return clusterId == other.clusterId && history == other.history;
    }

    /// What this member takes over from another one of its side, which may be outdated.
    Precedence learnsFrom(Side other) {
        if (removed.contains(other.member) || !members.contains(other.member)) {
            return Precedence.NONE;
        }
        Precedence.Fence fence = other.precedence.fence();
        return fence != null && hasRemovedOnRequest(fence.loneWinner())
                ? other.precedence.withFence(null)
                : other.precedence;
    }

    /// The fence that the other side puts on this one; empty if this one need not give way.
    Optional<Precedence.Fence> fenceBy(Side other) {
        Precedence winner = other.precedence;
        return reasonToYieldTo(other)
                .map(reason ->
                        new Precedence.Fence(winner.sinceMillis(), other.alone ? winner.forcedMember() : 0, reason));
    }

    private Optional<String> reasonToYieldTo(Side other) {
        if (!competesWith(other)) {
            return Optional.empty();
        }
        String theirs = "member " + Long.toHexString(other.member);
        if (!other.isLaterThan(this)) {
            return Optional.of(theirs + " runs in the original cluster, which has removed the forced member "
                            + Long.toHexString(precedence.forcedMember()) + " or runs another copy of it")
                    .filter(_ -> other.disowns(this));
        }
        Instant since = Instant.ofEpochMilli(other.precedence.sinceMillis());
        if (other.precedence.isForced()) {
            return Optional.of(theirs + " runs in a cluster that replaced this one at " + since
                            + ", by etcdctl recover or --force-new-cluster")
                    .filter(_ -> isLeftBehindBy(other) && !disowns(other));
        }
        return Optional.of(theirs + " runs in a cluster that was restored at " + since
                        + ", after the forced start of this one")
                .filter(_ -> precedence.isForced() && other.knows(precedence.forcedMember()));
    }

    // A side that cannot serve, such as the remains of an abandoned one, fences nobody.
    private boolean competesWith(Side other) {
        // A member that has run 0.1.0 may not have learned the ID of its own history yet.
        boolean mayBeTheSame = history == other.history || (history == 0 && other.members.contains(member));
        return clusterId == other.clusterId
                && !mayBeTheSame
                && informed
                && other.informed
                && other.serving
                && precedence.fence() == null
                && other.precedence.fence() == null;
    }

    private boolean isLaterThan(Side other) {
        int order = Long.compare(precedence.sinceMillis(), other.precedence.sinceMillis());
        return order > 0 || (order == 0 && precedence.sinceMillis() != 0 && history > other.history);
    }

    private boolean isLeftBehindBy(Side forced) {
        return forced.removed.contains(member) || knows(forced.precedence.forcedMember());
    }

    // One stale directory must not fence a cluster. A side that has gained voters is the operator's choice.
    private boolean disowns(Side forced) {
        return forced.precedence.isForced()
                && forced.alone
                && (hasRemovedOnRequest(forced.precedence.forcedMember()) || copies.contains(forced.history));
    }

    private boolean hasRemovedOnRequest(long id) {
        return removed.contains(id) && precedence.former().stream().noneMatch(left -> left.id() == id);
    }

    private boolean knows(long id) {
        return members.contains(id) || removed.contains(id);
    }

    String encode() {
        return String.join(
                        " ",
                        FORMAT,
                        Long.toHexString(clusterId),
                        Long.toHexString(member),
                        Long.toHexString(history),
                        Boolean.toString(informed),
                        Boolean.toString(serving),
                        Boolean.toString(alone),
                        hex(members),
                        hex(removed),
                        hex(copies))
                + "\n" + precedence.toText();
    }

    /// Reads the text of [#encode].
    ///
    /// @throws IllegalArgumentException when it is malformed
    static Side decode(String text) {
        String[] parts = text.split("\n", 2);
        String[] field = parts[0].split(" ", -1);
        if (parts.length < 2 || field.length != FIELDS || !field[0].equals(FORMAT)) {
            throw new IllegalArgumentException("expected a member's statement that starts with " + FORMAT);
        }
        return new Side(
                Long.parseUnsignedLong(field[1], 16),
                Long.parseUnsignedLong(field[2], 16),
                Long.parseUnsignedLong(field[3], 16),
                Boolean.parseBoolean(field[4]),
                Boolean.parseBoolean(field[5]),
                Boolean.parseBoolean(field[6]),
                ids(field[7]),
                ids(field[8]),
                ids(field[9]),
                Precedence.parse(parts[1]));
    }

    private static String hex(Set<Long> ids) {
        return ids.stream().sorted().map(Long::toHexString).collect(Collectors.joining(","));
    }

    private static Set<Long> ids(String hex) {
        return Stream.of(hex.split(","))
                .filter(id -> !id.isEmpty())
                .map(id -> Long.parseUnsignedLong(id, 16))
                .collect(Collectors.toUnmodifiableSet());
    }
}
