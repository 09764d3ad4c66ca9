package io.muster.keyspace.server.ready;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Resilience;
import io.muster.member.peer.Vitals;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a proxy that was meant to be a member finds of its cluster. It is ready only beside a complete one.
public sealed interface SpareReadiness {
    /// Every voter works, and they are as many as the target size.
    record Complete() implements SpareReadiness {}

    /// No member responds.
    record Isolated() implements SpareReadiness {}

    /// The members that respond commit nothing, so they admit no new one either.
    record NoQuorum(int running, int voters, List<MemberInfo> missing) implements SpareReadiness {}

    /// A quorum works, but a voter is down or a place is vacant.
    ///
    /// @param missing those that do not respond as themselves
    record Incomplete(int running, int voters, int targetSize, List<MemberInfo> missing) implements SpareReadiness {
        public boolean toleratesFailure() {
            return running - 1 > voters / 2;
        }
    }

    /// All voters respond, but one would not help after the loss of another, or the voters are changing.
    record Unsettled(String reason) implements SpareReadiness {}

    /// A member that has responded under its own ID.
    ///
    /// @param figures empty from etcd, and if that request has failed
    record Witness(MemberInfo member, RunningCluster view, Optional<MemberFigures> figures) {
        Optional<Vitals> vitals() {
            return figures.map(MemberFigures::vitals);
        }

        // Unknown up to release 0.3.0.
        Optional<Set<Long>> voters() {
            return vitals().map(Vitals::resilience).map(Resilience::voters).map(Set::copyOf);
        }

        // etcd and releases before 0.3.0 send neither their own ID nor the leader's.
        boolean isCurrent() {
            return view.memberId() != 0;
        }

        boolean hasLeader() {
            return !isCurrent() || view.leaderId() != 0;
        }
    }

    /// The decision. This function is pure.
    ///
    /// @param listed the members without the learners; empty if none has responded
    static SpareReadiness of(List<MemberInfo> listed, List<Witness> witnesses) {
        if (listed.isEmpty()) {
            return new Isolated();
        }
        Set<Long> voters = votersOf(listed, witnesses);
        List<Witness> running = witnesses.stream()
                .filter(each -> voters.contains(each.member().id()))
                .toList();
        List<MemberInfo> missing = listed.stream()
                .filter(member -> voters.contains(member.id())
                        && running.stream().noneMatch(each -> each.member().equals(member)))
                .toList();
        if (running.size() <= voters.size() / 2 || running.stream().noneMatch(Witness::hasLeader)) {
            return new NoQuorum(running.size(), voters.size(), missing);
        }
        int target = running.stream()
                .flatMap(each -> each.vitals().stream())
                .mapToInt(Vitals::targetSize)
                .reduce(voters.size(), Math::max);
        if (running.size() < target) {
            return new Incomplete(running.size(), voters.size(), target, missing);
        }
        return witnesses.stream()
                .flatMap(each -> weakness(each, voters).map(text -> label(each.member()) + " " + text).stream())
                .findFirst()
                .<SpareReadiness>map(Unsettled::new)
                .orElseGet(Complete::new);
    }

    /// Why the spare is not ready.
    default Optional<String> obstacle() {
        return switch (this) {
            case Complete _ -> Optional.empty();
            case Isolated _ -> Optional.of("no member responds");
            case NoQuorum(int running, int voters, List<MemberInfo> missing) ->
                Optional.of((running > voters / 2 ? "the cluster has no leader: " : "the cluster has no quorum: only ")
                        + running + " of " + voters + " members run" + naming(missing));
            case Incomplete found ->
                Optional.of("only " + found.running() + " of " + found.targetSize() + " members run"
                        + naming(found.missing())
                        + (found.toleratesFailure() ? "" : ", so the cluster tolerates no failure"));
            case Unsettled(String reason) -> Optional.of(reason);
        };
    }

    // The list also has members that joined and were lost before they got a vote. The quorum needs none of them.
    private static Set<Long> votersOf(List<MemberInfo> listed, List<Witness> witnesses) {
        Set<Long> counted = witnesses.stream()
                .filter(Witness::hasLeader)
                .flatMap(each -> each.voters().stream())
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(TreeSet::new));
        return counted.isEmpty() ? listed.stream().map(MemberInfo::id).collect(Collectors.toSet()) : counted;
    }

    private static Optional<String> weakness(Witness witness, Set<Long> voters) {
        long id = witness.member().id();
        if (!voters.contains(id)) {
            return Optional.of("is joining, and has no vote yet");
        }
        if (!witness.hasLeader()) {
            return Optional.of("has no leader");
        }
        if (witness.vitals().isEmpty()) {
            return witness.isCurrent() ? Optional.of("does not report its state") : Optional.empty();
        }
        Vitals vitals = witness.vitals().get();
        if (vitals.lacksLog() || Stream.ofNullable(vitals.resilience()).anyMatch(own -> !own.counts())) {
            return Optional.of("is still catching up");
        }
        if (vitals.full() || witness.figures().orElseThrow().damaged()) {
            return Optional.of(vitals.full() ? "has stopped following the log" : "has damaged data");
        }
        if (!witness.voters().orElse(voters).equals(voters)) {
            return Optional.of("does not know the present voters yet");
        }
        // Followers need each other once the leader is lost.
        return voters.stream()
                        .allMatch(other -> other == id || vitals.connected().contains(other))
                ? Optional.empty()
                : Optional.of("is not connected to every other voter");
    }

    private static String naming(List<MemberInfo> missing) {
        return missing.isEmpty()
                ? ""
                : missing.stream()
                        .map(SpareReadiness::label)
                        .collect(Collectors.joining(", ", " (no response from ", ")"));
    }

    private static String label(MemberInfo member) {
        return "member " + (member.name().isEmpty() ? member.hexId() : member.name());
    }
}
