package io.muster.member.repair;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.common.cluster.Feature;
import io.muster.common.os.Reason;
import io.muster.consensus.FrameKind;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.peer.PeerLinks;
import io.muster.member.peer.PeerNetwork;
import io.muster.member.peer.PeerPort;
import io.muster.member.peer.PeerSearch;
import io.muster.member.peer.PeerSettings;
import io.muster.member.peer.Residence;
import io.muster.storage.DataReplacement;
import io.muster.storage.DataSettings;
import io.muster.storage.Disk;
import io.muster.storage.History;
import io.muster.storage.IntactLog;
import io.muster.storage.LogPosition;
import io.muster.storage.MemberFiles;
import io.muster.storage.MemberIdentity;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A stopped member that waits for the grant of its repair. It holds its data directory and its peer links, and takes
/// no part in Raft. After [#done] and [#close], start the member again.
///
/// Members without a leader can grant nothing, and may need this one for a quorum. It then starts on its old files if
/// they are usable. Otherwise, if its WAL is intact, it makes sure that a sound voter has all of its log, and sets its
/// files aside without a grant. It can then vote for that member.
public final class RepairWait implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RepairWait.class);

    private static final long REMINDER_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Duration SEARCH_TICK = Duration.ofMillis(100);

    private final Setup setup;
    private final RepairNeed need;
    private final MemberIdentity identity;
    private final RepairFrame request;
    private final long begunNanos;
    private final EventLoop loop;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Set<Long> peers = new LinkedHashSet<>();
    private final @Nullable IntactLog log;
    private final LeaderlessPeers leaderless;
    private final PeerLinks links;

    private long reminders;
    private volatile boolean removed;

    /// What the wait needs of its member.
    ///
    /// @param files open; the wait closes them
    /// @param supportedVersion the highest cluster version that the member supports
    public record Setup(
            MemberFiles files,
            Disk disk,
            DataSettings data,
            PeerPort port,
            PeerNetwork network,
            Residence residence,
            int supportedVersion,
            Duration election,
            Scheduler scheduler) {}

    /// Begins to ask the other members.
    ///
    /// @throws UnusableDataDir when no other member can grant the repair
    public RepairWait(Setup setup, RepairNeed need) {
        this.setup = setup;
        this.need = need;
        this.identity = setup.files.addresses().applyTo(setup.files.identity());
        Optional<History> history = setup.files.history();
        requirePeers(need.finding(), identity, history, setup.data);
        this.request = new RepairFrame(false, history.orElseThrow().id(), setup.scheduler.random() | 1);
        this.log = Feature.REPAIR_VOTES.isIn(identity.clusterVersion()) && !need.shortLog() ? readLog(setup) : null;
        this.leaderless = new LeaderlessPeers(setup.election, setup.scheduler);
        this.begunNanos = setup.scheduler.nanoTime();
        this.loop = setup.scheduler.newLoop("repair", done::completeExceptionally);
        identity.members().stream()
                .map(MemberInfo::id)
                .filter(id -> id != identity.memberId())
                .forEach(peers::add);
        PeerPort port = new PeerPort(
                setup.port.listen(), setup.port.calling(), null, setup.port.clientTimeout(), setup.port.mode());
        WaitingView view = new WaitingView(identity, setup.supportedVersion, need.finding(), this::removed);
        this.links = setup.network.connect(
                new PeerSettings(
                        identity.clusterId(), identity.memberId(), port, view, setup.election, setup.residence),
                this::received,
                new CompositeMeterRegistry());
        LOG.error("{}; asking the other members to grant its repair", need.finding());
        loop.repeat(this::ask, RepairContext.requestPause(setup.election));
        loop.repeat(() -> links.search().tick(setup.scheduler.nanoTime()), SEARCH_TICK);
        loop.start();
    }

    private static @Nullable IntactLog readLog(Setup setup) {
        try {
            return IntactLog.read(setup.files, setup.disk).orElse(null);
        } catch (IOException e) {
            LOG.warn("cannot read the WAL, so this member will not vote during its repair: {}", Reason.of(e));
            return null;
        }
    }

    /// Checks that a member has peers that could grant its repair.
    ///
    /// @throws UnusableDataDir with the finding and the remedy
    public static void requirePeers(
            String finding, MemberIdentity identity, Optional<History> history, DataSettings data) {
        if (identity.members().size() == 1) {
            throw new UnusableDataDir(finding + "; " + RepairAdvice.withoutPeers(data));
        }
        if (history.filter(History::hasId).isEmpty() || !Feature.REPAIR.isIn(identity.clusterVersion())) {
            throw new UnusableDataDir(finding + "; " + RepairAdvice.withoutGrant(data));
        }
    }

    /// Completes when the member may start: to fetch a fresh copy, or on its old files if they are usable and no grant
    /// has come. Fails with [UnusableDataDir] when it never may.
    public CompletableFuture<Void> done() {
        return done;
    }

    /// The search for members that have moved, which needs hints if this one has moved too.
    public PeerSearch search() {
        return links.search();
    }

    /// Whether [#done] has failed because the member was removed from its cluster.
    public boolean wasRemoved() {
        return removed;
    }

    /// Waits for [#done].
    ///
    /// @throws UnusableDataDir when it fails, or does not complete within the limit
    public void await(Duration limit) throws InterruptedException {
        try {
            done.get(limit.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof UnusableDataDir refusal ? refusal : new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            throw new UnusableDataDir(
                    need.finding() + ", and no quorum has granted its repair within " + limit.toSeconds()
                            + " s; start the other members first, or " + RepairAdvice.withoutPeers(setup.data),
                    e);
        }
    }

    @Override
    public void close() {
        loop.stop();
        links.close();
        setup.files.close();
    }

    private void ask() {
        if (done.isDone()) {
            return;
        }
        long waited = setup.scheduler.nanoTime() - begunNanos;
        if (need.usable() && waited > RepairContext.patience(setup.election).toNanos()) {
            continueDamaged();
            return;
        }
        if (waited / REMINDER_NANOS > reminders) {
            reminders = waited / REMINDER_NANOS;
            LOG.error("{}; {}", need.finding(), RepairAdvice.WHILE_RUNNING);
        }
        for (long peer : peers) {
            if (Feature.REPAIR.isIn(links.versionOf(peer))) {
                var _ = links.send(peer, request.encode());
            }
            if (Feature.REPAIR_VOTES.isIn(links.versionOf(peer)) && (log != null || need.usable())) {
                LogPosition end = log == null ? LogPosition.NONE : log.end();
                var _ = links.send(peer, new LogOffer(false, request.history(), end, end, List.of()).encode());
            }
        }
    }

    private void continueDamaged() {
        LOG.warn("no quorum has granted the repair; this member continues with its damaged files");
        done.complete(null);
    }

    // The leader may be a member that was added while this one was away.
    private void received(long from, ByteBuffer frame) {
        byte kind = frame.get();
        boolean granted = kind == FrameKind.REPAIR && RepairFrame.decode(frame).equals(request.withConsent());
        LogOffer offer = kind == FrameKind.LOG_OFFER ? LogOffer.decode(frame) : null;
        loop.execute(() -> {
            peers.add(from);
            if (done.isDone()) {
                return;
            }
            if (granted) {
                replaceData("member " + Long.toHexString(from) + " has granted the repair");
            } else if (offer != null && offer.response() && offer.history() == request.history()) {
                completeQuorum(from, offer);
            }
        });
    }

    private void completeQuorum(long peer, LogOffer response) {
        if (!leaderless.staysLeaderless(peer)) {
            return;
        }
        if (need.usable()) {
            continueDamaged();
        } else if (log != null && response.end().reaches(log.end())) {
            replaceData("member " + Long.toHexString(peer) + " has no quorum, and has all of this member's log");
        } else if (log != null) {
            try {
                leaderless.nextOffer(peer, response, log).ifPresent(next -> links.send(peer, next.encode()));
            } catch (IOException e) {
                LOG.warn("cannot send the log to member {}: {}", Long.toHexString(peer), Reason.of(e));
            }
        }
    }

    private void replaceData(String reason) {
        try {
            DataReplacement.begin(setup.files, setup.disk, need.finding(), log);
            LOG.warn("{}; fetching a fresh copy of the data", reason);
            done.complete(null);
        } catch (IOException e) {
            done.completeExceptionally(new UnusableDataDir("cannot begin the repair: " + Reason.of(e), e));
        }
    }

    private void removed() {
        removed = true;
        done.completeExceptionally(new UnusableDataDir("the member has been permanently removed from the cluster, and "
                + need.finding() + "; to rejoin, start it with --join and an empty data directory"));
    }
}
