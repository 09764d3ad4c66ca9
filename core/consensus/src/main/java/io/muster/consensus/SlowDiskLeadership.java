package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.muster.common.cluster.Feature;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps leadership away from a member whose WAL or v3 store is slow, if a quorum without it is clearly faster.
/// Otherwise the leader stays, because no other would commit sooner. For the engine's thread.
///
/// - A leader that is slow hands over.
/// - A leader that is blocked cannot, so faster followers ignore its [SlowDiskHeartbeat] and elect another.
/// - A slow member lets the others stand for election first.
///
/// All of this only affects when elections happen, so Raft's safety does not depend on it.
final class SlowDiskLeadership {
    private static final Logger LOG = LoggerFactory.getLogger(SlowDiskLeadership.class);
    // A shorter fsync may end between two ticks of the heartbeat thread, so peers would not report it.
    private static final int SLOW_FSYNC_HEARTBEATS = 3;
    private static final int SLOW_APPLY_ELECTIONS = 3;
    private static final int DEFERRED_ELECTIONS = 3;
    // The leader refuses writes during an attempt.
    private static final int RETRY_ELECTIONS = 5;

    private final EngineNode node;
    private final EngineClock clock;
    private final EngineSettings settings;
    private final EngineStore store;
    private final DiskWait wait;
    private final Replica replica;
    private final EngineMembership membership;
    private final Outbox outbox;
    private final PeerDelays peers;
    private long leaderSeenMillis;
    private long nextAttemptMillis;

    SlowDiskLeadership(
            EngineNode node,
            EngineClock clock,
            EngineSettings settings,
            EngineStore store,
            DiskWait wait,
            Replica replica,
            Outbox outbox,
            PeerDelays peers) {
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.store = store;
        this.wait = wait;
        this.replica = replica;
        this.membership = new EngineMembership(node, clock);
        this.outbox = outbox;
        this.peers = peers;
        this.leaderSeenMillis = clock.millis();
    }

    /// Call once per heartbeat interval.
    void tick() {
        if (node.leader() != null) {
            leaderSeenMillis = clock.millis();
        }
        Duration delay = replica.applyDelay();
        if (delay.compareTo(settings.election().dividedBy(2)) > 0) {
            others().stream()
                    .filter(member -> Feature.APPLY_DELAY_REPORTS.isIn(outbox.versionOf(member)))
                    .forEach(member -> outbox.send(
                            member,
                            Outbox.newFrame(9)
                                    .put(FrameKind.APPLY_DELAY)
                                    .putLong(delay.toMillis())
                                    .flip()));
        }
    }

    /// For any thread. On the engine's, a report could wait behind the decision that it should prevent.
    ///
    /// @param delay zero if the sender's release does not report it
    void delayReported(long from, Duration delay) {
        peers.reported(from, delay.isZero() ? settings.diskWaitMax() : delay);
    }

    /// @param waited how long the sender has waited for its disk; zero if its release does not report that
    void heartbeatReceived(long from, int term, Duration waited) {
        RaftEndpoint sender = new MemberEndpoint(from);
        if (term == node.term() && !(sender.equals(node.leader()) && shouldReplace(from, waited))) {
            node.heartbeatReceived(sender, clock.millis());
        }
    }

    /// Whether this member should not request pre-votes yet. It does if the others elect nobody.
    boolean defersElection() {
        Duration delay = ownDelay(wait.lastFsync());
        return delay.isPositive()
                && clock.millis() - leaderSeenMillis < DEFERRED_ELECTIONS * clock.engineMillis(settings.election())
                && isQuorum(countOthers(member -> peers.isFaster(member, delay, PeerDelays.MEMORY)));
    }

    /// @param suited whether a member may become the leader
    void handOverIfSlow(LongPredicate suited) {
        if (!node.isLeader() || node.isHandingOver() || clock.millis() < nextAttemptMillis) {
            return;
        }
        Duration delay = ownDelay(wait.usualFsync());
        LongPredicate faster = member -> suited.test(member) && isResponsive(member, delay);
        if (delay.isPositive() && isQuorum(countOthers(faster))) {
            LOG.warn("the disk delays this leader by {} ms, and a quorum of other members is faster", delay.toMillis());
            nextAttemptMillis = clock.millis() + RETRY_ELECTIONS * clock.engineMillis(settings.election());
            Handover.start(node, outbox, faster, new CompletableFuture<>());
        }
    }

    /// Narrows the candidates of any hand-over to those that report no delay, if there are any.
    LongPredicate preferHealthy(LongPredicate suited) {
        LongPredicate healthy = member -> suited.test(member) && isResponsive(member, Duration.ZERO);
        return countOthers(healthy) > 0 ? healthy : suited;
    }

    private boolean shouldReplace(long leader, Duration waited) {
        long faster = countOthers(member -> member != leader && peers.isFaster(member, waited, settings.election()));
        if (waited.isZero() || !isQuorum(faster + (node.isVoter() ? 1 : 0))) {
            return false;
        }
        // Only a new fsync shows whether this disk shares the leader's stall. A slow disk is probed less often.
        Duration age = wait.sinceFsync();
        if (age.compareTo(settings.heartbeat()) > 0
                && age.compareTo(wait.lastFsync().multipliedBy(PeerDelays.MARGIN)) > 0) {
            store.probe();
        }
        return wait.lastFsync().multipliedBy(PeerDelays.MARGIN).compareTo(waited) <= 0;
    }

    // Zero unless the WAL or the v3 store is slow.
    private Duration ownDelay(Duration fsync) {
        Duration apply = replica.applyDelay();
        if (apply.compareTo(settings.election().multipliedBy(SLOW_APPLY_ELECTIONS)) > 0) {
            return apply;
        }
        return fsync.compareTo(settings.heartbeat().multipliedBy(SLOW_FSYNC_HEARTBEATS)) > 0 ? fsync : Duration.ZERO;
    }

    // A member whose WAL has stalled for long reports nothing any more.
    private boolean isResponsive(long member, Duration delay) {
        return peers.isFaster(member, delay, PeerDelays.MEMORY) && !membership.isSilent(member, settings.election());
    }

    private long countOthers(LongPredicate test) {
        return others().stream()
                .filter(member -> outbox.isConnected(member) && test.test(member))
                .count();
    }

    private boolean isQuorum(long voters) {
        return voters > (others().size() + (node.isVoter() ? 1 : 0)) / 2;
    }

    private List<Long> others() {
        return AbsentVoter.without(node.otherVoters()).stream()
                .map(MemberEndpoint::idOf)
                .toList();
    }
}
