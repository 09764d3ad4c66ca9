package io.muster.keyspace.server.pod;

import io.muster.keyspace.quorum.Obstacle;
import io.muster.keyspace.quorum.QuorumRule;
import io.muster.keyspace.quorum.Voters;
import io.muster.keyspace.quorum.Weakness;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// Decides when a pod that has got SIGTERM may stop, from the [QuorumRule] and the StatefulSet. It does no I/O and
/// reads no clock.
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

    sealed interface Verdict {
        record Stop() implements Verdict {}

        /// Stop once the turn is taken.
        record TakeTurn() implements Verdict {}

        record Stay(String reason) implements Verdict {}
    }

    private final int ordinal;
    private final long self;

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

    /// @param self the ID of this pod's member
    StopRules(int ordinal, long self) {
        this.self = self;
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
        // A voter that works follows a leader, and reaches a quorum with room. The other voters may only be cut off
        // from this member or from each other.
        boolean noneWorks = voters.having(Weakness.Kind::isOutage).containsAll(voters.ids());
        // Waiting brings back none of these.
        Set<Long> lost = voters.having(kind -> (kind == Weakness.Kind.SILENT || kind == Weakness.Kind.NO_SPACE)
                ? noneWorks
                : kind == Weakness.Kind.DOWN || kind == Weakness.Kind.DIVERGED);
        boolean hasQuorum =
                voters.ids().stream().filter(id -> !lost.contains(id)).count() >= voters.quorum();
        if (hasQuorum) {
            hopelessAt = now.plus(RESTART_TIME);
        }
        if (kubernetes instanceof Kubernetes.Running running) {
            staggeredFrom = now;
            replicas = running.replicas();
            upgrade = running.upgrade();
            surplus = running.shrinking() && ordinal >= replicas;
            // The removals may begin only when a missing voter returns, and a stop must not coincide with them.
            if (surplus && hasQuorum && obstacle(voters).isPresent()) {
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
        return turn.filter(other -> isBefore(now, turnEndsAt) && !hasStopped(other.pod(), voters))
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
        if (Math.max(replicas, voters.ids().size()) <= 2) {
            return Optional.of(surplus && voters.ids().contains(self) ? REMOVING : new Verdict.Stop());
        }
        // A member without a vote still needs a turn, because the others may already count on its promotion.
        if (!voters.ids().contains(self)) {
            // The leader may promote it while it stops, so it waits a moment if the quorum would then need it.
            return isBefore(now, CONNECTION_TIME)
                    ? obstacle(voters.withVote(self, true)).map(Verdict.Stay::new)
                    : Optional.empty();
        }
        return obstacle(voters).or(() -> outageInUpgrade(voters)).map(Verdict.Stay::new);
    }

    private Optional<String> obstacle(Voters voters) {
        return QuorumRule.obstacleToStop(voters, Set.of(self)).map(Obstacle::reason);
    }

    private Optional<String> outageInUpgrade(Voters voters) {
        return voters.ignoring(each -> each.member() == self || !voters.ids().contains(each.member()))
                .first(kind -> upgrade && kind.isOutage())
                .map(outage -> "an upgrade must not stop a second voter while " + outage.text());
    }

    private static boolean hasStopped(String pod, Voters voters) {
        Set<Long> absent = voters.having(Weakness.Kind::isAbsence);
        return voters.members().stream().anyMatch(each -> each.name().equals(pod) && absent.contains(each.id()));
    }

    private static boolean isBefore(Duration now, Duration end) {
        return now.compareTo(end) < 0;
    }
}
