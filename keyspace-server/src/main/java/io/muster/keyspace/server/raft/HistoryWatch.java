package io.muster.keyspace.server.raft;

import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.server.log.History;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.loop.Scheduler;
import io.muster.keyspace.server.raft.engine.MemberRole;
import io.muster.keyspace.server.raft.engine.MicroRaftEngine;
import io.muster.keyspace.store.Store;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares this member's history with those of the other members. It joins theirs if it may, and stops if they
/// leave its own without a quorum. Safety does not depend on that stop: [HistoryGate] already keeps histories apart.
///
/// For the engine's thread.
final class HistoryWatch {
    static final String REMEDY = "Its data is kept. To keep the other members' data, remove this"
            + " member (etcdctl member remove) and add it again with an empty data directory. To keep this member's"
            + " data, stop the others, start it once with --force-new-cluster, and add them again, emptied. To restore a"
            + " snapshot, stop all members first and restore each from the same file";

    private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);
    // A member that returns with other data may be connected a moment before its new claim arrives. The delay
    // also lets this member's claim reach the others, which report it once it has stopped.
    private static final long CONFIRMATION_NANOS = 1_000_000_000L;

    private record Peer(HistoryClaim claim, boolean witnessed) {}

    private final OwnHistory own;
    private final MicroRaftEngine engine;
    private final MemberLinks links;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private final Scheduler scheduler;
    private final Map<Long, Peer> peers = new TreeMap<>();
    private volatile Set<Long> foreign = Set.of();
    private boolean outnumbered;
    private long outnumberedSince;
    private volatile boolean recording;

    HistoryWatch(
            OwnHistory own,
            MicroRaftEngine engine,
            MemberLinks links,
            Store store,
            ReplicatedKeyspace keyspace,
            Scheduler scheduler) {
        this.own = own;
        this.engine = engine;
        this.links = links;
        this.store = store;
        this.keyspace = keyspace;
        this.scheduler = scheduler;
    }

    /// Handles a claim, before the messages that were sent under it.
    ///
    /// @param witnessed whether the same connection began before the member knew the ID of its history
    void claimed(HistoryClaim claim, boolean witnessed) {
        peers.put(claim.member(), new Peer(claim, witnessed));
        if (own.claim().ready()) {
            compare();
        }
    }

    /// Handles a member whose build makes no claims, before its messages.
    void unclaimed(long member) {
        peers.remove(member);
        own.inheritUnlessIdentified();
    }

    /// The members whose last claim was of another history, connected or not. May be called from any thread.
    Set<Long> strangers() {
        return foreign;
    }

    /// Call often, once the engine has started.
    void tick() {
        peers.keySet().removeAll(store.members().removed());
        compare();
        stopIfOutnumbered();
        record();
        settle();
    }

    private void compare() {
        own.refresh();
        for (Peer peer : peers.values()) {
            if (own.hasBegun(peer.claim().history()) || (own.claim().mayJoin(peer.claim()) && !hasSource())) {
                own.join(peer.claim(), peer.witnessed());
            }
        }
        Set<Long> conflicting = claims().stream()
                .filter(own.claim()::conflictsWith)
                .map(HistoryClaim::member)
                .collect(Collectors.toUnmodifiableSet());
        for (HistoryClaim other : claims()) {
            if (conflicting.contains(other.member()) && !foreign.contains(other.member())) {
                LOG.error(
                        "member {} has {}, but this member has {}; they do not replicate to each other. Remove the"
                                + " member with the unwanted data and add it again with an empty data directory",
                        Long.toHexString(other.member()),
                        other.history().describe(),
                        own.claim().history().describe());
            }
        }
        foreign = conflicting;
        links.exclude(conflicting);
    }

    // An unused member changes its mind only when the history that it expects is out of reach. It takes a connected
    // member's history only, so that it does not alternate between two that are both out of reach.
    private boolean hasSource() {
        History expected = own.claim().history();
        List<HistoryClaim> holders =
                claims().stream().filter(other -> other.holds() && isUp(other)).toList();
        return expected.hasId()
                && (holders.isEmpty()
                        || holders.stream().anyMatch(other -> other.history().id() == expected.id()));
    }

    private void stopIfOutnumbered() {
        Set<Long> voters = engine.group().voters();
        List<HistoryClaim> others = claims().stream()
                .filter(other -> foreign.contains(other.member()) && voters.contains(other.member()) && isUp(other))
                .toList();
        // In a tie, neither side has a quorum. Only a member that has never run gives way.
        boolean givesWay = own.claim().unused() && others.stream().anyMatch(other -> !other.unused());
        boolean before = outnumbered;
        outnumbered = !own.claim().isBlank() && 2 * others.size() + (givesWay ? 1 : 0) > voters.size();
        if (!before) {
            outnumberedSince = scheduler.nanoTime();
        }
        boolean confirmed = scheduler.nanoTime() - outnumberedSince >= CONFIRMATION_NANOS;
        if (outnumbered && confirmed) {
            String theirs = others.stream()
                    .map(other -> "member " + Long.toHexString(other.member()) + " has "
                            + other.history().describe())
                    .collect(Collectors.joining(", "));
            engine.halt(new UnusableDataDir("this member belongs to another history than its cluster: it has "
                    + own.claim().history().describe() + ", but " + theirs + ". " + REMEDY));
        }
    }

    // Keeps the ID in the replicated state, which is also how an inherited history gets one.
    private void record() {
        ClusterRecord cluster = store.cluster();
        History history = own.claim().history();
        boolean due = history.hasId() ? cluster.historyId() != history.id() : history.isInherited();
        if (due
                && !recording
                && cluster.version() > ClusterRecord.FIRST_VERSION
                && engine.status().role() == MemberRole.LEADER) {
            recording = true;
            long id = history.hasId() ? history.id() : History.unreserved(scheduler.random());
            var _ = keyspace.propose(new Command.SetHistory(id, history.hasId()))
                    .whenComplete((_, _) -> recording = false);
        }
    }

    private void settle() {
        HistoryClaim self = own.claim();
        if (self.holds() && !self.history().settled() && store.cluster().version() > ClusterRecord.FIRST_VERSION) {
            Set<Long> missing = new HashSet<>(engine.group().members());
            missing.addAll(store.members().present().keySet());
            missing.remove(self.member());
            claims().stream()
                    .filter(other -> other.history().id() == self.history().id())
                    .forEach(other -> missing.remove(other.member()));
            if (missing.isEmpty()) {
                own.settle();
            }
        }
    }

    private List<HistoryClaim> claims() {
        return peers.values().stream().map(Peer::claim).toList();
    }

    private boolean isUp(HistoryClaim other) {
        return links.isUp(other.member());
    }
}
