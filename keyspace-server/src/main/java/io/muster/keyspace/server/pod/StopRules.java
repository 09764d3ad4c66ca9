package io.muster.keyspace.server.pod;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides when a pod that has got SIGTERM may stop. It does no I/O and reads no clock.
///
/// A StatefulSet with parallel pods begins an upgrade at its last pod even while another is down, and no
/// disruption budget applies to that. It continues only once that pod has stopped, so a pod that stays holds
/// up the upgrade. Pods that are told to stop together take turns: each reads the turn, then asks the voters,
/// and then takes the turn unless it has changed.
final class StopRules {
    private static final Duration REMOVAL_TIME = Duration.ofSeconds(100);
    // A removed member learns of its removal when it connects again, which it tries twice a second.
    private static final Duration NOTICE_TIME = Duration.ofSeconds(3);
    // An uninstallation deletes the service account, but an API server that starts refuses it too.
    private static final Duration REFUSAL_TIME = Duration.ofSeconds(30);
    // A pod has stopped this long after it took its turn, even if it never returns to say so.
    private static final Duration TURN_TIME = Duration.ofSeconds(30);
    // Longer than a member takes to close.
    private static final Duration STAGGER = Duration.ofSeconds(15);
    // For a member that has just started to connect.
    private static final Duration CONNECTION_TIME = Duration.ofSeconds(15);
    // For the kubelet to restart a member that crashes while this one stays.
    private static final Duration RESTART_TIME = Duration.ofMinutes(5);
    private static final Verdict REMOVING = new Verdict.Stay("a scale-down is removing members");

    /// A pod's permission to stop.
    ///
    /// @param id differs for each permission
    record Turn(String pod, String id) {}

    /// What the Kubernetes API shows.
    sealed interface Kubernetes {
        /// All pods stop, and no member takes their place.
        record FullStop() implements Kubernetes {}

        /// The StatefulSet goes on.
        ///
        /// @param shrinking whether a scale-down has yet to remove members, and may need this one's vote
        /// @param upgrade whether an upgrade replaces this pod
        /// @param turn the latest one, unless it was this pod's
        record Running(int replicas, boolean shrinking, boolean upgrade, Optional<Turn> turn) implements Kubernetes {}

        record Refused() implements Kubernetes {}

        record Unavailable() implements Kubernetes {}
    }

    /// The voters, as this member sees them.
    ///
    /// @param votes whether this member is one of them
    /// @param silent the names of the others that do not respond
    /// @param behind the names of the others that respond, but lack entries
    record Voters(int count, boolean votes, List<String> silent, List<String> behind) {
        int quorum() {
            return count / 2 + 1;
        }

        boolean canSpareThis() {
            return count - 1 - missing().size() >= quorum();
        }

        List<String> missing() {
            return Stream.concat(silent.stream(), behind.stream()).sorted().toList();
        }
    }

    sealed interface Verdict {
        record Stop() implements Verdict {}

        /// Stop once the turn is taken.
        record TakeTurn() implements Verdict {}

        record Stay(String reason) implements Verdict {}
    }

    private final int ordinal;

    // Times are measured from the signal.
    private Duration notRefusedAt = Duration.ZERO;
    private Duration staggeredFrom = Duration.ZERO;
    private Duration removalEndsAt = REMOVAL_TIME;
    private Duration noticedAt = Duration.ZERO;
    private Duration hopelessAt = CONNECTION_TIME;
    private Duration turnEndsAt = Duration.ZERO;
    private Optional<Duration> takingTurnSince = Optional.empty();
    // As the API has last shown them.
    private Optional<Turn> turn = Optional.empty();
    private int replicas;
    private boolean upgrade;
    private boolean surplus;

    StopRules(int ordinal) {
        this.ordinal = ordinal;
    }

    /// @param now the time since the signal
    /// @param voters observed after `kubernetes`
    Verdict next(Duration now, Kubernetes kubernetes, Voters voters) {
        note(now, kubernetes, voters);
        Verdict verdict =
                switch (kubernetes) {
                    case Kubernetes.FullStop _ -> new Verdict.Stop();
                    case Kubernetes.Running _ -> inStatefulSet(now, voters);
                    case Kubernetes.Refused _ ->
                        isBefore(now, notRefusedAt.plus(REFUSAL_TIME))
                                ? new Verdict.Stay("the Kubernetes API refuses the service account")
                                : new Verdict.Stop();
                    case Kubernetes.Unavailable _ -> withoutApi(now, voters);
                };
        if (!(verdict instanceof Verdict.TakeTurn)) {
            takingTurnSince = Optional.empty();
            return verdict;
        }
        // An API that refuses writes must not hold a pod for its whole grace period.
        Duration since = takingTurnSince.orElse(now);
        takingTurnSince = Optional.of(since);
        return isBefore(now, since.plus(stagger())) ? verdict : new Verdict.Stop();
    }

    private void note(Duration now, Kubernetes kubernetes, Voters voters) {
        if (!(kubernetes instanceof Kubernetes.Refused)) {
            notRefusedAt = now;
        }
        boolean hasQuorum = voters.count() - voters.silent().size() >= voters.quorum();
        if (hasQuorum) {
            hopelessAt = now.plus(RESTART_TIME);
        }
        if (kubernetes instanceof Kubernetes.Running running) {
            staggeredFrom = now;
            replicas = running.replicas();
            upgrade = running.upgrade();
            surplus = running.shrinking() && ordinal >= replicas;
            // The removals may begin only when a missing voter returns, and a stop must not coincide with them.
            if (surplus && hasQuorum && !voters.canSpareThis()) {
                removalEndsAt = now.plus(REMOVAL_TIME);
            }
            if (running.shrinking() && isBefore(now, removalEndsAt)) {
                noticedAt = now.plus(NOTICE_TIME);
            }
            if (!running.turn().equals(turn)) {
                turn = running.turn();
                turnEndsAt = now.plus(TURN_TIME);
            }
        }
    }

    private Verdict inStatefulSet(Duration now, Voters voters) {
        Optional<Verdict> forced = ofVoters(now, voters);
        if (isBefore(now, noticedAt) && !(forced.orElse(null) instanceof Verdict.Stay)) {
            return REMOVING;
        }
        if (forced.isPresent()) {
            return forced.get();
        }
        return turn.filter(
                        other -> isBefore(now, turnEndsAt) && !voters.silent().contains(other.pod()))
                .<Verdict>map(other -> new Verdict.Stay(other.pod() + " stops first"))
                .orElseGet(Verdict.TakeTurn::new);
    }

    private Verdict withoutApi(Duration now, Voters voters) {
        if (ofVoters(now, voters).orElse(null) instanceof Verdict.Stay needed) {
            // All pods that stay see the missing voter return at the same moment.
            staggeredFrom = now;
            return needed;
        }
        return isBefore(now, staggeredFrom.plus(stagger()))
                ? new Verdict.Stay("the Kubernetes API does not respond")
                : new Verdict.Stop();
    }

    // Without turns, the pods go in the order of their ordinals.
    private Duration stagger() {
        return STAGGER.multipliedBy(ordinal + 2L);
    }

    /// Empty if the other voters can spare this member, provided that no other one stops.
    private Optional<Verdict> ofVoters(Duration now, Voters voters) {
        // A lost quorum may need the new pods to recover.
        if (!isBefore(now, hopelessAt)) {
            return Optional.of(new Verdict.Stop());
        }
        // One or two members lose their quorum in any stop, but a surplus pod would not return to restore it.
        if (Math.max(replicas, voters.count()) <= 2) {
            return Optional.of(surplus && voters.votes() ? REMOVING : new Verdict.Stop());
        }
        // A member without a vote still needs a turn, because the others may already count on its promotion.
        if (!voters.votes()) {
            return Optional.empty();
        }
        if (voters.canSpareThis()) {
            return upgrade && !voters.missing().isEmpty()
                    ? Optional.of(new Verdict.Stay("an upgrade must not stop a second voter while " + voters.missing()
                            + " are down or behind"))
                    : Optional.empty();
        }
        return Optional.of(new Verdict.Stay("the quorum needs this member "
                + (voters.missing().isEmpty()
                        ? "until more pods have joined"
                        : "while " + voters.missing() + " are down or behind")));
    }

    private static boolean isBefore(Duration now, Duration end) {
        return now.compareTo(end) < 0;
    }
}
