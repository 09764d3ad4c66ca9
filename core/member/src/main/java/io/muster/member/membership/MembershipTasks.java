package io.muster.member.membership;

import io.muster.common.cluster.Feature;
import io.muster.consensus.Group;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.reboot.Reboots;
import io.muster.keyspace.store.Store;
import io.muster.member.cluster.JoinRules;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Standing;
import io.muster.member.queue.RaftFailures;
import io.muster.member.replica.ClientKeyspace;
import io.muster.member.replica.MemberLinks;
import io.muster.member.replica.MemberSettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.replica.ReconfigCheck;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.member.voters.Observation;
import io.muster.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes membership changes, and keeps the Raft group, the peer links and the data directory in line with the
/// members in the store.
public final class MembershipTasks {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipTasks.class);

    public final KnownMembers known;
    public final LearnerSync learners;
    public final RollCall rollCall;
    public final VoteWithdrawal withdrawal;
    public final SuccessorCheck successor;
    public final Retirement retirement;
    public final WaitingSpares spares;
    private final Membership initial;
    private final ReconfigCheck reconfigCheck;
    private final RaftEngine engine;
    private final MemberLinks links;
    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private final ClientKeyspace clients;
    private final AddressMover mover;
    private final MemberTracker tracker;
    private final PendingGroupChanges groupChanges;
    private final Absences absences;
    private final Succession succession;
    private final ProvisionalVoter provisional;
    private final Reconfiguration reconfiguration;
    private final VoterReports reports;

    /// The parts of the member that the tasks use.
    ///
    /// @param forcedIndex see [ForcedGroup#lastIndex]
    /// @param timeoutNanos how long a request waits for the group
    public record Setup(
            MemberSettings settings,
            Storage storage,
            Store store,
            RaftEngine engine,
            MemberLinks links,
            ReplicatedKeyspace keyspace,
            ClientKeyspace clients,
            Supplier<MemberFigures> ownFigures,
            LongPredicate awaitsRepair,
            LongSupplier history,
            JobStatus moveStatus,
            long forcedIndex,
            long timeoutNanos,
            Scheduler scheduler) {}

    public MembershipTasks(Setup setup) {
        RaftSettings raft = setup.settings().raft();
        Duration election = raft.election();
        this.engine = setup.engine();
        this.links = setup.links();
        Storage storage = setup.storage();
        long forced = setup.forcedIndex();
        this.initial = setup.settings().membership();
        this.reconfigCheck = raft.reconfigCheck();
        this.store = setup.store();
        this.keyspace = setup.keyspace();
        this.clients = setup.clients();
        this.mover = new AddressMover(setup, move -> decide(move, false));
        this.known = new KnownMembers(
                storage.identity(),
                raft.maxClusterVersion(),
                store,
                engine::group,
                clients,
                () -> engine.status().leaderId(),
                () -> engine.status().index(),
                engine::fingerprintOf,
                setup.history(),
                this::change,
                setup.ownFigures(),
                mover::pending,
                forced > 0 ? storage.precedence().former() : List.of(),
                () -> forced > 0 && engine.status().index() < forced);
        // Members that a forced start has left behind could still commit writes until they have stopped.
        var _ = known.gone().thenRun(links::mute);
        // No further entry arrives, so requests would wait until the member stops.
        var _ = known.gone().thenRun(keyspace::failRequests);
        this.tracker = new MemberTracker(store, engine, links, known, storage);
        this.groupChanges = new PendingGroupChanges(engine::group, setup.timeoutNanos(), setup.scheduler());
        this.learners =
                new LearnerSync(engine, links, store, keyspace, election, setup.timeoutNanos(), setup.scheduler());
        this.rollCall = new RollCall(
                initial.self().id(),
                engine,
                links,
                () -> known.members().stream().map(MemberInfo::id).toList(),
                () -> !keyspace.isFull(),
                2 * election.toNanos(),
                setup.scheduler());
        this.absences = new Absences(initial.self().id(), engine, links, election, setup.scheduler());
        this.spares = new WaitingSpares(setup, known, absences);
        this.succession = new Succession(
                engine,
                store,
                keyspace,
                id -> remove(id, ReconfigCheck.ALL, keyspace::propose),
                election,
                setup.scheduler());
        this.provisional = new ProvisionalVoter(store::members, store::cluster, known.founders());
        this.withdrawal = new VoteWithdrawal(
                initial.self().id(), engine, links, provisional, 2 * election.toNanos(), setup.scheduler());
        this.reconfiguration = new Reconfiguration(
                initial.self().id(),
                engine,
                store::members,
                known::members,
                links::isConnected,
                id -> engine.isSilent(id, election),
                succession::holdsBack,
                provisional,
                withdrawal::isWanted,
                known::thisMemberIsGone);
        this.reports = new VoterReports(setup, known, this::establishedVoters, () -> store.cluster()
                .plan()
                .target(initialSize()));
        this.successor = new SuccessorCheck(initial.clusterId(), spares::hasWaitingSpare, setup.scheduler());
        this.retirement = new Retirement(
                setup,
                known,
                reports,
                successor,
                groupChanges,
                () -> joinRules(setup.history().getAsLong()));
    }

    /// See [io.muster.member.MemberAdministration#change(MemberChange)].
    public CompletableFuture<CommandOutcome> change(MemberChange change) {
        return clients.onceCaughtUp(() -> propose(change, reconfigCheck), failure -> failure);
    }

    /// See [io.muster.member.MemberAdministration#changeForV3].
    public CompletableFuture<CommandOutcome> changeForV3(MemberChange change) {
        ReconfigCheck check = reconfigCheck == ReconfigCheck.NONE ? ReconfigCheck.NONE : ReconfigCheck.ALL;
        return clients.onceCaughtUp(() -> propose(change, check), failure -> failure);
    }

    /// See [io.muster.member.MemberAdministration#checkLeave].
    public CompletableFuture<CommandOutcome> checkLeave(long id) {
        return ifSafe(
                new MemberChange.Remove(id),
                ReconfigCheck.ALL,
                _ -> CompletableFuture.completedFuture(new MembershipOutcome(MemberVerdict.DONE, store.index())));
    }

    /// See [io.muster.member.MemberAdministration#leave].
    public CompletableFuture<CommandOutcome> leave(long id) {
        Proposal leaving = removal -> keyspace.propose(
                Feature.MEMBER_PLAN.isIn(store.cluster().version())
                        ? new Command.Leave(id, removal, initialSize())
                        : removal);
        return clients.onceCaughtUp(
                () -> store.members().removed().contains(id)
                        ? onceDropped(
                                id,
                                leaving.propose(
                                        new Command.ChangeMembers(new MemberChange.Remove(id), known.born(), true)))
                        : remove(id, ReconfigCheck.ALL, leaving),
                failure -> failure);
    }

    /// See [io.muster.member.MemberStatus#observe].
    public CompletableFuture<Observation> observe() {
        return reports.observe();
    }

    /// This member's own report.
    public Standing standing(boolean refusesWrites, boolean inDoubt) {
        return reports.standing(refusesWrites, inDoubt, retirement.inProgress());
    }

    /// See [io.muster.member.MemberAdministration#joinRules].
    public JoinRules joinRules(long history) {
        ClusterRecord cluster = store.cluster();
        return new JoinRules(
                initial.clusterId(),
                history,
                cluster,
                store.members().knowing(known.born()),
                initialSize(),
                establishedVoters(),
                absences.ofMembers(),
                absences.ofNewcomer(cluster.plan().newcomer()),
                Reboots.of(store::look));
    }

    /// See [io.muster.member.MemberAdministration#admit].
    public CompletableFuture<CommandOutcome> admit(Admission admission) {
        var addition = new MemberChange.Add(admission.member());
        if (!Feature.MEMBER_PLAN.isIn(store.cluster().version())) {
            return admission.replaces() == 0
                    ? change(addition)
                    : change(new MemberChange.Remove(admission.replaces()))
                            .thenCompose(outcome -> outcome instanceof MembershipOutcome(MemberVerdict verdict, long _)
                                            && verdict == MemberVerdict.DONE
                                    ? change(addition)
                                    : CompletableFuture.completedFuture(outcome));
        }
        var command = new Command.Admit(admission, known.born());
        boolean checked = reconfigCheck == ReconfigCheck.ALL && admission.replaces() == 0 && !admission.abandons();
        return clients.onceCaughtUp(
                () -> checked
                        ? ifSafe(addition, ReconfigCheck.ALL, _ -> keyspace.propose(command))
                        : keyspace.propose(command),
                failure -> failure);
    }

    /// See [ProvisionalVoter#establishedVoters].
    public Set<Long> establishedVoters() {
        return provisional.establishedVoters(engine.group());
    }

    /// Whether the voters of the Raft group differ from those of the member list.
    public boolean isChangingVoters() {
        return !establishedVoters()
                .equals(known.members().stream()
                        .filter(member -> !member.learner())
                        .map(MemberInfo::id)
                        .collect(Collectors.toSet()));
    }

    public int initialSize() {
        return known.founders().size();
    }

    public CompletableFuture<CommandOutcome> propose(MemberChange change, ReconfigCheck check) {
        boolean strict = check == ReconfigCheck.ALL;
        return switch (change) {
            case MemberChange.Remove(long id) -> remove(id, check, keyspace::propose);
            case MemberChange.Promote(long id) ->
                learners.ifInSync(id, () -> decide(change, strict))
                        .thenCompose(outcome ->
                                groupChanges.await(group -> group.voters().contains(id), outcome));
            case MemberChange.Add(MemberInfo added) ->
                (strict ? ifSafe(change, check, keyspace::propose) : decide(change, false))
                        .thenCompose(outcome -> onceProvisional(added.id(), outcome));
            case MemberChange.AddLearner _ when strict -> ifSafe(change, check, keyspace::propose);
            default -> decide(change, strict);
        };
    }

    private CompletableFuture<CommandOutcome> onceProvisional(long id, CommandOutcome outcome) {
        Predicate<Group> followed = group -> !provisional.candidate(group).equals(Optional.of(id));
        return followed.test(engine.group())
                ? CompletableFuture.completedFuture(outcome)
                : groupChanges.await(followed, outcome);
    }

    private CompletableFuture<CommandOutcome> remove(long id, ReconfigCheck check, Proposal proposal) {
        return ifSafe(
                new MemberChange.Remove(id),
                check,
                active -> withdrawal.prepare(id, active),
                command -> onceDropped(id, proposal.propose(command)));
    }

    private CompletableFuture<CommandOutcome> onceDropped(long id, CompletableFuture<CommandOutcome> decision) {
        return id == initial.self().id()
                ? groupChanges.ofSelf(decision, known.gone())
                : groupChanges.ofOther(id, decision);
    }

    private CompletableFuture<CommandOutcome> decide(MemberChange change, boolean strict) {
        return keyspace.propose(new Command.ChangeMembers(change, known.born(), strict));
    }

    private CompletableFuture<CommandOutcome> ifSafe(MemberChange change, ReconfigCheck check, Proposal proposal) {
        return ifSafe(change, check, _ -> true, proposal);
    }

    /// @param prepared whether a change that has passed may be proposed yet, given the active members
    private CompletableFuture<CommandOutcome> ifSafe(
            MemberChange change, ReconfigCheck check, Predicate<Set<Long>> prepared, Proposal proposal) {
        long subject = change instanceof MemberChange.Remove(long id) ? id : 0;
        return keyspace.barrier()
                .thenCompose(failure -> failure.isPresent()
                        ? CompletableFuture.<CommandOutcome>completedFuture(failure.get())
                        : rollCall.until(subject, attendance -> judge(change, check, prepared, attendance))
                                .thenCompose(checked -> checked.map(done -> done.verdict() == MemberVerdict.DONE
                                                ? proposal.propose(done.command())
                                                : reject(change, done.verdict()))
                                        .orElseGet(() -> CompletableFuture.completedFuture(RaftFailures.STOPPED))));
    }

    private interface Proposal {
        CompletableFuture<CommandOutcome> propose(Command.ChangeMembers checked);
    }

    private record Checked(MemberVerdict verdict, Command.ChangeMembers command) {}

    private Optional<Checked> judge(
            MemberChange change, ReconfigCheck check, Predicate<Set<Long>> prepared, RollCall.Attendance attendance) {
        var guard = new QuorumGuard(store.members().knowing(known.born()), establishedVoters(), attendance, check);
        MemberVerdict verdict = guard.verdict(change);
        if (verdict == MemberVerdict.DONE && !prepared.test(attendance.active())) {
            if (!attendance.timedOut()) {
                return Optional.empty();
            }
            verdict = check == ReconfigCheck.NONE ? verdict : MemberVerdict.UNHEALTHY;
        }
        return guard.isPremature(verdict, id -> id == initial.self().id() || links.isConnected(id))
                ? Optional.empty()
                : Optional.of(new Checked(
                        verdict,
                        guard.command(change, known.born(), store.cluster().version())));
    }

    private CompletableFuture<CommandOutcome> reject(MemberChange change, MemberVerdict verdict) {
        if (verdict == MemberVerdict.UNHEALTHY) {
            LOG.warn(
                    "rejected {}: fewer voters than a quorum would be active; start or remove the unreachable members first",
                    change instanceof MemberChange.Remove(long id)
                            ? "the removal of member " + Long.toHexString(id)
                            : "a new member");
        }
        var rejection =
                CompletableFuture.<CommandOutcome>completedFuture(new MembershipOutcome(verdict, store.index()));
        return change instanceof MemberChange.Remove(long id) ? onceDropped(id, rejection) : rejection;
    }

    public boolean isLearner() {
        long self = initial.self().id();
        MemberInfo stored = store.members().present().get(self);
        // A new member knows it from its peers, before it has received the log.
        return stored != null
                ? stored.learner()
                : initial.members().stream().anyMatch(member -> member.id() == self && member.learner());
    }

    /// For the engine's thread.
    public void tick() {
        absences.tick(store.cluster().plan().newcomer(), known::members);
        spares.tick();
        succession.tick();
        reconfiguration.tick();
        groupChanges.tick();
        learners.tick();
        rollCall.tick();
        tracker.tick();
        mover.tick();
    }

    /// Fails the changes that are waiting.
    public void close() {
        groupChanges.close();
        learners.close();
        rollCall.close();
    }
}
