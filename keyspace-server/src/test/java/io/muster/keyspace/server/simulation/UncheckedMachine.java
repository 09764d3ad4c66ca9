package io.muster.keyspace.server.simulation;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.host.loop.SimulatedProcess;
import io.muster.member.Member;
import io.muster.member.MemoryV3Disk;
import io.muster.member.health.Heap;
import io.muster.member.replica.Machine;
import io.muster.member.replica.MemberSettings;
import io.muster.storage.SimulatedDisk;
import io.muster.storage.SimulatedFiles;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Path;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A machine beside the simulated cluster. No client uses its member, and no history records its log.
final class UncheckedMachine {
    private final World world;
    private final long number;
    private final RandomGenerator random;
    private final SimulatedFiles files;
    private final SimulatedDisk disk;
    private final MemoryV3Disk v3;
    private @Nullable SimulatedProcess process;
    private @Nullable Member member;

    private UncheckedMachine(World world, long number, SimulatedFiles files, SimulatedDisk disk, MemoryV3Disk v3) {
        this.world = world;
        this.number = number;
        this.random = world.random(number);
        this.files = files;
        this.disk = disk;
        this.v3 = v3;
    }

    /// One with a copy of a disk as it is now.
    ///
    /// @param image see [SimulatedFiles#copy]
    static UncheckedMachine withCopy(World world, long number, MemberData data, boolean image) {
        return new UncheckedMachine(
                world,
                number,
                data.files().copy(image),
                data.disk().copy(),
                data.v3().copy());
    }

    static UncheckedMachine empty(World world, long number, Path directory) {
        return new UncheckedMachine(
                world, number, new SimulatedFiles(directory), new SimulatedDisk(), new MemoryV3Disk());
    }

    /// Starts its member, unless the data directory is refused.
    ///
    /// @param address the machine whose IP address it has
    void start(MemberSettings settings, long address) {
        start(settings, address, World.info(number).peerUrls().getFirst());
    }

    /// @param url the peer URL that leads to it
    void start(MemberSettings settings, long address, String url) {
        if (process != null) {
            process.end();
            disk.restart(random);
            if (v3.exists(settings.data().dataDir())) {
                v3.directory().crash(random);
            }
        }
        SimulatedProcess started = new SimulatedProcess(world.timeline(), random, world::check);
        process = started;
        member = null;
        Machine machine = new Machine(
                started,
                (_, _, wanted) -> files.open(wanted),
                disk,
                v3,
                MemberData.SEGMENTS,
                world.sizes().engine(),
                new Heap.Unmanaged(1L << 40),
                world.network().of(started, number, address, url),
                _ -> started.end());
        try {
            member = Member.start(settings, machine, new CompositeMeterRegistry());
        } catch (SimulatedProcess.Ended | UnusableDataDir e) {
            world.tell("machine " + number + " does not start: " + e.getMessage());
            started.end();
        }
    }

    void kill() {
        if (process != null) {
            process.end();
        }
    }

    /// Its member, while that runs.
    Optional<Member> member() {
        return process == null || process.isEnded() ? Optional.empty() : Optional.ofNullable(member);
    }
}
