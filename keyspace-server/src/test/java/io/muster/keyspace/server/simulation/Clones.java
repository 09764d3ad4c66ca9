package io.muster.keyspace.server.simulation;

import io.muster.consensus.Promise;
import io.muster.host.loop.SimulatedProcess;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.replica.MemberSettings;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Copies of members' disks that run at other addresses, and the check that none takes part in its original's
/// place. The copy of member N runs on machine 100 + N, which other faults can name.
///
/// A copy that tries to move is switched off before the faults would make that a legitimate move.
final class Clones {
    private static final int FIRST_MACHINE = 100;
    private static final int MOVING = 2;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final World world;
    private final Map<Long, UncheckedMachine> running = new HashMap<>();
    private final Set<UncheckedMachine> rivals = new HashSet<>();

    Clones(World world) {
        this.world = world;
    }

    static int machineOf(int member) {
        return FIRST_MACHINE + member;
    }

    /// Copies a disk as it is now, and starts the copy in place of an earlier one.
    void start(Move move) {
        SimulatedMember original = world.member(move.number(0));
        // Without a log, it is a second new member rather than a copy.
        if (original == null || !original.hasLog() || original.data().isSpoiled()) {
            return;
        }
        world.tell(move.text());
        long machine = machineOf(move.number(0));
        boolean image = move.number(1) == 1;
        UncheckedMachine copy = UncheckedMachine.withCopy(world, machine, original.data(), image);
        replace(machine, copy);
        MemberSettings settings = settingsAt(original, move.number(2) == 0 ? original.info() : World.info(machine));
        // Two processes that both want to move wait for the operator.
        boolean moves = move.number(2) == MOVING
                && original.isUp()
                && !world.addresses().hasMoved(original);
        // An image runs on another host, and copied files on the same one.
        copy.start(moves ? settings.withNamedPeers() : settings, image ? machine : original.id());
        if (moves && original.isUp()) {
            SimulatedProcess process = original.process();
            watch(copy, () -> knowsItself(copy) || (!process.isEnded() && isNoticeable(original, machine)));
        } else if (moves) {
            copy.kill();
        }
    }

    /// Starts an image from before a member's move, for as long as the others keep running.
    void startOldDisk(
            SimulatedMember member, UncheckedMachine image, MemberInfo address, List<SimulatedMember> others) {
        long machine = machineOf((int) member.id());
        List<SimulatedProcess> processes =
                others.stream().map(SimulatedMember::process).toList();
        replace(machine, image);
        image.start(
                settingsAt(member, address).withNamedPeers(),
                machine,
                address.peerUrls().getFirst());
        watch(image, () -> processes.stream().noneMatch(SimulatedProcess::isEnded));
    }

    /// Checks the frames of a copy that something else starts.
    void add(long machine, UncheckedMachine copy) {
        running.put(machine, copy);
    }

    /// Switches off the copies that would rightly hold up a move.
    void stopRivals() {
        rivals.stream().filter(copy -> !knowsItself(copy)).forEach(UncheckedMachine::kill);
    }

    private void replace(long machine, UncheckedMachine copy) {
        UncheckedMachine earlier = running.put(machine, copy);
        if (earlier != null) {
            earlier.kill();
        }
    }

    private static MemberSettings settingsAt(SimulatedMember original, MemberInfo urls) {
        return original.settings(new MemberInfo(original.id(), urls.name(), urls.peerUrls(), urls.clientUrls()), false);
    }

    private void watch(UncheckedMachine copy, BooleanSupplier mayRun) {
        if (copy.member().isPresent() && mayRun.getAsBoolean()) {
            rivals.add(copy);
            world.timeline().after(LOOK_NANOS, () -> watch(copy, mayRun));
        } else {
            rivals.remove(copy);
            copy.kill();
        }
    }

    private static boolean knowsItself(UncheckedMachine copy) {
        return copy.member()
                .flatMap(member -> member.addresses().obstacle())
                .filter(obstacle -> obstacle.problem().contains("outdated copy"))
                .isPresent();
    }

    // The copy reaches the original, or only members that do.
    private boolean isNoticeable(SimulatedMember original, long machine) {
        return original.isRunning()
                && (world.network().mayDial(machine, original.id())
                        || (world.members().size() > 1
                                && world.members().stream()
                                        .filter(each -> each != original
                                                && world.network().mayDial(machine, each.id()))
                                        .allMatch(each -> each.isRunning()
                                                && each.member().isConnected(original.id()))));
    }

    /// Checks a frame that one machine has accepted from another.
    void check(long from, long to, ByteBuffer frame) {
        if (!running.containsKey(from) && !running.containsKey(to)) {
            return;
        }
        String what =
                switch (Promise.in(frame)) {
                    case Promise.Voted _ -> "a vote";
                    case Promise.Appended _ -> "an acknowledgement";
                    case null -> "a frame of kind " + frame.get(0);
                };
        world.found(name(to) + " takes " + what + " from " + name(from));
    }

    private String name(long machine) {
        return running.containsKey(machine) ? "the copy on machine " + machine : "the member on machine " + machine;
    }
}
