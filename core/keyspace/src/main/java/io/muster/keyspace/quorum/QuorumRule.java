package io.muster.keyspace.quorum;

import io.muster.keyspace.quorum.Weakness.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Decides whether voters may stop: the remaining ones must include a quorum whose members are all fit, and all
/// connected to each other.
///
/// A quorum around a single member is not enough. That member may lack an entry that the others have, and then nobody
/// wins the election.
public final class QuorumRule {
    private QuorumRule() {}

    /// Empty if the cluster commits writes without these members, and without those that are stopping already.
    public static Optional<Obstacle> obstacleToStop(Voters seen, Set<Long> stopping) {
        Set<Long> remaining = new TreeSet<>(seen.ids());
        remaining.removeAll(stopping);
        List<Weakness> causes = seen.weaknesses().stream()
                .filter(each ->
                        remaining.contains(each.member()) && (each.other() == 0 || remaining.contains(each.other())))
                .toList();
        remaining.removeAll(seen.having(kind -> kind != Kind.NO_LINK));
        return hasConnectedQuorum(remaining, causes, seen.quorum())
                ? Optional.empty()
                : Optional.of(new Obstacle(causes, reason(seen, stopping, causes)));
    }

    /// The same for a removal, after which the quorum is that of the remaining voters.
    public static Optional<Obstacle> obstacleToRemove(Voters seen, long id) {
        // The cluster already does without such a member, and must be able to get rid of it in any state.
        if (!seen.ids().contains(id) || seen.having(kind -> kind == Kind.DOWN).contains(id)) {
            return Optional.empty();
        }
        return obstacleToStop(seen.withVote(id, false), Set.of(id));
    }

    /// Empty if any one voter may stop.
    public static Optional<Obstacle> obstacleToStopAny(Voters seen) {
        return seen.members().stream()
                .filter(VotingMember::votes)
                .flatMap(each -> obstacleToStop(seen, Set.of(each.id())).stream())
                .findFirst();
    }

    // A connected quorum lacks at least one end of each missing link.
    private static boolean hasConnectedQuorum(Set<Long> fit, List<Weakness> weaknesses, int quorum) {
        if (fit.size() < quorum) {
            return false;
        }
        return weaknesses.stream()
                .filter(each ->
                        each.kind() == Kind.NO_LINK && fit.contains(each.member()) && fit.contains(each.other()))
                .findFirst()
                .map(link -> hasConnectedQuorum(without(fit, link.member()), weaknesses, quorum)
                        || hasConnectedQuorum(without(fit, link.other()), weaknesses, quorum))
                .orElse(true);
    }

    private static Set<Long> without(Set<Long> members, long id) {
        return members.stream().filter(each -> each != id).collect(Collectors.toSet());
    }

    private static String reason(Voters seen, Set<Long> stopping, List<Weakness> causes) {
        String needed = seen.members().stream()
                .filter(each -> stopping.contains(each.id()))
                .map(VotingMember::label)
                .collect(Collectors.joining(", "));
        String cause = causes.isEmpty()
                ? seen.vacancy().orElse("fewer than " + seen.quorum() + " voters would be left")
                : causes.stream().map(Weakness::text).collect(Collectors.joining(", and "));
        return (needed.isEmpty() ? "the cluster has no quorum" : "the quorum needs " + needed) + ", because " + cause;
    }
}
