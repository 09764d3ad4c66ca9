package io.muster.keyspace.store;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.AccessOutcome;
import io.muster.keyspace.Action;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.access.AccessDecision;
import io.muster.keyspace.access.AccessVerdict;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.membership.RepairGrant;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The state machine of the keyspace. It changes tree, index, expirations and history together, and only by
/// applying entries.
///
/// [#apply], [#image] and [#restore] belong to one thread at a time. Everything else may be called from any
/// thread, and reads the last published state without a lock.
public final class Store {
    /// The number of events that etcd keeps.
    public static final int DEFAULT_HISTORY_SIZE = 1000;

    /// The most characters of text in the history's events. The newest event is always kept. The history is
    /// part of the replicated state, so this limit is the same for all members, whatever their heaps.
    public static final long HISTORY_LENGTH_MAX = 16 << 20;

    private static final String RESTORED = "the keyspace was restored from a snapshot";

    /// The state for readers, which is replaced as a whole.
    private record State(
            Tree.Directory root,
            long index,
            Instant logTime,
            ClusterMembers members,
            Access access,
            Optional<Instant> nextExpiry) {}

    /// Hears of each key that expires, on the thread that applies entries.
    public interface ExpiryListener {
        /// Called after its removal.
        ///
        /// @param node what the key was, with all below it
        /// @param index the index of its removal
        void expired(Key key, Tree node, long index);
    }

    private final WatchHub hub;
    private final StoreCounters tally = new StoreCounters();
    private volatile ExpiryQueue expiries = new ExpiryQueue();
    private ExpiryListener expiryListener = (_, _, _) -> {};
    private volatile State state =
            new State(Tree.Directory.EMPTY_ROOT, 0, Instant.EPOCH, ClusterMembers.NONE, Access.NONE, Optional.empty());
    private volatile ClusterRecord cluster = ClusterRecord.INITIAL;

    /// @param historySize the number of past indices that a watch can start from
    public Store(int historySize) {
        hub = new WatchHub(historySize);
    }

    /// Call before the first entry.
    public void onExpiry(ExpiryListener listener) {
        expiryListener = listener;
    }

    /// Applies an entry and returns the outcomes of its commands, in order. A time stamp older than the
    /// latest one counts as the latest one, unless [Command.SetClock] was applied in between.
    ///
    /// A command without an event or outcome of its own, such as [Command.Expire], returns a [Action#GET] of the
    /// bare root at the present index.
    public List<CommandOutcome> apply(Entry entry) {
        Instant time = entry.time().isAfter(state.logTime) ? entry.time() : state.logTime;
        State s = state;
        state = new State(s.root, s.index, time, s.members, s.access, s.nextExpiry);
        if (cluster.isRestorePending()) {
            bumpIndex();
        }
        List<CommandOutcome> outcomes = new ArrayList<>(entry.commands().size());
        for (Command command : entry.commands()) {
            outcomes.add(apply(command, state.logTime));
        }
        return outcomes;
    }

    /// Reads a node. Children are always in order, even if that is not requested. The caller must ensure the
    /// requested consistency.
    ///
    /// @param now used only for the time to live in the result
    public Outcome get(Read read, Instant now) {
        return tally.countRead(read.recursive(), look(read, now));
    }

    /// A node and all below it, which does not count as a read of a client.
    public Outcome look(Key key) {
        return look(new Read(key, true, true, Read.Consistency.LOCAL), logTime());
    }

    /// The present state, for people who look around.
    ///
    /// @param now used only for the times to live
    public Survey survey(Instant now) {
        State s = state;
        return new Survey(s.root, now, hub::slots);
    }

    private Outcome look(Read read, Instant now) {
        State s = state;
        return switch (Lookup.find(Lookup.omit(s.root, read.omitted()), read.key())) {
            case Lookup.Missing missing -> missing.failure(s.index);
            case Lookup.Blocked blocked -> blocked.failure(s.index);
            case Lookup.Found found ->
                new Event(Action.GET, NodeView.listed(read.key(), found.node(), read.recursive(), now), null, s.index);
        };
    }

    /// Starts a watch; see [io.muster.keyspace.Keyspace#watch].
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        tally.countWatch();
        return hub.watch(follow, listener);
    }

    /// Ends every waiting watch, for example because the member is stopping.
    public void endWatches(String reason) {
        hub.endAll(reason);
    }

    /// The number of operations so far.
    public Counts counts() {
        return tally.counts(hub.count());
    }

    /// The index of the last change.
    public long index() {
        return state.index;
    }

    public Footprint footprint() {
        return new Footprint(state.root.heapBytes() + expiries.heapBytes(), hub.historyBytes());
    }

    /// The current tree.
    public Tree.Directory root() {
        return state.root;
    }

    /// The time by the log's clock, as of the last entry; the epoch before the first one.
    public Instant logTime() {
        return state.logTime;
    }

    /// The time at which the next key expires.
    public Optional<Instant> nextExpiry() {
        return state.nextExpiry;
    }

    /// The members of the cluster, as far as the store knows them. Founders may not have published themselves
    /// yet.
    public ClusterMembers members() {
        return state.members;
    }

    /// The state of access control.
    public Access access() {
        return state.access;
    }

    /// The cluster version and the history ID.
    public ClusterRecord cluster() {
        return cluster;
    }

    /// The complete state, for a snapshot.
    public StoreImage image() {
        State s = state;
        return new StoreImage(s.index, s.logTime, s.root, s.members, hub.slots(), s.access, cluster);
    }

    /// Replaces the state with an image. Watches end, because they have missed events.
    public void restore(StoreImage image) {
        cluster = image.cluster();
        expiries = ExpiryQueue.of(image.root());
        state = new State(
                image.root(), image.index(), image.logTime(), image.members(), image.access(), expiries.next());
        hub.restore(image.history(), image.index(), cluster.restoredIndex(), RESTORED);
    }

    /// Drops the keys and the history before an image of them is restored, because both together may exceed
    /// the heap. Until then, the tree must not be read. Watches end.
    public void letGo() {
        State s = state;
        restore(new StoreImage(s.index, s.logTime, Tree.Directory.EMPTY_ROOT, s.members, List.of(), s.access, cluster));
    }

    private CommandOutcome apply(Command command, Instant time) {
        State s = state;
        var writes = new WriteCommands(s.root, s.index, time);
        var removals = new DeleteCommands(s.root, s.index, time);
        return switch (command) {
            case Command.Create create -> settle(Action.CREATE, writes.create(create));
            case Command.CreateInOrder create -> settle(Action.CREATE, writes.createInOrder(create));
            case Command.Set set -> settle(Action.SET, writes.set(set));
            case Command.Update update -> settle(Action.UPDATE, writes.update(update));
            case Command.CompareAndSwap swap -> settle(Action.COMPARE_AND_SWAP, writes.compareAndSwap(swap));
            case Command.Delete delete -> settle(Action.DELETE, removals.delete(delete));
            case Command.CompareAndDelete delete ->
                settle(Action.COMPARE_AND_DELETE, removals.compareAndDelete(delete));
            case Command.Expire _ -> expire(time);
            case Command.SetClock set -> setClock(set.time());
            case Command.PublishMember publish -> publish(publish.member());
            case Command.ChangeAccess change -> changeAccess(change.change());
            case Command.ChangeMembers change -> changeMembers(change);
            case Command.Admit admit -> admit(admit);
            case Command.Leave leave -> leave(leave);
            case Command.Retire retire -> retire(retire);
            case Command.SetTokenCredential(String credential) ->
                settle(cluster.tokenCredential().isEmpty() ? cluster.withTokenCredential(credential) : cluster);
            case Command.RevokeCertificates(String name) ->
                settle(cluster.withRevocations(cluster.revocations().revoke(name, time)));
            case Command.ChangeClients c ->
                settle(cluster.withClients(cluster.clients().apply(c.change())));
            case Command.AsOf past -> apply(past.command(), past.time());
            case Command.Adopt adopted -> adopt(adopted);
            case Command.V3 _ -> done();
            case Command.BumpIndex _ -> bumpIndex();
            case Command.SetVersions set ->
                settle(omitsStartedMember(set) ? cluster : cluster.withSupported(set.supported()));
            case Command.BeginRepair(RepairGrant grant) ->
                settle(cluster.repair().blocks(grant.member(), s.members) ? cluster : cluster.withRepair(grant));
            case Command.EndRepair(RepairGrant grant) ->
                settle(cluster.repair().equals(grant) ? cluster.withRepair(RepairGrant.NONE) : cluster);
            case Command.MergeMode merge ->
                settle(cluster.withMode(cluster.mode().merge(merge.mode())));
            case Command.SetHistory set ->
                settle(set.replace() || cluster.historyId() == 0 ? cluster.withHistory(set.id()) : cluster);
        };
    }

    // A raise to version 3 may omit members that never started, but one of them may have started since the proposal.
    private boolean omitsStartedMember(Command.SetVersions set) {
        return set.supported().values().stream().allMatch(Feature.V3_API::isIn)
                && state.members.present().values().stream()
                        .anyMatch(member -> !member.clientUrls().isEmpty()
                                && !set.supported().containsKey(member.id()));
    }

    private Outcome bumpIndex() {
        State s = state;
        long index = RestoredIndex.after(s.index, s.logTime);
        state = new State(s.root, index, s.logTime, s.members, s.access, s.nextExpiry);
        hub.restore(HistorySlot.cleared(hub.slots(), index), index, index, RESTORED);
        return settle(cluster.restoredAt(index));
    }

    private Outcome settle(ClusterRecord changed) {
        cluster = changed;
        return done();
    }

    private Outcome settle(Action asked, Change change) {
        return tally.count(asked, settle(change));
    }

    private Outcome settle(Change change) {
        return switch (change) {
            case Change.Refused refused -> refused.failure();
            case Change.Made made -> {
                State before = state;
                Event event = made.event();
                expiries.follow(event);
                // Published before the watchers are notified, so that their next read contains the change.
                state = new State(
                        made.root(), event.index(), before.logTime, before.members, before.access, expiries.next());
                if (made.silent()) {
                    hub.skip(event.index());
                } else {
                    hub.publish(event, before.root);
                }
                yield event;
            }
        };
    }

    private Outcome expire(Instant time) {
        for (Key due = expiries.firstDue(time); due != null; due = expiries.firstDue(time)) {
            Lookup before = Lookup.find(state.root, due);
            settle(Action.EXPIRE, new DeleteCommands(state.root, state.index, time).expire(due));
            if (before instanceof Lookup.Found(Tree node)) {
                expiryListener.expired(due, node, state.index);
            }
        }
        return done();
    }

    private Outcome setClock(Instant now) {
        State s = state;
        Tree.Directory root = expiries.move(s.root, Duration.between(s.logTime, now));
        state = new State(root, s.index, now, s.members, s.access, expiries.next());
        return done();
    }

    private Outcome publish(MemberInfo member) {
        State s = state;
        if (s.members.removed().contains(member.id())) {
            return done();
        }
        ClusterMembers members = s.members.published(member);
        settle(members, members.member(member.id()).map(machines()::with).orElse(s.root));
        return done();
    }

    private MembershipOutcome changeMembers(Command.ChangeMembers change) {
        State s = state;
        ClusterMembers.Ruling ruling = s.members.knowing(change.founders()).decide(change.change(), change.strict());
        if (ruling.verdict() == MemberVerdict.DONE) {
            ClusterMembers members = ruling.members();
            settle(
                    members,
                    switch (change.change()) {
                        case MemberChange.Add _, MemberChange.AddLearner _, MemberChange.Promote _ -> s.root;
                        case MemberChange.Move move ->
                            members.member(move.id()).map(machines()::with).orElse(s.root);
                        case MemberChange.Remove _, MemberChange.RemoveVoter _, MemberChange.KeepOnly _ ->
                            machines().afterRemoval(s.members, members, cluster.plan());
                    });
        }
        return new MembershipOutcome(ruling.verdict(), state.index);
    }

    private MembershipOutcome admit(Command.Admit admit) {
        ClusterMembers before = state.members.knowing(admit.founders());
        MemberPlan.Ruling ruling = cluster.plan().admit(admit.admission(), before);
        if (ruling.verdict() == MemberVerdict.DONE) {
            cluster = cluster.withPlan(ruling.plan());
            settle(ruling.members(), machines().withoutAll(state.members, ruling.members()));
        }
        return new MembershipOutcome(ruling.verdict(), state.index);
    }

    private MembershipOutcome leave(Command.Leave leave) {
        boolean learner = state.members.learners().contains(leave.id());
        MembershipOutcome outcome = changeMembers(leave.removal());
        if (!learner && state.members.removed().contains(leave.id())) {
            cluster = cluster.withPlan(cluster.plan().without(leave.id(), state.members, leave.initialSize()));
            return new MembershipOutcome(MemberVerdict.DONE, state.index);
        }
        return outcome;
    }

    private MembershipOutcome retire(Command.Retire retire) {
        return isAsChecked(retire)
                ? changeMembers(retire.removal())
                : new MembershipOutcome(MemberVerdict.UNKNOWN, state.index);
    }

    private boolean isAsChecked(Command.Retire retire) {
        return state.members.knowing(retire.removal().founders()).voterIds().equals(retire.voters())
                && cluster.repair().equals(retire.repair());
    }

    private Outcome adopt(Command.Adopt adopted) {
        State s = state;
        state = new State(s.root, s.index + 1, s.logTime, adopted.members(), adopted.access(), s.nextExpiry);
        hub.skip(s.index + 1);
        return done();
    }

    private V04Machines machines() {
        State s = state;
        return new V04Machines(s.root, s.index, s.logTime, expiries);
    }

    // Takes one index without an event.
    private void settle(ClusterMembers members, Tree.Directory root) {
        State s = state;
        state = new State(root, s.index + 1, s.logTime, members, s.access, expiries.next());
        hub.skip(s.index + 1);
    }

    private CommandOutcome changeAccess(AccessChange change) {
        State s = state;
        AccessDecision ruling = AccessDecision.on(change, s.access);
        if (ruling.verdict() instanceof AccessVerdict.Refused) {
            return new AccessOutcome(ruling.verdict(), s.index);
        }
        state = new State(s.root, s.index + 1, s.logTime, s.members, ruling.access(), s.nextExpiry);
        hub.skip(s.index + 1);
        return new AccessOutcome(ruling.verdict(), s.index + 1);
    }

    private Event done() {
        State s = state;
        return new Event(Action.GET, NodeView.alone(Key.ROOT, s.root, s.logTime), null, s.index);
    }
}
