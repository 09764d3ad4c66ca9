package io.muster.keyspace.server.simulation;

import io.muster.host.loop.SimulatedProcess;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.member.Member;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.PeerNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A machine with a disk, an address and settings. As the packaged units do, it restarts its program unless that has
/// given up. What the program becomes is decided by the start sequence of production.
final class SimulatedMachine {
    static final int REPLACE_AFTER_MILLIS = 4_000;

    private static final long BOOT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REBOOT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final long RESTART_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final World world;
    private final Machines machines;
    private final long number;
    private final String name;
    private final RandomGenerator random;
    private int address;
    private MachineFiles files = new MachineFiles();
    private @Nullable SimulatedMember member;
    private @Nullable Copy copy;
    private @Nullable MachineProcess process;
    private @Nullable Supplier<InitialCluster> addedTo;
    private String state = "has not booted";
    private int stepsUntilCrash;
    private long boots;
    private boolean on;
    private boolean lost;
    private boolean gaveUp;
    private boolean moved;
    private boolean heldByScript;
    private long displacedBoot;
    private boolean hasFormerMember;

    /// A disk at one instant.
    ///
    /// @param address that of its machine then
    record Image(int address, MachineFiles files, Optional<SimulatedMember.Image> member) {}

    private record Copy(SimulatedMachine original, Optional<SimulatedMember.Image> member, UncheckedMachine disk) {}

    SimulatedMachine(World world, Machines machines, long number, String name, int address) {
        this.world = world;
        this.machines = machines;
        this.number = number;
        this.name = name;
        this.random = world.random(-number);
        this.address = address;
        world.network().place(number, peerUrl());
    }

    static String peerUrl(int address) {
        return "https://10.0.0." + address + ":2380";
    }

    long number() {
        return number;
    }

    String name() {
        return name;
    }

    int address() {
        return address;
    }

    String peerUrl() {
        return peerUrl(address);
    }

    String clientUrl() {
        return "https://10.0.0." + address + ":2379";
    }

    MachineFiles files() {
        return files;
    }

    /// The member on its disk. Empty for a copy.
    Optional<SimulatedMember> member() {
        return Optional.ofNullable(member);
    }

    /// The data of the member on its disk, also for a copy.
    Optional<MemberData> data() {
        return copy == null
                ? member().map(SimulatedMember::data)
                : copy.member().map(SimulatedMember.Image::data);
    }

    /// Its program, while that runs.
    Optional<MachineProcess> process() {
        return Optional.ofNullable(process)
                .filter(running -> !running.scheduler().isEnded());
    }

    boolean isLost() {
        return lost;
    }

    boolean hasGivenUp() {
        return gaveUp;
    }

    boolean hasMoved() {
        return moved;
    }

    boolean isCopyOf(SimulatedMachine other) {
        return copy != null && copy.original() == other;
    }

    /// Whether a script has begun to replace its member, and the new one has no log yet.
    boolean isScripted() {
        return !lost
                && !gaveUp
                && (heldByScript
                        || (addedTo != null
                                && member().filter(own ->
                                                own.hasLog() && !own.history().isRemoved(own.id()))
                                        .isEmpty()));
    }

    boolean isAboutToCrash() {
        return stepsUntilCrash > 0;
    }

    /// What it does, in words.
    String state() {
        return lost ? "is lost" : "at " + peerUrl() + " " + state;
    }

    void report(String line) {
        if (!line.equals(state)) {
            state = line;
            world.tell(this + ": " + line);
        }
    }

    StartSettings settings() {
        ClusterSource source = addedTo != null ? new ClusterSource.Listed(addedTo.get()) : machines.source();
        return new StartSettings(
                name,
                List.of(peerUrl()),
                List.of(clientUrl()),
                true,
                Path.of("/var/lib/etcd"),
                source,
                addedTo != null,
                addedTo != null
                        ? new StartSettings.Joining.None()
                        : new StartSettings.Joining.Auto(Duration.ofMillis(REPLACE_AFTER_MILLIS)),
                source instanceof ClusterSource.Discovery ? ServerMode.MEMBER_ELSE_PROXY : ServerMode.MEMBER,
                false,
                ClusterRecord.LATEST_VERSION,
                Optional.of(new StartSettings.Secret(machines.size(), false)).filter(_ -> machines.hasSecret()),
                "--cluster-secret-file",
                machines.successions()
                        .flatMap(_ -> world.backups())
                        .map(backups -> new StartSettings.BackupUse(
                                "s3://simulated",
                                backups.settings().restoreAfter(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                Machines.CLUSTER_TOKEN)));
    }

    void switchOn() {
        if (!on && !lost) {
            on = true;
            gaveUp = false;
            startAfter(random.nextLong(BOOT_NANOS_MAX));
        }
    }

    /// Cuts the power.
    void switchOff() {
        on = false;
        end();
        member().ifPresent(SimulatedMember::losePower);
    }

    /// Kills the program, and keeps it from restarting.
    void stop() {
        on = false;
        end();
    }

    void destroy() {
        switchOff();
        lost = true;
    }

    void pause(long nanos) {
        process().ifPresent(running -> running.scheduler().pause(nanos));
    }

    /// @param steps 0 for never
    void crashAfter(int steps) {
        stepsUntilCrash = steps;
    }

    /// A step of its program has had its effect, and the program has not learned of that yet.
    void stepTaken() {
        if (stepsUntilCrash > 0 && --stepsUntilCrash == 0 && process().isPresent()) {
            world.tell(this + " loses its power");
            world.coverage().count(Item.CRASH);
            switchOff();
            on = true;
            startAfter(random.nextLong(REBOOT_NANOS_MAX));
        }
    }

    /// Switches it off, and gives it another address.
    void moveTo(int other) {
        switchOff();
        moved |= other != address;
        address = other;
        world.network().place(number, peerUrl());
    }

    Image image() {
        return new Image(address, files.copy(), member().map(SimulatedMember::image));
    }

    /// Switches it off, and replaces its disk.
    void rollBack(Image image) {
        switchOff();
        SimulatedMember former =
                image.member().map(SimulatedMember.Image::owner).orElse(null);
        if (member != null && member != former) {
            member.loseDisk();
        }
        image.member().ifPresent(saved -> saved.owner().rollBack(saved));
        member = former;
        files = image.files().copy();
    }

    void bootAsCopy(SimulatedMachine original, Image image) {
        UncheckedMachine disk = image.member()
                .map(saved -> UncheckedMachine.withCopy(world, number, saved.data(), true))
                .orElseGet(() -> UncheckedMachine.empty(world, number, Path.of("/copy")));
        copy = new Copy(original, image.member(), disk);
        files = image.files().copy();
        world.clones().add(number, disk);
        switchOn();
    }

    /// Stops the program for a script that runs before its next start.
    void yieldToScript() {
        heldByScript = true;
        end();
    }

    /// @param members gives `--initial-cluster` for each start
    void startAsAdded(Supplier<InitialCluster> members) {
        world.tell(this + " gets --initial-cluster-state=existing");
        addedTo = members;
        heldByScript = false;
        gaveUp = false;
        startAfter(0);
    }

    void setDataAside() {
        member().ifPresent(machines.checks()::drops);
        world.tell(this + " sets its data aside");
        member = null;
        files = new MachineFiles();
    }

    /// As [#setDataAside], for a disk that can no longer count.
    void keepDataAside() {
        if (copy != null) {
            world.found("the image on " + this + " is set aside, although it may have writes that the cluster lacks");
        }
        member().ifPresent(own -> machines.checks().returns(this, own));
        world.tell(this + " sets its data aside, and joins anew");
        hasFormerMember = true;
        member = null;
        files = new MachineFiles();
    }

    /// Runs the member that the start sequence has chosen. Empty if the process ends before that is ready.
    Optional<Member> launch(SimulatedProcess scheduler, Membership membership) {
        long id = membership.self().id();
        report("runs member " + id);
        if (copy != null) {
            return launchCopy(copy, membership);
        }
        if (member == null) {
            machines.checks().starts(this, membership);
            machines.holding(id)
                    .ifPresent(other -> world.found(this + " starts as member " + id + ", whose data is on " + other));
        }
        SimulatedMember own = member == null ? install(membership) : member;
        files.restored = false;
        own.launch(scheduler, membership);
        return own.isRunning() && !scheduler.isEnded() ? Optional.of(own.member()) : Optional.empty();
    }

    /// Makes its empty data directory that of a member.
    SimulatedMember install(Membership membership) {
        member = world.install(this, membership);
        files = new MachineFiles();
        return member;
    }

    private Optional<Member> launchCopy(Copy own, Membership membership) {
        SimulatedMember original = own.original().member().orElseThrow();
        if (membership.self().id() != original.id() && own.member().isEmpty()) {
            world.found("the copy on " + this + " starts as another member, although its original runs");
        }
        own.disk().start(original.settings(membership, false).withNamedPeers(), address, peerUrl());
        return own.disk().member();
    }

    PeerNetwork network(SimulatedProcess scheduler) {
        return world.network().of(scheduler, number, address, peerUrl());
    }

    /// Its member has learned that the group has dropped it.
    void memberRemoved(boolean hadData, boolean hadLeader) {
        if (hadData) {
            files.removed = true;
        } else if (member != null) {
            member.loseDisk();
            member = null;
        }
        if (hadData && settings().startsAgainAfterRemoval(hadLeader)) {
            startAgain();
            return;
        }
        exit(hadData ? Objects.requireNonNull(process).removalStatus() : 0, "its member was removed");
    }

    void exit(int status, String reason) {
        report("exits with " + status + ": " + reason);
        end();
        gaveUp = status == StartStep.Refuse.FINAL;
        if (gaveUp) {
            machines.checks().givesUp(this, reason);
        } else {
            startAfter(RESTART_NANOS);
        }
    }

    /// Ends its start sequence, and begins another at once.
    void startAgain() {
        end();
        startAfter(0);
    }

    /// The same, because a copy has the place of its member.
    void startDisplaced() {
        startAgain();
        displacedBoot = boots;
    }

    boolean hasFormerMember() {
        return hasFormerMember;
    }

    private void end() {
        boots++;
        if (process != null) {
            process.scheduler().end();
            process = null;
        }
        member().ifPresent(SimulatedMember::kill);
        if (copy != null) {
            copy.disk().kill();
        }
    }

    private void startAfter(long nanos) {
        long boot = ++boots;
        world.timeline().after(nanos, () -> {
            if (boots == boot && on && !heldByScript) {
                var scheduler = new SimulatedProcess(world.timeline(), random, this::check);
                process = new MachineProcess(world, machines, this, scheduler);
                if (displacedBoot == boot) {
                    process.afterDisplacement();
                }
                process.start();
            }
        });
    }

    private void check() {
        member().ifPresentOrElse(SimulatedMember::check, world::check);
    }

    @Override
    public String toString() {
        return "machine " + number;
    }
}
