package io.muster.keyspace.server.simulation;

import io.muster.keyspace.membership.MemberInfo;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Members that return with their disks at other addresses, and the check that the log follows them.
final class AddressChanges {
    private static final long HINT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final World world;
    private final Set<SimulatedMember> moved = new HashSet<>();
    private final Map<SimulatedMember, OldDisk> oldDisks = new HashMap<>();
    private boolean hinted;

    /// An image of a member's disk from before its last move.
    private record OldDisk(UncheckedMachine machine, MemberInfo self) {}

    AddressChanges(World world) {
        this.world = world;
    }

    void perform(Move move) {
        switch (move.kind()) {
            case HINTS -> {
                world.tell(move.text());
                hinted = true;
                hint();
            }
            case MOVE -> move(move);
            default -> startOldDisk(move);
        }
    }

    /// Whether the log and all running members know a member at this URL.
    boolean isListedAt(SimulatedMember member, String url) {
        SimulatedHistory history = member.history();
        return Stream.concat(
                                history.log().image().members().member(member.id()).stream(),
                                world.members().stream()
                                        .filter(other -> other.isRunning()
                                                && !history.isRemoved(other.id())
                                                && other.history().origin().equals(history.origin()))
                                        .flatMap(other -> other.member().members().stream()))
                        .allMatch(listed ->
                                listed.id() != member.id() || listed.peerUrls().equals(List.of(url)))
                && !(member.isRunning() && member.member().addresses().moved());
    }

    boolean hasMoved(SimulatedMember member) {
        return moved.contains(member);
    }

    /// Whether a member of these may first have to be found.
    boolean involves(List<SimulatedMember> members) {
        return members.stream().anyMatch(moved::contains);
    }

    /// Whether the faults let two members find each other.
    boolean mayFind(SimulatedMember one, SimulatedMember other) {
        if (!involves(List.of(one, other))) {
            return true;
        }
        // A process that hangs at an old address may be the member itself.
        return world.network().mayDial(one.id(), other.id())
                && world.network().mayDial(other.id(), one.id())
                && world.members().stream()
                        .noneMatch(each -> each.isUp() && each.process().isPaused())
                && (hinted
                        || lists(one, other)
                        || lists(other, one)
                        || asks(one, other)
                        || asks(other, one)
                        || world.members().stream().anyMatch(third -> asks(one, third) && asks(other, third)));
    }

    // A member that is moving asks at all listed URLs, whoever has them now.
    private boolean asks(SimulatedMember member, SimulatedMember other) {
        return member != other
                && member.isRunning()
                && other.isRunning()
                && member.member().addresses().moved()
                && world.network().mayDial(member.id(), other.id())
                && member.member().members().stream()
                        .anyMatch(each -> each.peerUrls().equals(other.info().peerUrls()));
    }

    /// Whether these members list all that have moved at their present peer and client URLs.
    boolean areListed(List<SimulatedMember> members) {
        return members.stream()
                .filter(moved::contains)
                .allMatch(mover -> mover.isRunning()
                        && !mover.member().addresses().moved()
                        && members.stream()
                                .allMatch(each -> each.isRunning()
                                        && each.member().members().contains(mover.info())));
    }

    private static boolean lists(SimulatedMember member, SimulatedMember other) {
        return member.isRunning()
                && member.member().members().stream()
                        .anyMatch(each -> each.id() == other.id()
                                && each.peerUrls().equals(other.info().peerUrls()));
    }

    private void hint() {
        List<String> urls = world.members().stream()
                .flatMap(member -> member.info().peerUrls().stream())
                .toList();
        world.members().stream().filter(SimulatedMember::isRunning).forEach(member -> member.member()
                .hint("simulation", urls));
        world.timeline().after(HINT_NANOS, this::hint);
    }

    // A member that has the address gets the other one's.
    private void move(Move move) {
        SimulatedMember member = world.member(move.number(0));
        MemberInfo address = World.info(move.number(1));
        List<SimulatedMember> occupants = world.members().stream()
                .filter(each -> each.info().peerUrls().equals(address.peerUrls()))
                .toList();
        if (member == null
                || occupants.contains(member)
                || !mayMove(member)
                || !occupants.stream().allMatch(AddressChanges::mayMove)) {
            return;
        }
        world.tell(move.text());
        world.clones().stopRivals();
        MemberInfo former = member.info();
        occupants.forEach(occupant -> relocate(occupant, former));
        relocate(member, address);
    }

    // Damage would otherwise cost it its disk, and it would start again from the initial list.
    private static boolean mayMove(SimulatedMember member) {
        return member.hasLog()
                && !member.hasLeft()
                && member.data().files().history().isPresent()
                && (member.data().knowsRepairs() || !member.data().isSpoiled());
    }

    private void relocate(SimulatedMember member, MemberInfo address) {
        member.losePower();
        oldDisks.remove(member);
        if (!member.data().isSpoiled() && !moved.contains(member)) {
            long machine = Clones.machineOf((int) member.id());
            oldDisks.put(
                    member, new OldDisk(UncheckedMachine.withCopy(world, machine, member.data(), true), member.info()));
        }
        moved.add(member);
        member.moveTo(new MemberInfo(member.id(), member.info().name(), address.peerUrls(), address.clientUrls()));
    }

    private void startOldDisk(Move move) {
        SimulatedMember member = world.member(move.number(0));
        OldDisk disk = member == null ? null : oldDisks.remove(member);
        if (member == null || disk == null) {
            return;
        }
        MemberInfo address = move.number(1) == 1 ? World.info(Clones.machineOf((int) member.id())) : disk.self;
        // A member that lists the old URL, or may do so after a restart, must take the old disk for the member.
        List<SimulatedMember> witnesses = world.members().stream()
                .filter(each -> each != member && !each.hasLeft())
                .toList();
        if (!witnesses.isEmpty()
                && witnesses.stream().allMatch(each -> lists(each, member))
                && world.network().machineAt(address.peerUrls().getFirst()).isEmpty()) {
            world.tell(move.text());
            world.clones().startOldDisk(member, disk.machine, address, witnesses);
        }
    }
}
