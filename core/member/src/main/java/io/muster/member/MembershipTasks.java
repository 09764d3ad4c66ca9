package io.muster.member;

import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.MemberFigures;
import io.muster.storage.Storage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Proposes membership changes, and keeps the Raft group, the peer links and the data directory in line with the
/// members in the store.
final class MembershipTasks {
    final KnownMembers known;
    final LearnerSync learners;
    private final Membership initial;
    private final boolean strictReconfigCheck;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private final ClientKeyspace clients;
    private final AddressMover mover;
    private final MemberTracker tracker;
    private final PendingGroupChanges groupChanges;
    private final Reconfiguration reconfiguration;

    /// The parts of the member that the tasks use.
    ///
    /// @param forcedIndex see [ForcedGroup#lastIndex]
    /// @param timeoutNanos how long a request waits for the group
    record Setup(
            MemberSettings settings,
            Storage storage,
            Store store,
            RaftEngine engine,
            MemberLinks links,
            ReplicatedKeyspace keyspace,
            ClientKeyspace clients,
            Supplier<MemberFigures> ownFigures,
            long forcedIndex,
            long timeoutNanos,
            Scheduler scheduler) {}

    MembershipTasks(Setup setup) {
        RaftSettings raft = setup.settings().raft();
        Duration election = raft.election();
        RaftEngine engine = setup.engine();
        MemberLinks links = setup.links();
        Storage storage = setup.storage();
        long forced = setup.forcedIndex();
        this.initial = setup.settings().membership();
        this.strictReconfigCheck = raft.strictReconfigCheck();
        this.store = setup.store();
        this.keyspace = setup.keyspace();
        this.clients = setup.clients();
        this.mover = new AddressMover(storage, store, keyspace, engine, this::decide);
        this.known = new KnownMembers(
                storage.identity(),
                raft.maxClusterVersion(),
                store,
                engine::group,
                clients,
                () -> engine.status().leaderId(),
                this::change,
                setup.ownFigures(),
                mover::pending,
                () -> forced > 0 && engine.status().index() < forced);
        // Members that a forced start has left behind could still commit writes until they have stopped.
        var _ = known.gone().thenRun(links::mute);
        this.tracker = new MemberTracker(store, engine, links, known, storage);
        this.groupChanges = new PendingGroupChanges(engine::group, setup.timeoutNanos(), setup.scheduler());
        this.learners =
                new LearnerSync(engine, links, store, keyspace, election, setup.timeoutNanos(), setup.scheduler());
        this.reconfiguration = new Reconfiguration(
                initial.self().id(),
                engine,
                store::members,
                known::members,
                links::isConnected,
                known::thisMemberIsGone);
    }

    /// See [MemberAdministration#change(MemberChange)].
    CompletableFuture<CommandOutcome> change(MemberChange change) {
        return clients.onceCaughtUp(() -> propose(change), failure -> failure);
    }

    CompletableFuture<CommandOutcome> propose(MemberChange change) {
        return switch (change) {
            case MemberChange.Remove(long id)
            when id == initial.self().id() -> groupChanges.ofSelf(decide(change), known.gone());
            case MemberChange.Remove(long id) ->
                decide(change)
                        .thenCompose(outcome ->
                                groupChanges.await(group -> !group.members().contains(id), outcome));
            case MemberChange.Promote(long id) ->
                learners.ifInSync(id, () -> decide(change))
                        .thenCompose(outcome ->
                                groupChanges.await(group -> group.voters().contains(id), outcome));
            default -> decide(change);
        };
    }

    private CompletableFuture<CommandOutcome> decide(MemberChange change) {
        return keyspace.propose(new Command.ChangeMembers(change, known.born(), strictReconfigCheck));
    }

    boolean isLearner() {
        long self = initial.self().id();
        MemberInfo stored = store.members().present().get(self);
        // A new member knows it from its peers, before it has received the log.
        return stored != null
                ? stored.learner()
                : initial.members().stream().anyMatch(member -> member.id() == self && member.learner());
    }

    /// For the engine's thread.
    void tick() {
        reconfiguration.tick();
        groupChanges.tick();
        learners.tick();
        tracker.tick();
        mover.tick();
    }

    /// Fails the changes that are waiting.
    void close() {
        groupChanges.close();
        learners.close();
    }
}
