package io.muster.keyspace.server.simulation;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.reboot.RebootLock;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.mvcc.MvccView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The end of a schedule: all faults end, the operator repairs what only an operator can, and the members must
/// agree.
final class Recovery {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int STEPS_TO_MEET = 6;

    // The longest time to live, and what it takes to expire a key.
    private static final long LIFETIME_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final World world;
    private final Operator operator;
    private Predicate<SimulatedMember> inUse = _ -> true;

    Recovery(World world, Operator operator) {
        this.world = world;
        this.operator = operator;
    }

    /// Returns the history that remains.
    SimulatedHistory run() {
        world.tell("all faults end");
        world.network().heal();
        for (SimulatedMember member : List.copyOf(world.members())) {
            member.mendDisk();
            member.heap().enlarge();
            member.setClock(Duration.ZERO);
            member.supportUpTo(ClusterRecord.LATEST_VERSION);
        }
        startAll();
        SimulatedHistory first = world.histories().all().getFirst();
        SimulatedHistory kept = world.histories().all().size() == 1 && first.keepsQuorum() ? first : repair();
        converge(kept);
        return kept;
    }

    /// For a cluster that has healed itself. Only its voters are left.
    void confirm(SimulatedHistory healed) {
        Set<Long> voters = Set.copyOf(healed.voters());
        inUse = member -> voters.contains(member.id());
        converge(healed);
    }

    private void converge(SimulatedHistory kept) {
        await("the members do not agree", () -> agree(kept, members(kept)));
        if (members(kept).stream().anyMatch(SimulatedMember::awaitsRestart)) {
            members(kept).forEach(this::upgrade);
        }
        await("the cluster version is not raised", () -> isRaisedIfPossible(kept) && agree(kept, members(kept)));
        await("damage is not repaired", () -> isRepaired(kept) && agree(kept, members(kept)));
        await("a move is not committed", () -> world.addresses().areListed(members(kept)));
        awaitExpiry(kept);
        compareStates();
        if (world.v3().isUsed()) {
            try {
                finishV3(kept);
            } finally {
                // A wrong response explains more than the lack of progress that follows from it.
                world.v3().check(world.histories());
            }
        }
    }

    // A stall may outlast the other faults. It delays expiry, and writes, whose TTL starts when they are committed.
    private void awaitExpiry(SimulatedHistory kept) {
        long delayedUntil = members(kept).stream()
                .filter(SimulatedMember::isRunning)
                .mapToLong(member -> member.process().delayedUntil())
                .max()
                .orElse(0);
        Set<Instant> seen = new HashSet<>();
        long limit = 0;
        for (List<Instant> keys = temporary(kept); !keys.isEmpty(); keys = temporary(kept)) {
            if (seen.addAll(keys)) {
                limit = Math.max(delayedUntil, world.timeline().nanos()) + LIFETIME_NANOS_MAX;
            } else if (world.timeline().nanos() > limit) {
                throw new Violation("keys have outlived their time");
            }
            goOn();
        }
    }

    private void finishV3(SimulatedHistory kept) {
        if (!Feature.V3_API.isIn(kept.log().image().cluster().version())) {
            return;
        }
        CommittedV3 store = kept.log().v3();
        List<SimulatedWatcher> watchers = world.v3().watchers();
        watchers.forEach(watcher -> watcher.settleOn(members(kept)));
        await("leases have not expired", () -> !store.events().hasLeasedKeys());
        await("a v3 watch lags", () -> watchers.stream().allMatch(watcher -> watcher.hasSeenAll(kept)));
        await("the v3 stores differ", () -> members(kept).stream().allMatch(member -> hasStore(member, store)));
        members(kept).forEach(world.v3()::readAll);
        goOn();
    }

    private static boolean hasStore(SimulatedMember member, CommittedV3 store) {
        if (!member.isRunning()) {
            return false;
        }
        try (MvccView view = member.member().v3().view()) {
            return store.isEqualTo(view);
        }
    }

    /// Lets all histories meet, and then keeps one of them.
    private SimulatedHistory repair() {
        for (int i = 0; i < STEPS_TO_MEET; i++) {
            goOn();
        }
        await("both sides of a forced start accept writes", () -> !new Splits(world).isOpen());
        compareStates();
        SimulatedHistory kept = survivor().orElseGet(this::restoreAll);
        world.tell("the operator keeps " + kept);
        inUse = member -> isMember(kept, member);
        world.members().stream().filter(inUse.negate()).forEach(SimulatedMember::kill);
        // A member believes another history that it was removed.
        if (world.histories().all().stream().allMatch(other -> other == kept || !hasRemoved(other))) {
            await(
                    "the members with the same data do not agree",
                    () -> agree(
                            kept,
                            sharing(kept).stream()
                                    .filter(member -> !awaitsOtherRepair(kept, member))
                                    .toList()));
            await("a member of another history does not stop", () -> oddOnesHaveStopped(kept));
        }
        for (SimulatedMember member : members(kept)) {
            if (member.history() != kept && !(mayJoin(kept, member) && !member.hasLeft())) {
                world.tell("member " + member.id() + " is emptied");
                member.loseDisk();
            }
        }
        members(kept).forEach(SimulatedMember::comeBack);
        return kept;
    }

    /// The history that must work without the operator's help, if there is one.
    private Optional<SimulatedHistory> survivor() {
        return world.histories().all().reversed().stream()
                .filter(history -> history.keepsQuorum() && (history.isEstablished() || isAwaited(history)))
                .filter(history -> !new Splits(world).isFenced(history))
                // A forced start does not bring back a member that was removed, and then removes no others.
                .filter(history -> !history.voters().stream().allMatch(history::isRemoved))
                .filter(history -> world.founders().stream()
                        .allMatch(
                                id -> history.isRemoved(id) || history.voters().contains(id)))
                .findFirst();
    }

    // Members that were restored from the same file form a cluster.
    private boolean isAwaited(SimulatedHistory history) {
        return !history.origin().isEmpty()
                && world.histories().isFirstOfItsOrigin(history)
                && world.members().stream()
                                .filter(member -> member.history() == history && !member.hasLeft())
                                .count()
                        > world.founders().size() / 2;
    }

    private SimulatedHistory restoreAll() {
        world.tell("all initial members are restored");
        SavedState file =
                new SavedState(world.histories().all().getFirst().log().image(), null);
        List<SimulatedMember> founders = world.members().stream()
                .filter(member -> world.founders().contains(member.id()))
                .toList();
        world.members().forEach(SimulatedMember::kill);
        founders.forEach(member -> operator.restore(member, file));
        return founders.getFirst().history();
    }

    private boolean oddOnesHaveStopped(SimulatedHistory kept) {
        return members(kept).stream()
                .filter(member -> member.history() != kept && member.isRunning() && !member.wasStoppedAsOdd())
                // Without a log, a member under repair knows only the initial members, so it cannot count the voters.
                .filter(member -> member.hasLog() || member.data().record().repairedIn() == null)
                // A member below the cluster version is sent nothing.
                .filter(member -> !member.awaitsRestart())
                .noneMatch(member -> member.member().voters().stream()
                                .filter(holdersHeardBy(member, kept)::contains)
                                .count()
                        > member.member().voters().size() / 2);
    }

    // A member has no link to a process that lacks the member's own cluster version.
    private List<Long> holdersHeardBy(SimulatedMember member, SimulatedHistory kept) {
        return sharing(kept).stream()
                .filter(holder -> holder.runsVersion(member.member().cluster().version()))
                .map(SimulatedMember::id)
                .toList();
    }

    private static boolean mayJoin(SimulatedHistory history, SimulatedMember member) {
        Origin origin = member.history().origin();
        return !member.hasLog()
                && member.data().record().repairedIn() == null
                && (origin.isEmpty() || origin.equals(history.origin()));
    }

    private static boolean hasRemoved(SimulatedHistory history) {
        return !history.log().image().members().removed().isEmpty();
    }

    private boolean isMember(SimulatedHistory history, SimulatedMember member) {
        return !history.isRemoved(member.id())
                && (world.founders().contains(member.id())
                        || history.log().image().members().member(member.id()).isPresent());
    }

    private List<SimulatedMember> members(SimulatedHistory history) {
        return world.members().stream()
                .filter(member -> isMember(history, member) && inUse.test(member))
                .toList();
    }

    private List<SimulatedMember> sharing(SimulatedHistory history) {
        return members(history).stream()
                .filter(member -> member.history() == history)
                .toList();
    }

    private boolean agree(SimulatedHistory history, List<SimulatedMember> members) {
        // A member below the cluster version is left out until it is upgraded.
        if (history.log().image().cluster().version() > ClusterRecord.FIRST_VERSION) {
            members.forEach(this::upgrade);
        }
        return members.stream().anyMatch(SimulatedMember::isLeader)
                && members.stream()
                        .allMatch(member -> member.history() == history
                                && member.applied() == history.log().last()
                                && world.clients().hasToldAll(member));
    }

    // Repairs run one at a time. A member that has lost the history returns its grant only once it is emptied.
    private boolean awaitsOtherRepair(SimulatedHistory history, SimulatedMember member) {
        SimulatedMember holder =
                world.member(history.log().image().cluster().repair().member());
        return member.data().isSpoiled() && !member.isRunning() && holder != null && holder.history() != history;
    }

    private boolean isRepaired(SimulatedHistory history) {
        ClusterRecord cluster = history.log().image().cluster();
        return !Feature.REPAIR.isIn(cluster.version())
                || members(history).stream()
                        .noneMatch(member -> member.data().needsRepair()
                                || member.id() == cluster.repair().member());
    }

    // A member that was added but never started blocks the raise. That happens when the response is lost.
    private boolean isRaisedIfPossible(SimulatedHistory history) {
        StoreImage image = history.log().image();
        return image.cluster().version() == ClusterRecord.LATEST_VERSION
                || image.members().present().keySet().stream()
                        .map(world::member)
                        .anyMatch(member -> member == null || !inUse.test(member));
    }

    private void upgrade(SimulatedMember member) {
        if (member.awaitsRestart()) {
            world.tell("member " + member.id() + " is upgraded");
            member.stop();
            member.start();
        }
    }

    private void await(String failure, BooleanSupplier done) {
        long limit = world.timeline().nanos() + LIMIT_NANOS;
        long caughtUp = countCaughtUp();
        while (!done.getAsBoolean()) {
            // Members join one at a time, and a snapshot in the simulator's tiny parts takes many round trips.
            if (countCaughtUp() > caughtUp) {
                caughtUp = countCaughtUp();
                limit = world.timeline().nanos() + LIMIT_NANOS;
            } else if (world.timeline().nanos() > limit) {
                throw new Violation(failure + " a minute after all faults have ended: " + state());
            }
            goOn();
        }
    }

    private long countCaughtUp() {
        return world.members().stream()
                .filter(member -> member.applied() == member.history().log().last())
                .count();
    }

    // A member may still halt because of an earlier fault of its disk.
    private void goOn() {
        world.runUntil(world.timeline().nanos() + STEP_NANOS);
        startAll();
    }

    private void startAll() {
        for (SimulatedMember member : List.copyOf(world.members())) {
            if (inUse.test(member) && !member.hasLeft()) {
                member.start();
            }
        }
    }

    private void compareStates() {
        world.members().stream().filter(SimulatedMember::isRunning).forEach(member -> world.clients()
                .backUp(member, _ -> {}));
        world.runUntil(world.timeline().nanos() + STEP_NANOS);
        world.check();
    }

    /// The expiration of each key that has one, except for the notes of the reboot lock, which last for days.
    private static List<Instant> temporary(SimulatedHistory history) {
        return expirations(history.log().image().root().without(RebootLock.ALL)).toList();
    }

    private static Stream<Instant> expirations(Tree tree) {
        Stream<Tree> children =
                tree instanceof Tree.Directory directory ? directory.children().values().stream() : Stream.empty();
        return Stream.concat(Stream.ofNullable(tree.expiration()), children.flatMap(Recovery::expirations));
    }

    private String state() {
        StringBuilder state = new StringBuilder();
        world.members().forEach(member -> state.append(state.isEmpty() ? "member " : ", member ")
                .append(member.id())
                .append(member.isRunning() ? (member.isLeader() ? " leads at " : " at ") : " is down at ")
                .append(member.applied())
                .append(" of ")
                .append(member.history().log().last())
                .append(" in ")
                .append(member.history()));
        return state.toString();
    }
}
