package io.muster.keyspace.server.simulation;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.quorum.Voters;
import io.muster.keyspace.quorum.Weakness;
import io.muster.keyspace.quorum.Weakness.Kind;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.member.voters.Observation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Takes the `QuorumRule` at its word: stops the members that it has released, and expects a write from the others.
final class StopTrial {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    // Longer than the rounds of an observation.
    private static final long RESPONSE_NANOS = TimeUnit.SECONDS.toNanos(20);

    // Others decide between a grant and its stop, when only the record of the grant can warn them.
    private static final long SHUTDOWN_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    // With faster disks, an election and a write fit into the limit.
    private static final long SLOW_FORCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final World world;
    private final Optional<Machines> machines;
    private final RandomGenerator random;
    private final List<Voters> observed = new ArrayList<>();
    private final List<SimulatedMember> stopped = new ArrayList<>();
    private final Queue<SimulatedMember> due = new ArrayDeque<>();
    private final Set<Long> removedBefore;
    private final Set<Long> spoiledBefore;
    private int shuttingDown;

    StopTrial(World world, Optional<Machines> machines) {
        this.world = world;
        this.machines = machines;
        this.random = world.random(world.timeline().nanos());
        this.removedBefore = idsOf(StopTrial::isRemoved);
        this.spoiledBefore = idsOf(member -> member.data().isSpoiled());
        // A crash that is still to come would be a fault after the grant.
        machines.ifPresent(all -> all.all().forEach(machine -> machine.crashAfter(0)));
        world.members().forEach(member -> member.data().disk().stopAtForce(Integer.MAX_VALUE));
    }

    World world() {
        return world;
    }

    RandomGenerator random() {
        return random;
    }

    static boolean responds(SimulatedMember member) {
        return member.isRunning() && !member.process().isPaused();
    }

    /// Never completes if the member ends first.
    CompletableFuture<Voters> observe(SimulatedMember observer) {
        return observer.member().observe().thenApply(Observation::judge).thenApply(seen -> {
            world.tell("member " + observer.id() + " observes the voters " + seen.ids() + " with the weaknesses "
                    + seen.weaknesses().stream().map(Weakness::text).toList());
            observed.add(seen);
            return seen;
        });
    }

    /// Whether the cluster has one voter or is meant to have two, which reboot although that costs the quorum.
    boolean isSmall() {
        return observed.stream().anyMatch(seen -> seen.isSmall() || seen.ids().size() == 1);
    }

    /// Whether a heap has filled since the trial began, so that the cluster refuses writes even without a stop.
    boolean lacksQuorumWithRoom() {
        Voters last = observed.getLast();
        Set<Long> full = idsOf(member -> member.heap().isLimited());
        // An observer that is cut off from a member does not see its shortage.
        full.removeIf(id -> observed.stream()
                .noneMatch(seen -> seen.having(kind -> kind == Kind.NO_SPACE).contains(id)));
        long fit = idsOf(member -> last.ids().contains(member.id())
                        && (member.isRunning() || stopped.contains(member))
                        && !full.contains(member.id()))
                .size();
        return !full.isEmpty() && fit < last.quorum();
    }

    /// Whether the last observer has reached no quorum, also with the members that have stopped since.
    boolean hasSeenNoQuorum() {
        Voters last = observed.getLast();
        Set<Long> down = last.having(kind -> kind == Kind.DOWN);
        return last.ids().stream()
                        .filter(id -> !down.contains(id) || stopped.stream().anyMatch(member -> member.id() == id))
                        .count()
                < last.quorum();
    }

    boolean hasSeenFullMember() {
        return observed.stream()
                .anyMatch(seen -> seen.first(kind -> kind == Kind.NO_SPACE).isPresent());
    }

    /// Empty if there is no response in time.
    <T> Optional<T> await(CompletableFuture<T> response) {
        return runUntil(response::isDone, RESPONSE_NANOS) ? Optional.ofNullable(response.join()) : Optional.empty();
    }

    /// Returns false if the time is over first.
    boolean runUntil(BooleanSupplier done, long nanos) {
        long limit = world.timeline().nanos() + nanos;
        while (!done.getAsBoolean() && world.timeline().nanos() < limit) {
            world.runUntil(world.timeline().nanos() + STEP_NANOS);
            while (!due.isEmpty()) {
                stop(due.remove());
                shuttingDown--;
            }
            world.check();
        }
        return done.getAsBoolean();
    }

    /// Stops a member after the time that a shutdown takes. May be called from a member's task.
    void stopSoon(SimulatedMember member) {
        shuttingDown++;
        world.timeline().after(random.nextLong(SHUTDOWN_NANOS_MAX), () -> due.add(member));
    }

    /// Stops a member in an orderly way, or cuts its power.
    void stop(SimulatedMember member) {
        world.tell("member " + member.id() + " was released, and stops");
        stopped.add(member);
        if (machines.isPresent()) {
            // A copy would look like a member that has moved.
            machines.get().copies().forEach(SimulatedMachine::destroy);
            machines.get().holding(member.id()).ifPresent(SimulatedMachine::switchOff);
            return;
        }
        if (random.nextInt(3) == 0) {
            member.stop();
        }
        member.losePower();
    }

    /// Waits for the shutdowns, and returns the number of stopped members.
    int awaitStops() {
        var _ = runUntil(() -> shuttingDown == 0, Long.MAX_VALUE / 2);
        return stopped.size();
    }

    /// @param recorded whether the stops are in the log, where a retirement that begins later must see them
    /// @param grant a sentence that says who has released the members
    void expectWrite(boolean recorded, String grant) {
        if (!new PromisedWrite(world).succeeds()) {
            Item excuse = excuse(recorded)
                    .orElseThrow(() -> new Violation(grant + ", and the cluster commits no write without members "
                            + stopped.stream().map(SimulatedMember::id).toList()));
            world.tell("no write is committed, because of " + excuse);
            world.coverage().count(excuse);
        }
    }

    /// Starts the stopped members again.
    void restart() {
        stopped.stream().filter(member -> !member.hasLeft()).forEach(SimulatedMember::start);
    }

    // What no observer could know.
    private Optional<Item> excuse(boolean recorded) {
        if (isUnreported(spoiledBefore, Kind.DAMAGED)) {
            return Optional.of(Item.UNNOTICED_DAMAGE);
        }
        if (isUnreported(idsOf(member -> member.heap().isLimited()), Kind.NO_SPACE)) {
            return Optional.of(Item.LATER_FULL_HEAP);
        }
        // A disk shows its speed only while it writes.
        if (isUnreported(idsOf(member -> member.extraForceNanos() >= SLOW_FORCE_NANOS), Kind.BUSY)) {
            return Optional.of(Item.IDLE_SLOW_DISK);
        }
        if (!world.histories().all().stream().allMatch(history -> WorkingQuorum.mustServe(world, history))) {
            return Optional.of(Item.REFUSING_HISTORY);
        }
        if (hasSlowLink()) {
            return Optional.of(Item.SLOW_LINK);
        }
        if (hasSilentOldCaller()) {
            return Optional.of(Item.SILENT_OLD_CALLER);
        }
        // An operator's `member remove` does not ask the rule.
        Set<Long> removed = idsOf(member -> isRemoved(member) && !removedBefore.contains(member.id()));
        return (!recorded || machines.isEmpty()) && isUnreported(removed, Kind.STOPPING)
                ? Optional.of(Item.LATER_REMOVAL)
                : Optional.empty();
    }

    // Members report whether they are connected, and not how long a round trip takes or how much a link carries.
    private boolean hasSlowLink() {
        List<Long> left = world.members().stream()
                .filter(SimulatedMember::isRunning)
                .map(SimulatedMember::machine)
                .toList();
        return left.stream().anyMatch(world.network()::isThrottled)
                || left.stream().anyMatch(one -> left.stream()
                        .anyMatch(other -> !one.equals(other)
                                && world.network().roundTripNanos(one, other, 0) > WorkingQuorum.ROUND_TRIP_NANOS_MAX));
    }

    // Releases before 0.4.0 send nothing on an idle connection, so dropped packets go unnoticed there.
    private boolean hasSilentOldCaller() {
        List<SimulatedMember> left =
                world.members().stream().filter(SimulatedMember::isRunning).toList();
        return left.stream()
                .filter(old -> !old.runsVersion(Feature.SINGLE_CONNECTION.version()))
                .anyMatch(old -> left.stream()
                        .anyMatch(other -> !world.network().mayDial(old.machine(), other.machine())
                                && world.network().mayDial(other.machine(), old.machine())));
    }

    // Whether one of these members was left running, and has seemed fit to an observer.
    private boolean isUnreported(Set<Long> members, Kind weakness) {
        return members.stream()
                .filter(id -> stopped.stream().noneMatch(member -> member.id() == id))
                .anyMatch(id -> observed.stream()
                        .anyMatch(seen -> seen.ids().contains(id)
                                && !seen.having(kind -> kind == weakness || kind.isAbsence())
                                        .contains(id)));
    }

    private static boolean isRemoved(SimulatedMember member) {
        return member.hasLog() && member.history().isRemoved(member.id());
    }

    private Set<Long> idsOf(Predicate<SimulatedMember> wanted) {
        Set<Long> ids = new HashSet<>();
        world.members().stream().filter(wanted).forEach(member -> ids.add(member.id()));
        return ids;
    }
}
