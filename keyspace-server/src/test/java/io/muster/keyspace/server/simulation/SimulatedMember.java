package io.muster.keyspace.server.simulation;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.Membership;
import io.muster.keyspace.server.log.DataSettings;
import io.muster.keyspace.server.log.LogRecord;
import io.muster.keyspace.server.log.Retention;
import io.muster.keyspace.server.log.SegmentSizes;
import io.muster.keyspace.server.log.SimulatedDisk;
import io.muster.keyspace.server.log.SimulatedFiles;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.loop.SimulatedProcess;
import io.muster.keyspace.server.peer.PeerPort;
import io.muster.keyspace.server.raft.Heap;
import io.muster.keyspace.server.raft.Machine;
import io.muster.keyspace.server.raft.Member;
import io.muster.keyspace.server.raft.MemberProbe;
import io.muster.keyspace.server.raft.MemberSettings;
import io.muster.keyspace.server.raft.RaftSettings;
import io.muster.keyspace.server.raft.engine.EngineSizes;
import io.muster.keyspace.server.raft.engine.LogProbe;
import io.muster.keyspace.server.raft.engine.Promise;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A machine of a simulated world with the member that runs on it, or does not at the moment.
final class SimulatedMember {
    static final int WATCH_HISTORY = 100;
    static final int SNAPSHOT_COUNT = 30;

    private static final long CLUSTER = 0xC1;
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final RaftSettings SETTINGS =
            new RaftSettings(Duration.ofMillis(100), Duration.ofSeconds(1), SNAPSHOT_COUNT, WATCH_HISTORY, false);
    private static final SegmentSizes SEGMENTS = new SegmentSizes(4096, 1 << 14);
    private static final EngineSizes SIZES = new EngineSizes(4096, 4096, 512);

    private final World world;
    private final MemberInfo info;
    private final List<MemberInfo> met;
    private final List<Long> founders;
    private final RandomGenerator random;
    private SimulatedDisk disk;
    private SimulatedFiles files;
    private @Nullable SimulatedProcess process;
    private @Nullable Running running;
    private Duration clockError = Duration.ZERO;
    private int usualForceNanos = 2_000_000;
    private long forceNanos;
    private boolean diskMayEndIt;
    private boolean spoiled;
    private boolean left;
    private final MemberRecord record;

    /// @param member the program
    private record Running(Member member, LogProbe log) {}

    /// @param met the members when it was added
    SimulatedMember(World world, MemberInfo info, List<MemberInfo> met, List<Long> founders, RandomGenerator random) {
        this.world = world;
        this.info = info;
        this.met = met;
        this.founders = founders;
        this.random = random;
        this.record = new MemberRecord(world, info.id());
        this.disk = newDisk();
        this.files = newFiles();
    }

    long id() {
        return info.id();
    }

    MemberInfo info() {
        return info;
    }

    boolean isRunning() {
        return running != null;
    }

    /// Whether it has stopped for good, because it was removed.
    boolean hasLeft() {
        return left;
    }

    boolean isUp() {
        return process != null;
    }

    Member member() {
        if (running == null) {
            throw new IllegalStateException("member " + id() + " does not run");
        }
        return running.member();
    }

    SimulatedDisk disk() {
        return disk;
    }

    /// Starts the program, unless it runs already. It may end before it is ready.
    void start() {
        if (process != null) {
            return;
        }
        SimulatedProcess started = new SimulatedProcess(world.timeline(), random, this::check);
        process = started;
        diskMayEndIt = false;
        Machine machine = new Machine(
                started,
                (_, _, wanted) -> files.open(wanted),
                disk,
                SEGMENTS,
                SIZES,
                new RoomyHeap(),
                world.network().of(started),
                line -> halted(started, line));
        try {
            Member member = Member.start(settings(), machine, new CompositeMeterRegistry());
            LogProbe log = MemberProbe.logOf(member);
            record.begins(log);
            running = new Running(member, log);
            var _ = member.gone().thenRun(() -> world.timeline().after(0, () -> leave(started)));
            world.started(this);
            check();
        } catch (SimulatedProcess.Ended e) {
            // It was killed before it was ready.
        } catch (UnusableDataDir e) {
            end(started);
            String refusal = "member " + id() + " does not start: " + e.getMessage();
            if (!spoiled) {
                throw new Violation(refusal);
            }
            world.tell(refusal);
            loseDisk();
        }
    }

    /// Kills the program, which loses nothing that it has written.
    void kill() {
        if (process != null) {
            end(process);
            disk.restart(random);
        }
    }

    /// Cuts the power, which loses what was not forced.
    void losePower() {
        if (process != null) {
            end(process);
        }
        disk.crash(random);
    }

    /// Stops the program as an operator does.
    void stop() {
        Running stopping = running;
        SimulatedProcess old = process;
        if (stopping != null && old != null) {
            try {
                stopping.member().close();
            } catch (SimulatedProcess.Ended e) {
                return;
            }
            end(old);
            disk.restart(random);
        }
    }

    /// Replaces the disk by an empty one.
    void loseDisk() {
        losePower();
        disk = newDisk();
        files = newFiles();
        record.losesDisk();
        spoiled = false;
    }

    void pause(long nanos) {
        if (process != null) {
            process.pause(nanos);
        }
    }

    /// Sets the machine's clock wrong by so much.
    void setClock(Duration error) {
        clockError = error;
    }

    /// Notes what it has said to another member.
    void promised(Promise promise) {
        if (running != null) {
            record.promises(promise, running.log());
        }
    }

    /// Whether it has entries or a snapshot on its disk.
    boolean hasLog() {
        return record.hasLog();
    }

    /// Whether it has nothing of the log yet, or too little to count for majorities.
    boolean isLacking() {
        return !record.hasLog() || files.isLacking();
    }

    /// Lets each force take up to so long.
    void forceTakes(int nanos) {
        usualForceNanos = nanos;
    }

    /// Lets each force take that much longer.
    void slowDisk(long nanos) {
        forceNanos = nanos;
    }

    /// Spoils a byte of what is on the disk.
    void spoilDisk() {
        spoiled = true;
        disk.rot(random);
    }

    /// Lets the disk be well from now on.
    void mendDisk() {
        forceNanos = 0;
        disk.stopAtForce(Integer.MAX_VALUE);
    }

    /// Ends the process when it forces something for the n-th time from now.
    ///
    /// @param fails whether the force fails first
    void endAtForce(int nth, boolean fails) {
        if (process != null) {
            diskMayEndIt = true;
            if (fails) {
                disk.failAtForce(nth);
            } else {
                disk.stopAtForce(nth);
            }
        }
    }

    /// The last entry that it has applied; 0 while it does not run.
    long applied() {
        return running == null ? 0 : running.log().applied();
    }

    /// Whether it has everything again that was committed when it lost its disk.
    boolean hasCaughtUp(long committed) {
        return running != null && applied() >= committed && !files.isLacking() && !spoiled;
    }

    boolean isLeader() {
        return running != null && running.log().isLeader();
    }

    private MemberSettings settings() {
        return new MemberSettings(
                new Membership(CLUSTER, info, met, founders),
                new DataSettings(Path.of("/m" + id()), null, Retention.DEFAULT, 1),
                SETTINGS,
                PeerPort.of(List.of(), null),
                false,
                () -> BEGIN.plusNanos(world.timeline().nanos()).plus(clockError));
    }

    private SimulatedDisk newDisk() {
        return new SimulatedDisk(new SimulatedDisk.Observer() {
            @Override
            public void written(LogRecord written) {
                record.writes(written, applied());
            }

            @Override
            public void forcing() {
                SimulatedProcess forcing = process;
                if (forcing != null) {
                    forcing.spend(random.nextInt(usualForceNanos) + forceNanos);
                }
            }
        });
    }

    private SimulatedFiles newFiles() {
        return new SimulatedFiles(Path.of("/m" + id()));
    }

    private void halted(SimulatedProcess halting, String line) {
        halting.end();
        if (diskMayEndIt || spoiled) {
            world.tell("member " + id() + " halts, because of its disk");
        } else {
            world.found("member " + id() + " halted: " + line);
        }
        world.timeline().after(0, () -> {
            if (process == halting) {
                end(halting);
                disk.restart(random);
            }
        });
    }

    private void leave(SimulatedProcess removed) {
        if (process == removed) {
            world.tell("member " + id() + " leaves, for it was removed");
            left = true;
            end(removed);
        }
    }

    private void end(SimulatedProcess ending) {
        ending.end();
        if (process == ending) {
            process = null;
            running = null;
        }
    }

    // Called after each of its tasks.
    private void check() {
        if (running != null) {
            record.compare(running.log());
        }
        world.check();
    }

    /// A heap with room for everything.
    private record RoomyHeap() implements Heap {
        @Override
        public long mostBytes() {
            return 1L << 40;
        }

        @Override
        public long usedBytes() {
            return 0;
        }

        @Override
        public long liveBytes() {
            return 0;
        }

        @Override
        public void collect() {}
    }
}
