package io.muster.keyspace.quorum;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The voters of a cluster as they have just been observed. A member without a weakness is fit.
///
/// @param targetSize the number of voters that the cluster is meant to have
public record Voters(List<VotingMember> members, List<Weakness> weaknesses, int targetSize) {
    public Voters {
        members = List.copyOf(members);
        weaknesses = List.copyOf(weaknesses);
    }

    /// The members that the quorum counts.
    public Set<Long> ids() {
        return members.stream()
                .filter(VotingMember::votes)
                .map(VotingMember::id)
                .collect(Collectors.toSet());
    }

    public int quorum() {
        return ids().size() / 2 + 1;
    }

    /// Whether the cluster is meant to have one or two voters, so that any stop costs its quorum.
    public boolean isSmall() {
        return Math.max(ids().size(), targetSize) <= 2;
    }

    /// Present while the cluster has fewer voters than its target size.
    public Optional<String> vacancy() {
        int size = ids().size();
        return size < targetSize
                ? Optional.of("the cluster has only " + size + " of its " + targetSize + " voters")
                : Optional.empty();
    }

    public Optional<Weakness> first(Predicate<Weakness.Kind> wanted) {
        return weaknesses.stream().filter(each -> wanted.test(each.kind())).findFirst();
    }

    /// The members with such a weakness.
    public Set<Long> having(Predicate<Weakness.Kind> wanted) {
        return weaknesses.stream()
                .filter(each -> wanted.test(each.kind()))
                .map(Weakness::member)
                .collect(Collectors.toSet());
    }

    /// Adds what a caller has learned since the observation.
    public Voters with(List<Weakness> further) {
        return new Voters(
                members,
                Stream.concat(weaknesses.stream(), further.stream()).distinct().toList(),
                targetSize);
    }

    /// The voters after a member's promotion or removal.
    public Voters withVote(long id, boolean votes) {
        return new Voters(
                members.stream()
                        .map(each -> each.id() == id ? new VotingMember(id, each.name(), votes) : each)
                        .toList(),
                weaknesses,
                0);
    }

    /// Leaves out what a caller's policy excuses.
    public Voters ignoring(Predicate<Weakness> excused) {
        return new Voters(members, weaknesses.stream().filter(excused.negate()).toList(), targetSize);
    }
}
