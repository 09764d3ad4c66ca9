package io.muster.consensus;

import io.microraft.QueryPolicy;
import io.microraft.RaftNode;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.storage.Halt;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import io.muster.storage.Storage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The implementation of [RaftEngine] with MicroRaft. The classes around it document how to use
/// MicroRaft safely: [EngineClock], [EngineStore], [EngineStateMachine], [MessageFilter],
/// [UndecidedElection], [GrantedVote],
/// [EngineMembership], [Reconfiguration], [AbsentVoter], [EmptyLog], [FirstElection], [ForgottenEntries],
/// [StateTransfer].
public final class MicroRaftEngine implements RaftEngine {
    private static final Logger LOG = LoggerFactory.getLogger(MicroRaftEngine.class);
    private static final Duration PATIENCE_TO_STOP = Duration.ofSeconds(10);

    private final Outbox outbox;
    private final EngineTransport transport;
    private final GrantedVote vote;
    private final EngineHalt halt;
    private final EngineStart start;
    private final EngineSettings settings;
    private final Scheduler scheduler;
    private final EngineThread thread;
    private final EngineStateMachine machine;
    private final EngineRestore restore;
    private final EngineStore store;
    private final EngineNode node;
    private final EmptyLog emptyLog;
    private final FirstElection firstElection;
    private final MessageFilter filter;
    private final SilentVoters silentVoters;
    private final LeaderAppends leaderAppends;
    private final DiskWait diskWait;
    private final SlowDiskHeartbeat heartbeat;
    private final SlowDiskLeadership leadership;
    private final SlowVoters slowVoters;
    private final StateTransfer transfer;
    private final UrgentHeartbeats urgent;
    private final AppendPipeline pipeline;
    private final MessageInbox inbox;
    private final AnnouncedPauses pauses;
    private final EngineMembership membership;
    private final Replica replica;
    private final ElectionLog roles;
    private final EngineWatchdog watchdog = new EngineWatchdog();

    /// Creates an engine that continues from the recovered state of `storage`. It does nothing before
    /// [#start].
    public MicroRaftEngine(
            EngineSettings settings,
            Storage storage,
            Outbox outbox,
            AppendMeter appends,
            Replica replica,
            Scheduler scheduler,
            Halt halt) {
        this.scheduler = scheduler;
        this.outbox = outbox;
        this.replica = replica;
        this.halt = new EngineHalt(halt);
        this.settings = settings;
        EngineClock clock = new EngineClock(settings.heartbeat(), scheduler::nanoTime);
        long self = storage.identity().memberId();
        this.vote = new GrantedVote(self, clock, clock.engineMillis(settings.election()));
        var responses = new RedundantResponses(settings.heartbeat(), scheduler::nanoTime);
        this.transport =
                new EngineTransport(outbox, appends, vote, responses, this::instead, this::mayStand, this::limited);
        this.roles = new ElectionLog(self);
        this.thread =
                new EngineThread(scheduler.newLoop("raft-" + Long.toHexString(self), this::halt), clock, this::delayed);
        this.machine = new EngineStateMachine(replica, this::halt, this::groupMayHaveChanged, this::applied);
        this.diskWait = new DiskWait(clock, scheduler::nanoTime);
        this.store = new EngineStore(storage, diskWait, this::halt, machine::applied);
        Storage.Recovered recovered = storage.recovered();
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId(MessageKind.GROUP)
                .setConfig(settings.config(clock, recovered.entries().size()))
                .setClock(clock)
                .setRandom(settings.random(clock, scheduler.random()))
                .setExecutor(thread)
                .setStateMachine(machine)
                .setStore(store)
                .setTransport(transport)
                .setModelFactory(new GroupChangeEntry.Models())
                .setRaftNodeReportListener(machine::reported);
        this.restore = new EngineRestore(storage);
        this.node = new EngineNode(restore.begin(builder).build());
        store.recoveredThrough(node.lastIndex());
        long committed = recovered.committed();
        // A replica that stayed ahead of the engine could not be sent to a follower that the next commit needs.
        this.start = new EngineStart(node, thread, () -> Math.max(committed, replica.appliedOnDisk()), this::halt);
        var unapplied = new UnappliedEntries(node);
        var spaceGate = new DiskSpaceGate(node, unapplied, store);
        this.leaderAppends = new LeaderAppends(node, thread, replica, unapplied, spaceGate);
        this.emptyLog = new EmptyLog(node, recovered, store::setLacking);
        this.firstElection = new FirstElection(node, recovered, scheduler::nanoTime);
        this.filter = new MessageFilter(node, store, spaceGate);
        this.silentVoters = new SilentVoters(node, clock, clock.engineSeconds(settings.election()) * 1000);
        this.heartbeat = new SlowDiskHeartbeat(
                node, clock, diskWait, storage.log()::syncs, settings.diskWaitMax(), outbox, scheduler);
        this.leadership = new SlowDiskLeadership(
                node, clock, settings, store, diskWait, replica, outbox, new PeerDelays(scheduler::nanoTime));
        this.slowVoters = new SlowVoters(node, clock, settings, thread.loop());
        this.transfer = new StateTransfer(
                node,
                thread,
                machine,
                store,
                filter,
                storage,
                replica,
                settings,
                scheduler,
                transport::send,
                outbox::versionOf,
                this::halt);
        this.urgent = new UrgentHeartbeats(node, clock, outbox, this::completesQuorum, transfer::handle);
        this.pipeline = new AppendPipeline(node, outbox, scheduler::nanoTime, transport::send);
        this.inbox = new MessageInbox(thread, this::hear);
        this.pauses = new AnnouncedPauses(node, clock, settings, thread.loop(), outbox);
        this.membership = new EngineMembership(node, clock);
        storage.forgetRecoveredEntries();
    }

    @Override
    public CompletableFuture<Void> start() {
        heartbeat.start(watchdog);
        repeat(
                () -> {
                    silentVoters.tick();
                    leadership.tick();
                    slowVoters.tick();
                    urgent.tick();
                    transfer.tick();
                    watchdog.progressed();
                    // A slow leader's hand-over would wait for this fsync at each of its steps.
                    if (!node.isHandingOver()) {
                        store.noteApplied();
                    }
                    store.lookForRoom();
                },
                settings.heartbeat());
        return start.run(() -> watchdog.excuse(() -> restore.recover(machine)));
    }

    EngineNode node() {
        return node;
    }

    @Override
    public RaftStatus status() {
        return node.status(machine.applied());
    }

    @Override
    public RaftProgress progress() {
        return node.progress(lastIndex());
    }

    @Override
    public long committed() {
        return node.commitIndex();
    }

    @Override
    public void propose(Operation.Batch batch, Runnable refused) {
        thread.submit(() -> {
            leaderAppends.propose(batch, refused);
            pipeline.advance();
        });
    }

    @Override
    public void readIndex(LongConsumer index, Runnable refused) {
        thread.submit(() -> thread.withoutQueueing(() -> query(index, refused)));
    }

    private void query(LongConsumer index, Runnable refused) {
        var _ = node.node()
                .query(
                        EngineStateMachine.ReadBarrier.INSTANCE,
                        QueryPolicy.LINEARIZABLE,
                        Optional.empty(),
                        Optional.empty())
                .whenComplete((result, fault) -> {
                    if (fault == null) {
                        index.accept(result.getCommitIndex());
                    } else {
                        refused.run();
                    }
                });
    }

    @Override
    public AnnouncedPauses pauses() {
        return pauses;
    }

    @Override
    public void receive(long from, ByteBuffer bytes, Supplier<Trust> trust) {
        RaftMessage message = MessageReader.decode(from, bytes);
        transport.received(message);
        inbox.add(message, trust);
    }

    @Override
    public long lastIndex() {
        // MicroRaft's log throws when another thread reads an entry during a change. The store sees every change.
        return Math.max(store.lastEntry(), node.snapshotIndex());
    }

    @Override
    public LogStart logStart() {
        return LogStart.of(node);
    }

    @Override
    public void flushThrough(long index) {
        store.flushThrough(index);
    }

    @Override
    public void flushApplied() {
        store.flushApplied();
    }

    @Override
    public void distrustLog() {
        emptyLog.distrust();
    }

    @Override
    public void dropUncommitted(long index) {
        node.dropUncommitted(index);
    }

    private void hear(RaftMessage message) {
        ForgottenEntries.lookAt(message, node);
        pipeline.heard(message);
        if (!vote.ignores(message)) {
            emptyLog.hear(message, allowed -> firstElection.hear(allowed, transfer::handle));
        }
        urgent.heard(message);
        slowVoters.heard(message);
        pipeline.advance();
    }

    private void applied(long index) {
        watchdog.progressed();
        transfer.applied(index);
    }

    private Runnable delayed(Runnable task) {
        Runnable repaired = UndecidedElection.instead(task, node);
        return new FormerSoleVoter(() -> !counts() && node.otherVoters().isEmpty(), thread.loop(), settings.heartbeat())
                .instead(EngineNode.endsElection(task) ? slowVoters.afterTheirVotes(repaired) : repaired);
    }

    // The transport is created first.
    private RaftMessage limited(RaftMessage response) {
        return CommitHint.addTo(emptyLog.limited(filter.limited(response)), node);
    }

    private RaftMessage instead(long to, RaftMessage message) {
        RaftMessage sent = transfer.instead(to, message);
        urgent.sent(to, sent);
        pipeline.sent(to, sent, !sent.equals(message));
        return sent;
    }

    @Override
    public boolean counts() {
        return emptyLog.counts();
    }

    @Override
    public boolean completesQuorum() {
        return emptyLog.completesQuorum();
    }

    @Override
    public void confirmFirstStart() {
        store.setFirstStart();
        emptyLog.confirmFirstStart();
    }

    @Override
    public boolean hasUnapplied(Predicate<Command> wanted) {
        return LongStream.rangeClosed(node.lastApplied() + 1, node.lastIndex())
                .anyMatch(index -> node.operation(index) instanceof Operation.Batch batch
                        && batch.takeCommands().stream().anyMatch(wanted));
    }

    @Override
    public LogPosition end() {
        return EngineLog.end(node);
    }

    @Override
    public long termStart() {
        return EngineLog.termStart(node);
    }

    @Override
    public long fingerprintOf(long index) {
        return EngineLog.fingerprintOf(node, index);
    }

    @Override
    public LogPosition takeOver(long from, LogPosition end, LogPosition previous, List<LogRecord.Entry> entries) {
        return new OfferedEntries(node, request -> thread.withoutQueueing(() -> transfer.handle(request)))
                .takeOver(from, end, previous, entries);
    }

    @Override
    public void ownWriteCommitted() {
        thread.submit(emptyLog::ownWriteCommitted);
    }

    @Override
    public void ownWriteFailed() {
        thread.submit(emptyLog::ownWriteFailed);
    }

    // In Raft, a member may vote before it knows that it is a voter, but it may not stand for election.
    private boolean mayStand(RaftMessage request) {
        if (request instanceof PreVoteRequest && (leadership.defersElection() || slowVoters.areVoting())) {
            return false;
        }
        return emptyLog.mayStand() && node.isVoter() && !transfer.isInstalling();
    }

    @Override
    public void receiveHeartbeat(long from, int term, Duration waited) {
        leadership.delayReported(from, waited);
        thread.submit(() -> {
            leadership.heartbeatReceived(from, term, waited);
            slowVoters.reported(from, term);
        });
    }

    @Override
    public void receiveApplyDelay(long from, Duration delay) {
        leadership.delayReported(from, delay);
    }

    @Override
    public Duration diskWait() {
        return diskWait.current();
    }

    @Override
    public void receiveUrgent(long from, byte kind, ByteBuffer frame) {
        var beat = UrgentHeartbeats.Beat.read(kind, frame);
        thread.submit(() -> thread.withoutQueueing(() -> urgent.received(from, beat)));
    }

    @Override
    public Duration slowDisk() {
        return diskWait.slow();
    }

    @Override
    public EngineWatchdog watchdog() {
        return watchdog;
    }

    @Override
    public Group group() {
        return membership.group();
    }

    @Override
    public Set<Long> latestVoters() {
        return membership.latestVoters();
    }

    @Override
    public void change(GroupStep step, long member, Runnable onDone) {
        execute(() -> thread.withoutQueueing(() -> membership.take(step, member, () -> execute(onDone))));
    }

    @Override
    public boolean hasCaughtUp(long member) {
        return membership.hasCaughtUp(member);
    }

    @Override
    public boolean isSilent(long member, Duration time) {
        return membership.isSilent(member, time);
    }

    @Override
    public void execute(Runnable task) {
        thread.submit(task);
    }

    @Override
    public void relieveMemory() {
        thread.submit(transfer::relieveMemory);
    }

    @Override
    public void renewSnapshot() {
        thread.submit(transfer::renewSnapshot);
    }

    @Override
    public void retrySnapshot() {
        thread.submit(transfer::retrySnapshot);
    }

    @Override
    public Optional<String> snapshotObstacle() {
        return transfer.obstacle();
    }

    @Override
    public void repeat(Runnable task, Duration pause) {
        thread.loop().repeat(task, pause);
    }

    @Override
    public CompletableFuture<Boolean> handOver(LongPredicate suited) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        thread.submit(() -> Handover.start(node, outbox, leadership.preferHealthy(suited), result));
        return result;
    }

    @Override
    public void handOverUncommitted(long voter) {
        thread.submit(() -> Handover.force(node, outbox, voter));
    }

    @Override
    public void handOverIfSlow(LongPredicate suited) {
        // Each waiting task may take another slow fsync.
        thread.withoutQueueing(() -> leadership.handOverIfSlow(suited));
    }

    @Override
    public void close() {
        if (thread.loop().isStopped() || scheduler.await(node.node().terminate(), PATIENCE_TO_STOP)) {
            thread.loop().stop();
        } else {
            LOG.warn("the engine did not stop in time");
            thread.loop().stopNow();
        }
        heartbeat.close();
        transfer.close();
    }

    // Called when the engine has finished its current work.
    private void groupMayHaveChanged() {
        thread.submit(() -> {
            roles.tell(status());
            replica.groupChanged();
        });
    }

    @Override
    public void halt(Throwable fault) {
        thread.loop().stopNow();
        halt.once(fault);
        start.halted(fault);
    }
}
