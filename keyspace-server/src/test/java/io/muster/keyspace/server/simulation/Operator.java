package io.muster.keyspace.server.simulation;

import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.MemberProbe;
import io.muster.member.cluster.FirstStartVerdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// The moves that change the members of a cluster or take their data.
final class Operator {
    private static final int MEMBERS_MAX = 7;

    private final World world;
    private final Map<Integer, SavedState> files = new HashMap<>();

    // Members that somebody wanted to remove. Whether they are, the keyspace says.
    private final Set<Long> unwanted = new HashSet<>();
    private long nextMember;

    Operator(World world) {
        this.world = world;
        this.nextMember = world.founders().size() + 1L;
    }

    /// The operator of another site, with the same snapshot files.
    Operator at(World site) {
        Operator other = new Operator(site);
        other.files.putAll(files);
        return other;
    }

    /// Performs a move whose first number is this member, if that is possible now.
    void perform(Move move, SimulatedMember member) {
        boolean possible =
                switch (move.kind()) {
                    case ADD -> member.isRunning() && nextMember <= MEMBERS_MAX;
                    case REMOVE -> member.isRunning() && mayRemove(member, move.number(1));
                    case RETIRE ->
                        member.isRunning() && (mayRemove(member, move.number(1)) || mayHalve(member, move.number(1)));
                    case SAVE -> member.isRunning() && !files.containsKey(move.number(1));
                    case EMPTY -> !member.isUp() && !member.hasLeft() && keepsQuorumWithout(member);
                    case ROT, ROT_END, LOSE_SECTOR, ROT_V3 ->
                        mayDamage(member) && member.data().mayGet(move.kind());
                    case CONFIRM_NEW -> member.isRunning() && mayConfirm(member, move.number(1));
                    case WIPE -> !member.isUp();
                    case RESTORE ->
                        !member.isUp() && world.founders().contains(member.id()) && files.containsKey(move.number(1));
                    default ->
                        !member.isUp()
                                && !member.hasLeft()
                                && member.hasLog()
                                && !member.data().isSpoiled()
                                // Such a member refuses a forced start, because it lacks data.
                                && !member.data().isBeingRepaired();
                };
        if (!possible) {
            return;
        }
        world.tell(move.text());
        switch (move.kind()) {
            case ADD -> add(member);
            case REMOVE -> remove(member, move.number(1), _ -> {});
            case RETIRE -> remove(member, move.number(1), SimulatedMember::switchOff);
            case SAVE -> world.clients().backUp(member, file -> files.putIfAbsent(move.number(1), file));
            case EMPTY -> member.loseDisk();
            case ROT, ROT_END, LOSE_SECTOR, ROT_V3 -> member.spoilDisk(move);
            case CONFIRM_NEW -> confirm(member, move.number(1));
            case WIPE -> wipe(member);
            case RESTORE -> restore(member, Objects.requireNonNull(files.get(move.number(1))));
            default -> startAlone(member);
        }
    }

    /// Notes that a member is about to be removed. Returns false if the cluster needs its data.
    boolean givesUp(SimulatedMember via, long id) {
        return mayRemove(via, id) && unwanted.add(id);
    }

    void wipe(SimulatedMember member) {
        take(member);
        member.loseDisk();
    }

    void restore(SimulatedMember member, SavedState file) {
        take(member);
        member.restore(file);
    }

    // The others are told that they were removed when they connect to it.
    private void startAlone(SimulatedMember member) {
        world.histories().all().forEach(SimulatedHistory::mayLoseQuorum);
        member.startAlone();
    }

    private void take(SimulatedMember member) {
        SimulatedHistory own = member.history();
        // A member without a log may be about to join any history.
        for (SimulatedHistory history : world.histories().all()) {
            if ((history == own || !member.hasLog()) && !keepsQuorum(history, member)) {
                history.mayLoseQuorum();
            }
        }
    }

    private boolean keepsQuorumWithout(SimulatedMember member) {
        return keepsQuorum(member.history(), member);
    }

    // A repaired member knows that it has had data, so it takes no part in a second bootstrap.
    private boolean mayDamage(SimulatedMember member) {
        // Without a repair, it would start empty from the initial list, which lacks its new address.
        if (world.addresses().hasMoved(member) && !member.data().knowsRepairs()) {
            return false;
        }
        // One that has missed its history's first batch stops counting when it returns, as if it had lost its disk.
        return world.members().stream()
                        .allMatch(other ->
                                !other.hasLog() || other.data().record().isBound())
                && keepsQuorum(member.history(), member, !member.data().knowsRepairs());
    }

    private boolean keepsQuorum(SimulatedHistory history, SimulatedMember member) {
        return keepsQuorum(history, member, true);
    }

    /// Whether a history that loses this member's disk still has a quorum with all that was acknowledged.
    private boolean keepsQuorum(SimulatedHistory history, SimulatedMember member, boolean mayBootstrap) {
        Set<Long> lost = new HashSet<>(Set.of(member.id()));
        Set<Set<Long>> groups = new HashSet<>(Set.of(history.voters()));
        for (SimulatedMember other : world.members()) {
            if (!other.data().hasCaughtUp(history)
                    || other.data().record().missedFirstBatch()
                    || unwanted.contains(other.id())) {
                lost.add(other.id());
            }
            if (other.isRunning() && other.history() == history) {
                groups.add(other.member().voters());
            }
        }
        // A member whose addition got no response is never started.
        history.voters().stream().filter(id -> world.member(id) == null).forEach(lost::add);
        // Most initial members without a log would bootstrap the cluster again.
        return groups.stream().allMatch(voters -> isMinority(lost, voters))
                && (!mayBootstrap || isMinority(lost, Set.copyOf(world.founders())));
    }

    private static boolean isMinority(Set<Long> some, Set<Long> all) {
        return all.stream().filter(some::contains).count() <= (all.size() - 1) / 2;
    }

    // The operator is wrong only where the member that is asked has the evidence.
    private boolean mayConfirm(SimulatedMember via, long id) {
        SimulatedMember subject = world.member(id);
        return subject != null
                && (!subject.hasRunOnAnotherDisk(via.history())
                        || (via.hasLog()
                                && via.applied() > via.history().origin().index()
                                && via.member().members().stream()
                                        .anyMatch(known -> known.id() == id
                                                && !known.clientUrls().isEmpty())));
    }

    private void confirm(SimulatedMember via, long id) {
        boolean wrong = Objects.requireNonNull(world.member(id)).hasRunOnAnotherDisk(via.history());
        var _ = via.member().confirmFirstStart(id).thenAccept(verdict -> {
            world.tell("the statement about member " + id + " ends with " + verdict);
            if (wrong && verdict == FirstStartVerdict.CONFIRMED) {
                world.found("member " + id + " counts as new, although member " + via.id() + " knows that it has run");
            }
        });
    }

    private boolean mayRemove(SimulatedMember via, long id) {
        SimulatedMember leaving = world.member(id);
        return leaving != null && !unwanted.contains(id) && via.hasLog() && keepsQuorum(via.history(), leaving);
    }

    // Two voters have no quorum without one of them, until the removal is complete.
    private boolean mayHalve(SimulatedMember via, long id) {
        SimulatedHistory history = via.history();
        return unwanted.isEmpty()
                && world.members().size() == 2
                && world.member(id) != null
                && world.members().stream().allMatch(each -> each.data().hasCaughtUp(history));
    }

    private void remove(SimulatedMember via, long id, Consumer<SimulatedMember> onSuccess) {
        unwanted.add(id);
        var change = MemberProbe.change(via.member(), new MemberChange.Remove(id));
        world.clients().change(via, change);
        var _ = change.thenAccept(outcome -> {
            if (outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE) {
                SimulatedHistory history = via.history();
                // After the member's task, whose entries the history has not seen yet.
                world.timeline().after(0, () -> {
                    mustBeDropped(history, id);
                    onSuccess.accept(Objects.requireNonNull(world.member(id)));
                });
            }
        });
    }

    // A member also believes the removal notice of a history that a forced start has begun without it.
    private void mustBeDropped(SimulatedHistory own, long id) {
        if (world.histories().all().stream().noneMatch(history -> history.hasDropped(id))) {
            throw new Violation("the removal of member " + id + " was acknowledged, but the group of " + own
                    + " has not committed it");
        }
    }

    private void add(SimulatedMember via) {
        // A real newcomer starts only once a member responds at a listed peer URL.
        if (via.member().members().stream().allMatch(this::hasLeftItsListedUrl)) {
            return;
        }
        MemberInfo joining = World.info(nextMember++);
        MemberInfo nameless = new MemberInfo(joining.id(), "", joining.peerUrls(), List.of());
        var change = MemberProbe.change(via.member(), new MemberChange.Add(nameless));
        world.clients().change(via, change);
        var _ = change.thenAccept(outcome -> {
            if (outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE) {
                List<MemberInfo> met = via.member().members();
                world.timeline().after(0, () -> world.join(joining, met).start());
            }
        });
    }

    private boolean hasLeftItsListedUrl(MemberInfo listed) {
        SimulatedMember member = world.member(listed.id());
        return member != null && !member.info().peerUrls().equals(listed.peerUrls());
    }
}
