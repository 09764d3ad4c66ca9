package io.muster.member.history;

import io.muster.common.cluster.Feature;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.MemberLinks;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.storage.History;
import io.muster.storage.UnusableDataDir;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares this member's history with those of the other members. It joins theirs if it may, and stops if they
/// leave its own without a quorum. Safety does not depend on that stop: [HistoryGate] already keeps histories apart.
///
/// For the engine's thread.
public final class HistoryWatch {
    static final String REMEDY = "Its data is kept. To keep the other members' data, start this"
            + " member with --join and an empty data directory. To keep this member's"
            + " data, stop the others, run etcdctl recover on it, and start them empty with --join. To restore a"
            + " snapshot, stop all members first and restore each from the same file";

    private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);
    // A member that returns with other data may be connected a moment before its new claim arrives. The delay
    // also lets this member's claim reach the others, which report it once it has stopped.
    private static final long CONFIRMATION_NANOS = 1_000_000_000L;

    private record Peer(HistoryClaim claim, boolean witnessed) {}

    private final OwnHistory own;
    private final RaftEngine engine;
    private final MemberLinks links;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private final Scheduler scheduler;
    private final Map<Long, Peer> peers = new TreeMap<>();
    private volatile Set<Long> foreign = Set.of();
    private final Condition outnumbered = new Condition();
    private final Condition quorumLost = new Condition();
    private boolean reportedLostQuorum;
    private volatile boolean recording;

    public HistoryWatch(
            OwnHistory own,
            RaftEngine engine,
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

    /// The members whose last claim was of another history, connected or not, and those in whose place a process
    /// with other IDs has responded. May be called from any thread.
    public Set<Long> strangers() {
        Set<Long> strangers = new HashSet<>(foreign);
        // A follower may not have applied the replacement of a member yet.
        if (engine.status().role() == MemberRole.LEADER) {
            engine.group().members().stream()
                    .filter(id ->
                            links.isDisplaced(id) && !store.members().removed().contains(id))
                    .forEach(strangers::add);
        }
        return strangers;
    }

    /// Whether the state of any other member lists this one as started.
    public boolean isListedAsStarted(long member) {
        return claims().stream().anyMatch(claim -> claim.started().contains(member));
    }

    /// Call often, once the engine has started.
    public void tick() {
        peers.keySet().removeAll(store.members().removed());
        compare();
        stopIfOutnumbered();
        reportLostQuorum();
        record();
        settle();
    }

    private void compare() {
        own.refresh();
        for (Peer peer : peers.values()) {
            if (own.hasBegun(peer.claim().history()) || (own.mayJoin(peer.claim()) && prefers(peer.claim()))) {
                own.join(peer.claim(), peer.witnessed());
            }
        }
        Set<Long> conflicting = new HashSet<>();
        for (Peer peer : peers.values()) {
            HistoryClaim other = peer.claim();
            if (own.conflictsWith(other) && conflicting.add(other.member()) && !foreign.contains(other.member())) {
                LOG.error(
                        "member {} has {}, but this member has {}; they do not replicate to each other. Start the"
                                + " member with the unwanted data again, with --join and an empty data directory",
                        Long.toHexString(other.member()),
                        other.history().describe(),
                        own.claim().history().describe());
            }
        }
        foreign = conflicting.isEmpty() ? Set.of() : Set.copyOf(conflicting);
        links.exclude(foreign);
    }

    private boolean prefers(HistoryClaim other) {
        HistoryClaim self = own.claim();
        if (self.history().hasId()) {
            // So it does not alternate between two histories, and follows the one that can have a quorum.
            return holders(other.history()).size() > holders(self.history()).size();
        }
        // Its leader may be about to commit the first batch of another history. If it cannot, it steps down.
        long leader = engine.status().leaderId();
        boolean begins = !self.unused() && !self.history().isInherited() && leader != 0;
        return !begins || leader == other.member() || !other.history().hasId();
    }

    private List<HistoryClaim> holders(History history) {
        return claims().stream()
                .filter(other -> other.holds() && other.history().id() == history.id() && isUp(other))
                .toList();
    }

    private void stopIfOutnumbered() {
        if (foreign.isEmpty()) {
            var _ = outnumbered.lasts(false);
            return;
        }
        HistoryClaim self = own.claim();
        Set<Long> voters = engine.group().voters();
        List<HistoryClaim> others = claims().stream()
                .filter(other -> foreign.contains(other.member()) && isUp(other))
                .toList();
        List<HistoryClaim> voting =
                others.stream().filter(other -> voters.contains(other.member())).toList();
        // In a tie, neither side has a quorum. Only a member that has never run gives way.
        boolean givesWay = self.unused() && voting.stream().anyMatch(other -> !other.unused());
        // A restored member has the initial IDs as voters, but the running cluster may have replaced those members.
        boolean runsWithout = self.unused() && others.stream().anyMatch(this::hasQuorumWithoutThisMember);
        if (outnumbered.lasts(
                !self.isBlank() && (runsWithout || 2 * voting.size() + (givesWay ? 1 : 0) > voters.size()))) {
            String theirs = others.stream()
                    .map(other -> "member " + Long.toHexString(other.member()) + " has "
                            + other.history().describe())
                    .collect(Collectors.joining(", "));
            engine.halt(new UnusableDataDir("this member belongs to another history than its cluster: it has "
                    + self.history().describe() + ", but " + theirs + ". " + REMEDY));
        }
    }

    private boolean hasQuorumWithoutThisMember(HistoryClaim other) {
        long connected = holders(other.history()).stream()
                .filter(holder -> other.started().contains(holder.member()))
                .count();
        return 2 * connected > other.started().size();
    }

    // Members without the log do not vote, so a history in which most voters lack it cannot elect a leader.
    private void reportLostQuorum() {
        HistoryClaim self = own.claim();
        boolean lost = self.history().hasId() && engine.status().leaderId() == 0 && mostVotersLackLog(self);
        boolean confirmed = quorumLost.lasts(lost);
        if (confirmed && !reportedLostQuorum) {
            LOG.error(
                    "{} cannot regain a quorum: most voters were emptied or restored again while another member kept it."
                            + " To keep that member's data, stop all, run etcdctl recover on it, and"
                            + " start the others empty with --join. To restore a snapshot, stop all members first and restore each"
                            + " from the same file",
                    self.history().describe());
        }
        reportedLostQuorum = confirmed;
    }

    private boolean mostVotersLackLog(HistoryClaim self) {
        Set<Long> voters = engine.group().voters();
        long lacking = Stream.concat(Stream.of(self), claims().stream().filter(this::isUp))
                .filter(claim ->
                        claim.unused() && claim.history().id() == self.history().id())
                .filter(claim -> voters.contains(claim.member()))
                .count();
        return 2 * lacking > voters.size();
    }

    // Keeps the ID in the replicated state, which is also how an inherited history gets one.
    private void record() {
        ClusterRecord cluster = store.cluster();
        History history = own.claim().history();
        boolean due = history.hasId() ? cluster.historyId() != history.id() : history.isInherited();
        if (due
                && !recording
                && Feature.HISTORY_ID.isIn(cluster.version())
                && engine.status().role() == MemberRole.LEADER) {
            recording = true;
            long id = history.hasId() ? history.id() : History.unreserved(scheduler.random());
            var _ = keyspace.propose(new Command.SetHistory(id, history.hasId()))
                    .whenComplete((_, _) -> recording = false);
        }
    }

    private void settle() {
        HistoryClaim self = own.claim();
        if (self.holds()
                && !self.history().settled()
                && Feature.HISTORY_ID.isIn(store.cluster().version())) {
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

    private final class Condition {
        private boolean held;
        private long since;

        /// Whether it has held at every call for the confirmation time.
        boolean lasts(boolean holds) {
            if (!held) {
                since = scheduler.nanoTime();
            }
            held = holds;
            return holds && scheduler.nanoTime() - since >= CONFIRMATION_NANOS;
        }
    }
}
