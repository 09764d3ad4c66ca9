package io.muster.keyspace.server.raft;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.server.bootstrap.Membership;
import io.muster.keyspace.server.log.Disk;
import io.muster.keyspace.server.log.MemberFiles;
import io.muster.keyspace.server.log.MemberIdentity;
import io.muster.keyspace.server.log.MeteredDisk;
import io.muster.keyspace.server.log.SnapshotContent;
import io.muster.keyspace.server.log.Storage;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.loop.Scheduler;
import io.muster.keyspace.server.peer.ListenFailure;
import io.muster.keyspace.server.peer.MemberFigures;
import io.muster.keyspace.server.peer.PeerFigures;
import io.muster.keyspace.server.peer.PeerSettings;
import io.muster.keyspace.server.process.Reason;
import io.muster.keyspace.server.raft.engine.AppendMeter;
import io.muster.keyspace.server.raft.engine.AppendStats;
import io.muster.keyspace.server.raft.engine.EngineSettings;
import io.muster.keyspace.server.raft.engine.ForcedGroup;
import io.muster.keyspace.server.raft.engine.Group;
import io.muster.keyspace.server.raft.engine.MemberRole;
import io.muster.keyspace.server.raft.engine.MicroRaftEngine;
import io.muster.keyspace.server.raft.engine.RaftProgress;
import io.muster.keyspace.server.raft.engine.RaftStatus;
import io.muster.keyspace.store.Counts;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.Survey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running member of a cluster: the Raft engine, its keyspace, the data directory and the links to the
/// other members. Every method may be called from any thread.
public final class Member implements MemberView, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Member.class);
    private static final Duration TICK = Duration.ofMillis(50);

    private final Membership membership;
    private final RaftSettings settings;
    private final Storage storage;
    private final Store store;
    private final MemberLinks links = new MemberLinks();
    private final Scheduler scheduler;
    private final AppendMeter appends;
    private final ReplicatedKeyspace keyspace;
    private final MicroRaftEngine engine;
    private final DiskSpaceWatch space;
    private final MemoryWatch memory;
    private final CorruptionCheck corruption;
    private final MemberPublisher publisher;
    private final ClockSetter clockSetter;
    private final ExpiryTimer expiry;
    private final KnownMembers known;
    private final Reconfiguration reconfiguration;
    private final PendingRemovals removals;
    private final PeerFigures figures;
    private ClusterMembers followed = ClusterMembers.NONE;
    private long followedSince;
    private List<MemberInfo> remembered = List.of();

    private Member(MemberSettings settings, Storage storage, Machine machine, MeterRegistry meters) {
        this.scheduler = machine.scheduler();
        this.appends = new AppendMeter(scheduler::nanoTime);
        this.membership = settings.membership();
        this.settings = settings.raft();
        this.storage = storage;
        this.store = new Store(this.settings.watchHistory());
        long self = id();
        Duration election = this.settings.election();
        // As in etcd: five seconds for the disk and the network, plus two election timeouts.
        long patience = Duration.ofSeconds(5).plus(election).plus(election).toNanos();
        LogClock clock = new LogClock(settings.clock(), scheduler::nanoTime);
        this.keyspace = new ReplicatedKeyspace(self, store, clock, links, patience, election.toNanos(), scheduler);
        EngineSettings engineSettings =
                new EngineSettings(this.settings.heartbeat(), election, this.settings.snapshotCount(), machine.sizes());
        this.engine = new MicroRaftEngine(engineSettings, storage, links, appends, keyspace, scheduler, machine.halt());
        this.space = new DiskSpaceWatch(
                self,
                storage,
                settings.data().minFreeBytes(),
                () -> engine.group().members(),
                links,
                scheduler,
                this::afterLookAtSpace);
        this.corruption = new CorruptionCheck(
                self, () -> engine.group().members(), links, reason -> engine.halt(storage.condemn(reason)));
        this.memory = new MemoryWatch(
                self,
                machine.heap(),
                store::index,
                () -> engine.group().members(),
                links,
                scheduler,
                engine::relieveMemory);
        keyspace.servedBy(engine, space, memory, corruption);
        if (settings.written() != null) {
            keyspace.knows(settings.written().takeFor(storage));
        }
        new RaftMeters(self, engine, keyspace).bindTo(meters);
        new DiskMeters(this::disk).bindTo(meters);
        memory.bindTo(meters);
        this.publisher = new MemberPublisher(clusterId(), membership.self(), store, keyspace, engine);
        this.clockSetter = new ClockSetter(self, engine, links, keyspace, clock);
        this.expiry = new ExpiryTimer(store, keyspace, clock, this::leads);
        this.known = new KnownMembers(
                storage.identity(),
                store,
                engine::group,
                keyspace,
                () -> engine.status().leaderId(),
                this::change,
                this::ownFigures);
        this.figures = new PeerFigures(settings.peerPort().calling());
        this.removals = new PendingRemovals(engine::group, patience, scheduler);
        this.reconfiguration = new Reconfiguration(
                self, engine, store::members, known::members, links::isConnected, known::thisMemberIsGone);
        links.open(
                machine.network(),
                new PeerSettings(clusterId(), self, settings.peerPort(), known, election),
                new MemberFrames(engine, keyspace, corruption, space, memory)::receive,
                meters);
        CompletableFuture<Void> started = engine.start();
        while (!scheduler.await(started, election)) {
            LOG.info("applying the log, up to entry {} so far", engine.status().index());
        }
        started.join();
        engine.repeat(this::tick, TICK);
        space.start();
        memory.start();
    }

    /// Starts a member, new or from its data directory, without waiting for a leader. What it knew to be
    /// committed can then be read. A disk fault at run time ends the process.
    ///
    /// @param meters the registry for the meters of log, peers and group, under etcd's names
    /// @throws UnusableDataDir when the data directory belongs to another member, is in use, or is damaged
    /// @throws ListenFailure when the member cannot listen on a peer address
    public static Member start(MemberSettings settings, MeterRegistry meters) {
        return start(settings, Machine.REAL, meters);
    }

    /// Starts a member on another machine than this one.
    public static Member start(MemberSettings settings, Machine machine, MeterRegistry meters) {
        if (settings.forceNewCluster()) {
            try (Storage storage = open(settings, machine, machine.disk())) {
                ForcedGroup.write(storage, settings.clock().instant());
            } catch (IOException e) {
                throw new UnusableDataDir(
                        "cannot start a new cluster in " + settings.data().dataDir() + ": " + Reason.of(e), e);
            }
        }
        Storage storage = open(settings, machine, new MeteredDisk(machine.disk(), meters));
        try {
            return new Member(settings, storage, machine, meters);
        } catch (RuntimeException e) {
            closeAfter(e, storage);
            throw e;
        }
    }

    private static Storage open(MemberSettings settings, Machine machine, Disk disk) {
        Membership membership = settings.membership();
        MemberIdentity wanted = new MemberIdentity(
                membership.clusterId(), membership.self().id(), membership.members(), membership.founders());
        MemberFiles files =
                machine.files().open(settings.data().dataDir(), settings.data().walDir(), wanted);
        try {
            return Storage.open(files, disk, machine.segments(), settings.data().retention());
        } catch (RuntimeException e) {
            closeAfter(e, files);
            throw e;
        }
    }

    private static void closeAfter(RuntimeException fault, AutoCloseable opened) {
        try {
            opened.close();
        } catch (Exception e) {
            fault.addSuppressed(e);
        }
    }

    @Override
    public long id() {
        return membership.self().id();
    }

    @Override
    public String name() {
        return membership.self().name();
    }

    @Override
    public long clusterId() {
        return membership.clusterId();
    }

    @Override
    public Keyspace keyspace() {
        return keyspace;
    }

    @Override
    public RaftStatus status() {
        return engine.status();
    }

    @Override
    public RaftProgress progress() {
        return engine.progress();
    }

    @Override
    public List<MemberInfo> members() {
        return known.members();
    }

    @Override
    public CompletableFuture<CommandOutcome> change(MemberChange change) {
        CompletableFuture<CommandOutcome> decision =
                keyspace.propose(new Command.ChangeMembers(change, known.born(), settings.strictReconfigCheck()));
        if (change instanceof MemberChange.Remove remove && remove.id() == id()) {
            return removals.ofSelf(decision, known.gone());
        }
        return decision.thenCompose(outcome -> change instanceof MemberChange.Remove remove
                        && outcome instanceof MembershipOutcome decided
                        && decided.verdict() == MemberVerdict.DONE
                ? removals.await(remove.id(), outcome)
                : CompletableFuture.completedFuture(outcome));
    }

    @Override
    public CompletableFuture<CommandOutcome> change(AccessChange change) {
        return keyspace.propose(new Command.ChangeAccess(change));
    }

    @Override
    public Access access() {
        return store.access();
    }

    @Override
    public CompletableFuture<SnapshotContent> state() {
        return keyspace.askForState();
    }

    @Override
    public Counts counts() {
        return store.counts();
    }

    @Override
    public DiskReport disk() {
        Failure refusal = space.refusal();
        return new DiskReport(
                engine.slowDisk(), storage.freeSpace().bytes(), refusal == null ? memory.refusal() : refusal);
    }

    @Override
    public Duration engineStall() {
        return engine.watchdog().stall();
    }

    @Override
    public Outcome look(Key key) {
        return store.look(key);
    }

    @Override
    public Survey survey() {
        return keyspace.survey();
    }

    @Override
    public CompletableFuture<Optional<MemberFigures>> figures(MemberInfo member) {
        return member.id() == id() ? CompletableFuture.completedFuture(Optional.of(ownFigures())) : figures.ask(member);
    }

    @Override
    public boolean isConnected(long other) {
        return links.isConnected(other);
    }

    @Override
    public AppendStats appends() {
        return appends.stats();
    }

    /// The ids of the voters, as far as this member knows.
    public Set<Long> voters() {
        return engine.group().voters();
    }

    MicroRaftEngine engine() {
        return engine;
    }

    /// Completes when the group has dropped this member, which should then stop.
    public CompletableFuture<Void> gone() {
        return known.gone();
    }

    /// Runs a short task repeatedly, on the engine's thread.
    public void repeat(Runnable task, Duration pause) {
        engine.repeat(task, pause);
    }

    /// Whether a member has been silent for this long while this one leads; for tasks of [#repeat].
    public boolean isSilent(long member, Duration time) {
        return engine.isSilent(member, time);
    }

    /// Hands over leadership if this member has it, and stops within a few seconds. Waiting requests fail.
    @Override
    public void close() {
        if (leads()) {
            handOver();
        }
        space.close();
        memory.close();
        engine.close();
        keyspace.close();
        removals.close();
        figures.close();
        links.close();
        storage.close();
    }

    private MemberFigures ownFigures() {
        return disk().figures(status().index());
    }

    private boolean leads() {
        return engine.status().role() == MemberRole.LEADER;
    }

    private void handOver() {
        Duration limit = settings.election().plus(settings.election());
        if (!scheduler.await(engine.handOver(member -> !space.isShort(member)), limit)) {
            LOG.info("leadership was not handed over in time");
        }
    }

    // Members that are short of space report it at each look. Any other member may take the lead.
    private void afterLookAtSpace() {
        engine.retrySnapshot();
        if (space.isShort() && leads()) {
            var _ = engine.handOver(member -> !space.isShort(member));
        }
    }

    private void tick() {
        keyspace.tick();
        publisher.tick();
        clockSetter.tick();
        expiry.tick();
        reconfiguration.tick();
        removals.tick();
        followMembers();
    }

    private void followMembers() {
        ClusterMembers members = store.members();
        Group group = engine.group();
        if (!members.equals(followed) || group.sinceIndex() != followedSince) {
            followed = members;
            followedSince = group.sinceIndex();
            links.follow(group.members());
            rememberMembers();
        }
    }

    private void rememberMembers() {
        List<MemberInfo> members = known.members();
        if (members.stream().anyMatch(member -> member.id() == id()) && !members.equals(remembered)) {
            remembered = members;
            engine.watchdog().excuse(() -> storage.remember(members));
        }
    }
}
