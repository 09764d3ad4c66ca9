package io.muster.keyspace.server.simulation;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.store.Tree;
import io.muster.member.MemberProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One schedule in its world, from the first start of the members to a healthy cluster.
final class Simulation {
    private static final Key DIRECTORY = Key.of("/d");

    private final Schedule schedule;
    private final Story story = new Story();
    private final Sites sites;
    // Those of the site that the moves are for.
    private World world;
    private Operator operator;
    private final NarrowLinks links;
    private final Optional<Machines> machines;
    private final Optional<MachineFaults> faults;
    private final Availability availability;
    private int writes;
    private long burstEntries;
    // The schedule stands still during each availability check.
    private long delayMillis;
    private @Nullable Move diskTrial;
    private @Nullable Move releaseTrial;
    private @Nullable Drill drill;
    private long lastNetworkFaultNanos = -PromisedWrite.NOTICE_NANOS;

    private Simulation(Schedule schedule) {
        this.schedule = schedule;
        Optional<Move> userData = schedule.moves().stream()
                .filter(move -> move.kind() == Move.Kind.MACHINES)
                .findFirst();
        this.world = new World(schedule.seed(), userData.isPresent() ? 0 : schedule.members(), story);
        this.operator = new Operator(world);
        this.sites = new Sites(world, operator);
        this.links = new NarrowLinks(world, schedule);
        this.machines = userData.map(move -> new Machines(
                world, schedule.members(), List.of(Machines.Source.values()).get(move.number(0)), move.number(1) == 1));
        this.faults = machines.map(all -> new MachineFaults(world, all));
        this.availability = new Availability(world);
    }

    /// The result of a run.
    ///
    /// @param violation what went wrong; null when nothing did
    /// @param steps the number of events
    /// @param acknowledged the number of acknowledged operations
    /// @param story what happened
    record Result(
            @Nullable String violation,
            long steps,
            long acknowledged,
            Availability.Figures availability,
            Coverage coverage,
            List<String> story) {}

    static Result run(Schedule schedule) {
        Simulation simulation = new Simulation(schedule);
        String violation = null;
        try {
            simulation.play();
        } catch (Violation e) {
            violation = e.getMessage();
            simulation.world.tell(violation);
        } finally {
            simulation.world.timeline().endThreads();
        }
        return new Result(
                violation,
                simulation.world.timeline().steps(),
                simulation.world.clients().acknowledged()
                        + simulation.world.v3().acknowledged(),
                simulation.availability.figures(),
                simulation.world.coverage(),
                simulation.story.lines());
    }

    /// What is wrong after a schedule, given as text; null when nothing is.
    static @Nullable String violationOf(String schedule) {
        return run(Schedule.parse(schedule.lines().toList())).violation();
    }

    private void play() {
        Map<Boolean, List<Move>> moves =
                schedule.moves().stream().collect(Collectors.partitioningBy(Simulation::precedesStart));
        moves.getOrDefault(true, List.of()).forEach(this::perform);
        world.members().forEach(SimulatedMember::start);
        machines.ifPresent(all -> all.all().forEach(SimulatedMachine::switchOn));
        for (Move planned : moves.getOrDefault(false, List.of())) {
            Move move = planned.later(delayMillis);
            world.runUntil(TimeUnit.MILLISECONDS.toNanos(move.millis()));
            if (machines.filter(all -> all.checks().isExcused()).isPresent()) {
                return;
            }
            if (move.namesLeader()) {
                world.leader().ifPresent(leader -> perform(move.withFirst((int) leader.machine())));
            } else {
                perform(move);
            }
            world.check();
        }
        world.backups().ifPresent(backups -> backups.target().heal());
        if (machines.isPresent()) {
            faults.orElseThrow().end();
            new HealingWait(world, machines.get()).afterFaults().ifPresent(healed -> {
                new Recovery(world, operator).confirm(healed);
                tryRelease();
            });
            sites.checkBackup();
            return;
        }
        if (!sites.recover()) {
            return;
        }
        if (drill != null) {
            drill.awaitEnd();
        }
        tryRelease();
        if (diskTrial != null) {
            new DiskTrial(world, diskTrial).run();
        }
    }

    private void tryRelease() {
        if (releaseTrial != null) {
            new ReleaseTrial(world, machines, releaseTrial).run();
        }
    }

    private static boolean precedesStart(Move move) {
        return move.millis() == 0
                && (move.kind() == Move.Kind.VERSION
                        || move.kind() == Move.Kind.PRODUCTION_SIZES
                        || move.kind() == Move.Kind.RESTORE_AFTER
                        || move.kind() == Move.Kind.TARGET);
    }

    private void perform(Move move) {
        long before = world.timeline().nanos();
        if (MachineFaults.OF_THE_NETWORK.contains(move.kind())) {
            lastNetworkFaultNanos = before;
        }
        if (faults.isPresent() && faults.get().perform(move)) {
            delayMillis += TimeUnit.NANOSECONDS.toMillis(world.timeline().nanos() - before);
            return;
        }
        switch (move.kind()) {
            case WRITE, BURST, LARGE, READ, USER, BACKUP, CALL, WATCH, STOP, PAUSE -> {
                SimulatedMember member = world.onMachine(move.number(0));
                if (member != null && member.isRunning()) {
                    ask(member, move);
                }
            }
            case ADD,
                    REMOVE,
                    RETIRE,
                    SAVE,
                    EMPTY,
                    ROT,
                    ROT_END,
                    LOSE_SECTOR,
                    ROT_V3,
                    WIPE,
                    RESTORE,
                    FORCE_NEW_CLUSTER,
                    CONFIRM_NEW -> {
                SimulatedMember member = world.onMachine(move.number(0));
                if (member != null) {
                    operator.perform(move, member);
                }
            }
            case KILL, POWER, VERSION, START, KILL_AT_FORCE, FAIL_AT_FORCE, SLOW, HEAP, CLOCK -> {
                SimulatedMember member = world.onMachine(move.number(0));
                if (member != null) {
                    treat(member, move);
                }
            }
            case DRILL -> {
                SimulatedMember member = world.onMachine(move.number(0));
                if (member != null && drill == null && Drill.isPossible(member)) {
                    tell(move);
                    drill = Drill.begin(world, member, move.number(1), move.number(2));
                }
            }
            case STALL_V3 -> {
                SimulatedMember member = world.onMachine(move.number(0));
                if (member != null && member.isRunning()) {
                    tell(move);
                    member.process().stallV3(TimeUnit.MILLISECONDS.toNanos(move.number(1)));
                }
            }
            case TRY_SLOW_WAL, TRY_STALLED_V3, TRY_SLOW_ELECTION -> diskTrial = move;
            case TRY_RELEASE -> releaseTrial = move;
            case TRY_CLOCKS -> sites.planWrongClocks(move.number(0));
            case STOP_RELEASED, LEAVE, REBOOT, SIGTERM -> {
                new StopChecks(world, operator, machines).perform(move, lastNetworkFaultNanos);
                delayMillis += TimeUnit.NANOSECONDS.toMillis(world.timeline().nanos() - before);
            }
            case EXPECT_WRITE -> {
                long begin = world.timeline().nanos();
                availability.expectWrite();
                delayMillis += TimeUnit.NANOSECONDS.toMillis(world.timeline().nanos() - begin);
            }
            case PRODUCTION_SIZES -> {
                tell(move);
                world.useSizes(MemberSizes.ofProduction(move.number(0)));
            }
            case ISOLATE -> {
                tell(move);
                isolate(move.number(0), move.number(1));
            }
            case MACHINES -> tell(move);
            case SPARE,
                    DESTROY,
                    CRASH_AT_STEP,
                    READDRESS,
                    SWAP_ADDRESSES,
                    IMAGE,
                    ROLL_BACK,
                    BOOT_IMAGE,
                    READD,
                    REFUSE_TLS,
                    DISCOVERY_DOWN,
                    DISCOVERY_BUSY,
                    DISCOVERY_UP,
                    DISCOVERY_EMPTY,
                    DISCOVERY_BACKUP,
                    DISCOVERY_RESTORE,
                    DELETE_TOKEN,
                    REPEAT_TOKEN,
                    SEIZE_TOKEN,
                    RESTORE_AFTER,
                    LOSE_MEMBERS,
                    LOSE_EMPTY,
                    STRAND,
                    HOOK,
                    ROLL,
                    SURGE,
                    FAIL_OVER,
                    OUST,
                    DISMISS,
                    STRANGER,
                    DOCTOR -> world.tell("left out, because the schedule has no machines: " + move.text());
            case TARGET,
                    TARGET_DOWN,
                    TARGET_CUT,
                    TARGET_SLOW,
                    TARGET_FLAKY,
                    TARGET_UP,
                    CHECK_BACKUP,
                    IMAGE_ALL,
                    BOOT_IMAGES,
                    LOSE_ALL,
                    VISIT,
                    RESTORE_BACKUP,
                    START_EMPTY,
                    DROP_TIMELINE -> {
                Sites.Site site = sites.perform(move);
                world = site.world();
                operator = site.operator();
            }
            case BLACKOUT -> {
                tell(move);
                world.members().forEach(SimulatedMember::losePower);
            }
            case CUT -> {
                tell(move);
                world.network().cut(move.number(0), move.number(1));
            }
            case CLOSE_PORT -> {
                tell(move);
                world.network().closePort(move.number(0), move.number(1) == 1);
            }
            case BLOCK_DIALLING -> {
                tell(move);
                world.network().blockDialling(move.number(0), move.number(1) == 1);
            }
            case CLONE -> world.clones().start(move);
            case MOVE, HINTS, OLD_DISK -> world.addresses().perform(move);
            case DELAY -> {
                tell(move);
                world.network().delay(move.number(0), move.number(1), TimeUnit.MILLISECONDS.toNanos(move.number(2)));
            }
            case THROTTLE -> {
                tell(move);
                world.network().throttle(move.number(0), move.number(1));
            }
            case NARROW -> {
                tell(move);
                links.narrow(move.number(0));
            }
            case LATENCY -> {
                tell(move);
                world.network().takes((int) TimeUnit.MILLISECONDS.toNanos(move.number(0)));
            }
            case FORCE -> {
                tell(move);
                int nanos = (int) TimeUnit.MILLISECONDS.toNanos(move.number(0));
                world.members().forEach(member -> member.forceTakes(nanos));
            }
            case LAG -> {
                tell(move);
                world.v3().tasksTake((int) TimeUnit.MILLISECONDS.toNanos(move.number(0)));
            }
            case HEAL -> {
                tell(move);
                world.network().heal();
            }
        }
    }

    private void isolate(long first, int more) {
        List<Long> others = new ArrayList<>();
        machines.map(all -> all.all().stream().map(SimulatedMachine::number))
                .orElseGet(() -> world.members().stream().map(SimulatedMember::id))
                .filter(id -> id != first)
                .forEach(others::add);
        List<Long> isolated = new ArrayList<>(List.of(first));
        while (isolated.size() <= more && !others.isEmpty()) {
            isolated.add(others.removeFirst());
        }
        for (long inside : isolated) {
            for (long outside : others) {
                world.network().cut(inside, outside);
                world.network().cut(outside, inside);
            }
        }
    }

    private void ask(SimulatedMember member, Move move) {
        switch (move.kind()) {
            case WRITE -> {
                var _ = world.clients()
                        .write(member, command(move, member.history().log()), move.millis() + move.number(3));
            }
            case BURST -> {
                tell(move);
                for (int i = 0; i < move.number(1); i++) {
                    MemberProbe.append(member.member(), ++burstEntries);
                }
            }
            case LARGE -> links.write(member, move.number(1));
            case READ -> world.clients().read(member, key(move.number(1)));
            case USER ->
                world.clients()
                        .change(
                                member,
                                member.member()
                                        .change(new AccessChange.PutUser("user" + move.number(1), "hash", null)));
            case BACKUP -> world.clients().backUp(member, _ -> {});
            case CALL -> world.v3().call(member, move);
            case WATCH -> world.v3().watch(member, move);
            case STOP -> {
                tell(move);
                member.stop();
            }
            default -> {
                tell(move);
                member.pause(TimeUnit.MILLISECONDS.toNanos(move.number(1)));
            }
        }
    }

    private void treat(SimulatedMember member, Move move) {
        switch (move.kind()) {
            case VERSION -> {
                tell(move);
                member.supportUpTo(move.number(1));
            }
            case START -> {
                if (!member.isUp() && !member.hasLeft()) {
                    tell(move);
                    member.start();
                }
            }
            case HEAP -> {
                tell(move);
                member.heap().limitTo(move.number(1));
            }
            case CLOCK -> {
                tell(move);
                world.clients().trustNoClock();
                member.setClock(Duration.ofMillis(move.number(1)));
            }
            case SLOW -> {
                tell(move);
                member.slowDisk(TimeUnit.MILLISECONDS.toNanos(move.number(1)));
            }
            default -> {
                if (member.isUp()) {
                    tell(move);
                    end(member, move);
                }
            }
        }
    }

    private static void end(SimulatedMember member, Move move) {
        switch (move.kind()) {
            case KILL -> member.kill();
            case POWER -> member.losePower();
            default -> member.endAtForce(move.number(1), move.kind() == Move.Kind.FAIL_AT_FORCE);
        }
    }

    private KeyCommand command(Move move, CommittedLog log) {
        Key key = key(move.number(1));
        String value = "v" + ++writes;
        Duration ttl = move.number(3) == 0 ? null : Duration.ofMillis(move.number(3));
        Tree last = log.at(key, log.storeIndex());
        Condition unchanged = new Condition("", last == null ? 1 : last.modifiedIndex());
        return switch (move.number(2)) {
            case 0 -> new Command.Create(key, false, value, ttl);
            case 1 -> new Command.CreateInOrder(Key.of("/queue"), false, value, ttl);
            case 2 -> new Command.Delete(key, false, false);
            case 3 -> new Command.CompareAndSwap(key, value, ttl, unchanged, false);
            case 4 -> new Command.CompareAndDelete(key, unchanged);
            case 5 -> new Command.Update(key, false, value, ttl, false);
            case 6 -> new Command.Set(DIRECTORY, true, "", ttl, false);
            case 7 -> new Command.Delete(DIRECTORY, true, true);
            default -> new Command.Set(key, false, value, ttl, false);
        };
    }

    // Every other key is in a directory.
    private static Key key(int number) {
        return Key.of((number % 2 == 0 ? "/" : DIRECTORY.path() + "/") + "k" + number);
    }

    private void tell(Move move) {
        world.tell(move.text());
    }
}
