package io.muster.keyspace.server.simulation;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.Tree;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One schedule in its world, from the first start of the members to a healthy cluster.
final class Simulation {
    private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MEMBERS_MAX = 7;

    private final Schedule schedule;
    private final Story story = new Story();
    // The longest time to live, and what it takes to expire a key.
    private static final long LIFETIME_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final Key DIRECTORY = Key.of("/d");

    private final World world;

    // Disks that were replaced, and do not have all yet that was committed at that time.
    private final Map<Long, Long> emptied = new HashMap<>();
    // Members that somebody wanted to remove. Whether they are, the keyspace says.
    private final Set<Long> unwanted = new HashSet<>();
    private long nextMember;
    private int writes;

    private Simulation(Schedule schedule) {
        this.schedule = schedule;
        this.world = new World(schedule.seed(), schedule.members(), story);
        this.nextMember = schedule.members() + 1L;
    }

    /// The result of a run.
    ///
    /// @param violation what went wrong; null when nothing did
    /// @param steps the number of events
    /// @param acknowledged the number of acknowledged operations
    /// @param story what happened
    record Result(@Nullable String violation, long steps, long acknowledged, List<String> story) {}

    static Result run(Schedule schedule) {
        Simulation simulation = new Simulation(schedule);
        String violation = null;
        try {
            simulation.play();
        } catch (Violation e) {
            violation = e.getMessage();
            simulation.world.tell(violation);
        }
        return new Result(
                violation,
                simulation.world.timeline().steps(),
                simulation.world.clients().acknowledged(),
                simulation.story.lines());
    }

    /// What is wrong after a schedule, given as text; null when nothing is.
    static @Nullable String violationOf(String schedule) {
        return run(Schedule.parse(schedule.lines().toList())).violation();
    }

    private void play() {
        world.members().forEach(SimulatedMember::start);
        for (Move move : schedule.moves()) {
            runUntil(TimeUnit.MILLISECONDS.toNanos(move.millis()));
            perform(move);
            world.check();
        }
        recover();
    }

    private void runUntil(long nanos) {
        while (world.timeline().runNext(nanos)) {
            // Each member is checked after each of its tasks.
        }
    }

    private void perform(Move move) {
        switch (move.kind()) {
            case WRITE, READ, USER, BACKUP, STOP, ADD, REMOVE, PAUSE -> {
                SimulatedMember member = world.member(move.number(0));
                if (member != null && member.isRunning()) {
                    ask(member, move);
                }
            }
            case KILL, POWER, EMPTY, ROT, START, KILL_AT_FORCE, FAIL_AT_FORCE, SLOW, CLOCK -> {
                SimulatedMember member = world.member(move.number(0));
                if (member != null) {
                    treat(member, move);
                }
            }
            case BLACKOUT -> {
                tell(move);
                world.members().forEach(SimulatedMember::losePower);
            }
            case CUT -> {
                tell(move);
                world.network().cut(move.number(0), move.number(1));
            }
            case DELAY -> {
                tell(move);
                world.network().delay(move.number(0), move.number(1), TimeUnit.MILLISECONDS.toNanos(move.number(2)));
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
            case HEAL -> {
                tell(move);
                world.network().heal();
            }
        }
    }

    private void ask(SimulatedMember member, Move move) {
        switch (move.kind()) {
            case WRITE -> world.clients().write(member, command(move), move.millis() + move.number(3));
            case READ -> world.clients().read(member, key(move.number(1)));
            case USER ->
                world.clients()
                        .change(member.member()
                                .change(new AccessChange.PutUser("user" + move.number(1), "hash", null)));
            case BACKUP -> world.clients().backUp(member);
            case STOP -> {
                tell(move);
                member.stop();
            }
            case PAUSE -> {
                tell(move);
                member.pause(TimeUnit.MILLISECONDS.toNanos(move.number(1)));
            }
            case ADD -> add(member);
            default -> remove(member, move.number(1));
        }
    }

    private void treat(SimulatedMember member, Move move) {
        switch (move.kind()) {
            case EMPTY -> {
                if (!member.isUp() && mayLose(member)) {
                    tell(move);
                    emptied.put(member.id(), world.committed().last());
                    member.loseDisk();
                }
            }
            case ROT -> {
                if (mayLose(member)) {
                    tell(move);
                    emptied.put(member.id(), world.committed().last());
                    member.spoilDisk();
                }
            }
            case START -> {
                if (!member.isUp() && !member.hasLeft()) {
                    tell(move);
                    member.start();
                }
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

    /// Whether a group that loses another disk, or member, could still have all that was acknowledged.
    private boolean mayLose(SimulatedMember member) {
        emptied.entrySet().removeIf(each -> {
            SimulatedMember other = world.member(each.getKey());
            return other != null && other.hasCaughtUp(each.getValue());
        });
        List<Set<Long>> groups = world.members().stream()
                .filter(SimulatedMember::isRunning)
                .map(other -> other.member().voters())
                .toList();
        Set<Long> lost = new HashSet<>(emptied.keySet());
        lost.addAll(unwanted);
        world.members().stream().filter(SimulatedMember::isLacking).forEach(other -> lost.add(other.id()));
        lost.removeIf(id -> groups.stream().noneMatch(group -> group.contains(id)));
        lost.add(member.id());
        int voters = groups.stream().mapToInt(Set::size).min().orElse(0);
        // Most founders without a log would found the cluster again.
        long founders = lost.stream().filter(id -> id <= schedule.members()).count();
        return world.committed().last() > 0
                && lost.size() <= (voters - 1) / 2
                && founders <= (schedule.members() - 1) / 2;
    }

    private KeyCommand command(Move move) {
        Key key = key(move.number(1));
        String value = "v" + ++writes;
        Duration ttl = move.number(3) == 0 ? null : Duration.ofMillis(move.number(3));
        Tree last = world.committed().at(key, world.committed().storeIndex());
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

    private void add(SimulatedMember via) {
        if (nextMember > MEMBERS_MAX) {
            return;
        }
        long id = nextMember++;
        MemberInfo joining = World.info(id);
        MemberInfo nameless = new MemberInfo(id, "", joining.peerUrls(), List.of());
        world.tell("member " + via.id() + " is asked to add member " + id);
        var change = via.member().change(new MemberChange.Add(nameless));
        world.clients().change(change);
        var _ = change.thenAccept(outcome -> {
            if (outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE) {
                List<MemberInfo> met = via.member().members();
                world.timeline().after(0, () -> world.join(joining, met).start());
            }
        });
    }

    private void remove(SimulatedMember via, long id) {
        SimulatedMember leaving = world.member(id);
        if (leaving == null || !mayLose(leaving) || !unwanted.add(id)) {
            return;
        }
        world.tell("member " + via.id() + " is asked to remove member " + id);
        world.clients().change(via.member().change(new MemberChange.Remove(id)));
    }

    private void tell(Move move) {
        world.tell(move.text());
    }

    // A member may still halt because of an earlier fault of its disk.
    private void goOn() {
        runUntil(world.timeline().nanos() + STEP_NANOS);
        world.members().forEach(member -> {
            if (!member.isUp() && !member.hasLeft()) {
                member.start();
            }
        });
    }

    /// Ends all faults, and waits until all members agree.
    private void recover() {
        world.tell("all faults end");
        world.network().heal();
        for (SimulatedMember member : List.copyOf(world.members())) {
            member.mendDisk();
            member.setClock(Duration.ZERO);
            if (!member.hasLeft()) {
                member.start();
            }
        }
        long limit = world.timeline().nanos() + RECOVERY_NANOS;
        while (!isWell()) {
            if (world.timeline().nanos() > limit) {
                throw new Violation("the members do not agree a minute after all faults have ended: " + state());
            }
            goOn();
        }
        limit = world.timeline().nanos() + LIFETIME_NANOS_MAX;
        while (hasTemporary(world.committed().image().root())) {
            if (world.timeline().nanos() > limit) {
                throw new Violation("keys have outlived their time");
            }
            goOn();
        }
        for (SimulatedMember member : world.members()) {
            if (member.isRunning()) {
                world.clients().backUp(member);
            }
        }
        runUntil(world.timeline().nanos() + STEP_NANOS);
        world.check();
    }

    private static boolean hasTemporary(Tree tree) {
        return tree.expiration() != null
                || (tree instanceof Tree.Directory directory
                        && directory.children().values().stream().anyMatch(Simulation::hasTemporary));
    }

    private boolean isWell() {
        Set<Long> gone = world.committed().image().members().removed();
        List<SimulatedMember> all = world.members().stream()
                .filter(member -> !gone.contains(member.id()))
                .toList();
        return all.stream().anyMatch(SimulatedMember::isLeader)
                && all.stream()
                        .allMatch(
                                member -> member.applied() == world.committed().last())
                && all.stream().allMatch(world.clients()::hasToldAll);
    }

    private String state() {
        StringBuilder state = new StringBuilder("committed " + world.committed().last());
        world.members().forEach(member -> state.append(", member ")
                .append(member.id())
                .append(member.isRunning() ? (member.isLeader() ? " leads at " : " at ") : " is down at ")
                .append(member.applied()));
        return state.toString();
    }
}
