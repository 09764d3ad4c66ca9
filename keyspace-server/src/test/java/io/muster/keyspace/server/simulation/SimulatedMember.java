package io.muster.keyspace.server.simulation;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.consensus.LogProbe;
import io.muster.consensus.Promise;
import io.muster.host.loop.SimulatedProcess;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.Member;
import io.muster.member.MemberProbe;
import io.muster.member.backup.BackupService;
import io.muster.member.cluster.Membership;
import io.muster.member.peer.PeerPort;
import io.muster.member.repair.RepairNeed;
import io.muster.member.replica.Machine;
import io.muster.member.replica.MemberSettings;
import io.muster.storage.DamagedData;
import io.muster.storage.DataSettings;
import io.muster.storage.MemberIdentity;
import io.muster.storage.UnusableDataDir;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A machine of a simulated world with the member that runs on it, or does not at the moment.
final class SimulatedMember {
    static final int WATCH_HISTORY = 100;
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final long CLUSTER = 0xC1;

    private final World world;
    private final RandomGenerator random;
    private final SimulatedHeap heap = new SimulatedHeap(this::keyBytes);
    private final Set<SimulatedHistory> ranOnAnotherDisk = new HashSet<>();
    private Membership membership;
    // Null if the world starts the member directly.
    private @Nullable SimulatedMachine host;
    private MemberData data;
    private @Nullable SimulatedProcess process;
    private @Nullable Running running;
    private Duration clockError = Duration.ZERO;
    private int usualForceNanos = 2_000_000;
    private long forceNanos;
    private boolean diskMayEndIt;
    private boolean left;
    private boolean odd;
    private int maxVersion = ClusterRecord.LATEST_VERSION;
    private int startedWith;
    private int forcedWith;
    private int mostSupported;
    // Later entries cannot come from an earlier process.
    private long highestIndexAtStart;

    /// @param member the program
    private record Running(Member member, LogProbe log, Optional<BackupService.Running> backup) {
        void close() {
            backup.ifPresent(BackupService.Running::close);
            member.close();
        }
    }

    /// A member's disk at one instant.
    record Image(SimulatedMember owner, MemberData data) {}

    /// @param met the members when it was added
    SimulatedMember(World world, MemberInfo info, List<MemberInfo> met, RandomGenerator random) {
        this(world, new Membership(CLUSTER, info, met, world.founders()), null, random);
    }

    SimulatedMember(World world, Membership membership, @Nullable SimulatedMachine host, RandomGenerator random) {
        this.world = world;
        this.membership = membership;
        this.host = host;
        this.random = random;
        this.data = newData();
    }

    /// Moves to the empty disk of a machine that starts under its ID.
    void reinstall(SimulatedMachine other, Membership found) {
        host = other;
        membership = found;
        loseDisk();
    }

    /// The number of its machine, which network faults name.
    long machine() {
        return host == null ? id() : host.number();
    }

    /// Whether it is known at the present address of its machine, by the log and by all running members.
    boolean isAtListedUrl() {
        return host == null || world.addresses().isListedAt(this, host.peerUrl());
    }

    Image image() {
        return new Image(this, new MemberData(data));
    }

    /// Replaces its disk by an earlier image, while it is off.
    void rollBack(Image image) {
        data = new MemberData(image.data());
        left = false;
    }

    long id() {
        return membership.self().id();
    }

    MemberInfo info() {
        return membership.self();
    }

    /// Gives its machine and its flags other URLs, while it is off.
    void moveTo(MemberInfo moved) {
        membership = new Membership(CLUSTER, moved, membership.members(), membership.founders());
        world.network().place(id(), moved.peerUrls().getFirst());
    }

    boolean isRunning() {
        return running != null;
    }

    /// Whether it has stopped for good, because it was removed.
    boolean hasLeft() {
        return left;
    }

    /// Lets it start again although it was told that it had been removed.
    void comeBack() {
        left = false;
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

    Optional<BackupService.Running> backup() {
        return running == null ? Optional.empty() : running.backup();
    }

    SimulatedProcess process() {
        return Objects.requireNonNull(process);
    }

    SimulatedHeap heap() {
        return heap;
    }

    private long keyBytes() {
        return running == null ? 0 : MemberProbe.weightOf(running.member());
    }

    MemberData data() {
        return data;
    }

    SimulatedHistory history() {
        return data.record().history();
    }

    /// Starts the program, unless it runs already. It may end before it is ready.
    void start() {
        if (host == null) {
            start(false);
        } else {
            host.switchOn();
        }
    }

    /// Runs it in the process of its machine, whose start sequence has ended.
    void launch(SimulatedProcess started, Membership found) {
        membership = found;
        run(started, false);
    }

    /// Starts the program with `--force-new-cluster`.
    void startAlone() {
        forcedWith = Math.max(forcedWith, maxVersion);
        data.record().setForced(true);
        start(true);
        data.record().setForced(false);
    }

    private void start(boolean forced) {
        if (process == null) {
            run(new SimulatedProcess(world.timeline(), random, this::check), forced);
        }
    }

    private void run(SimulatedProcess started, boolean forced) {
        mostSupported = Math.max(mostSupported, maxVersion);
        startedWith = maxVersion;
        highestIndexAtStart = world.histories().all().stream()
                .mapToLong(each -> each.log().highestIndex())
                .max()
                .orElse(0);
        process = started;
        // The previous process has lost its unflushed writes.
        data.crashV3(random);
        diskMayEndIt = false;
        Machine machine = new Machine(
                started,
                (_, _, wanted) -> data.files().open(wanted),
                data.disk(),
                data.v3(),
                MemberData.SEGMENTS,
                world.sizes().engine(),
                heap,
                host == null
                        ? world.network()
                                .of(started, id(), id(), info().peerUrls().getFirst())
                        : host.network(started),
                line -> halted(started, line));
        try {
            Member member = Member.startRepairable(settings(forced), machine, new CompositeMeterRegistry());
            LogProbe log = MemberProbe.logOf(member);
            data.record().begins(log);
            running = new Running(
                    member, log, world.backups().map(all -> all.targetOf(this).start(this, member, this::now)));
            var _ = member.gone().thenRun(() -> world.timeline().after(0, () -> leave(started)));
            var _ = member.needsRepair()
                    .thenAccept(need -> world.timeline().after(0, () -> stopForRepair(started, machine, need)));
            check();
        } catch (SimulatedProcess.Ended e) {
            // It was killed before it was ready.
        } catch (DamagedData e) {
            awaitRepair(started, machine, RepairNeed.of(e));
        } catch (UnusableDataDir e) {
            // A forced start reports the end of its process as a failure of the disk.
            if (!started.isEnded()) {
                refused(started, e);
            }
        }
    }

    private void stopForRepair(SimulatedProcess damaged, Machine machine, RepairNeed need) {
        Running stopping = running;
        if (process != damaged || stopping == null) {
            return;
        }
        try {
            stopping.close();
        } catch (SimulatedProcess.Ended e) {
            return;
        }
        if (process == damaged) {
            running = null;
            awaitRepair(damaged, machine, need);
        }
    }

    private void awaitRepair(SimulatedProcess damaged, Machine machine, RepairNeed need) {
        world.tell("member " + id() + " waits for its repair: " + need.finding());
        if (!data.isSpoiled()) {
            throw new Violation("member " + id() + " takes sound files for damaged: " + need.finding());
        }
        try {
            var _ = Member.awaitRepair(settings(false), machine, need)
                    .done()
                    .whenComplete((_, fault) -> world.timeline().after(0, () -> {
                        if (process == damaged && fault != null) {
                            leave(damaged);
                        } else if (process == damaged) {
                            kill();
                            start();
                        }
                    }));
        } catch (UnusableDataDir e) {
            refused(damaged, e);
        }
    }

    private void refused(SimulatedProcess started, UnusableDataDir cause) {
        end(started);
        String refusal = "member " + id() + " does not start: " + cause.getMessage();
        boolean tooOld = isTooOld(refusal);
        // A repair needs its cluster version, and a history ID, without which it could cross histories.
        boolean beforeRepairs = data.isSpoiled() && !data.knowsRepairs();
        if (!beforeRepairs && !tooOld) {
            throw new Violation(refusal);
        }
        world.tell(refusal);
        if (!tooOld) {
            loseDisk();
        }
    }

    /// Kills the program, which loses nothing that it has written.
    void kill() {
        if (process != null) {
            end(process);
            data.disk().restart(random);
        }
    }

    /// Cuts the power for good, because it was removed.
    void switchOff() {
        world.tell("member " + id() + " is switched off");
        losePower();
        left = true;
    }

    /// Cuts the power, which loses what was not forced.
    void losePower() {
        if (process != null) {
            end(process);
        }
        data.disk().crash(random);
    }

    /// Stops the program as an operator does.
    void stop() {
        Running stopping = running;
        SimulatedProcess old = process;
        if (stopping != null && old != null) {
            try {
                stopping.close();
            } catch (SimulatedProcess.Ended e) {
                return;
            }
            end(old);
            data.disk().restart(random);
        }
    }

    /// Whether it has had a log or has voted in this history, on a disk that it has lost since.
    boolean hasRunOnAnotherDisk(SimulatedHistory history) {
        return ranOnAnotherDisk.contains(history);
    }

    /// Replaces the disk by an empty one.
    void loseDisk() {
        losePower();
        // A disk without a vote or an entry has nothing that the others rely on.
        if (data.record().hasTakenPart()) {
            ranOnAnotherDisk.addAll(world.histories().all());
            world.histories().all().forEach(history -> history.losesDiskOf(id()));
        }
        data = newData();
        world.histories().diskLost();
        forcedWith = 0;
        odd = false;
        left = false;
    }

    /// Replaces its data with that of a snapshot file.
    void restore(SavedState file) {
        loseDisk();
        data.restore(new MemberIdentity(CLUSTER, id(), membership.members(), world.founders()), file);
    }

    /// Sets `--max-cluster-version` for its next start.
    void supportUpTo(int version) {
        maxVersion = version;
    }

    /// Whether it was last started with a lower `--max-cluster-version` than it has now.
    boolean awaitsRestart() {
        return startedWith < maxVersion;
    }

    /// Whether its process supports this cluster version.
    boolean runsVersion(int version) {
        return startedWith >= version;
    }

    /// Whether its process has applied the write with which a member that started without a log asks to count.
    /// A snapshot does not tell who has proposed the writes in it.
    boolean wasReadmitted() {
        long index = history().log().lastEmptyWriteOf(id());
        return index > highestIndexAtStart
                && index <= applied()
                && data.record().hasEntry(index);
    }

    /// Whether its disk is slow, its process is paused, or one of its threads is blocked for longer than this.
    boolean isStalled(long nanos) {
        return forceNanos > 0
                || process().isPaused()
                || process().delayedUntil() > world.timeline().nanos() + nanos;
    }

    /// How much longer than usual each force takes.
    long extraForceNanos() {
        return forceNanos;
    }

    int usualForceNanos() {
        return usualForceNanos;
    }

    boolean hasSupported(int version) {
        return mostSupported >= version;
    }

    /// Whether it has stopped with this data because the other members have another history.
    boolean wasStoppedAsOdd() {
        return odd;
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
            data.record().promises(promise, running.log());
        }
    }

    /// See [MemberRecord#announceEntries].
    void announceEntries() {
        if (running != null && data.record().hasLed(running.log())) {
            data.record().announceEntries(running.log());
        }
    }

    /// Whether it has entries or a snapshot on its disk.
    boolean hasLog() {
        return data.record().hasLog();
    }

    /// Lets each force take up to so long.
    void forceTakes(int nanos) {
        usualForceNanos = nanos;
    }

    /// Lets each force take that much longer.
    void slowDisk(long nanos) {
        forceNanos = nanos;
    }

    /// Damages what is on the disk.
    void spoilDisk(Move damage) {
        data.spoil(damage, random);
    }

    /// A member that waits for its repair survives errors of its disk, and so does not notice a kill at a force.
    boolean hasMissedKill() {
        return isUp() && !isRunning() && data.disk().isStopped();
    }

    /// Lets the disk be well from now on.
    void mendDisk() {
        if (hasMissedKill()) {
            kill();
        }
        forceNanos = 0;
        data.disk().stopAtForce(Integer.MAX_VALUE);
    }

    /// Ends the process when it forces something for the n-th time from now.
    ///
    /// @param fails whether the force fails first
    void endAtForce(int nth, boolean fails) {
        if (process != null) {
            diskMayEndIt = true;
            if (fails) {
                data.disk().failAtForce(nth);
            } else {
                data.disk().stopAtForce(nth);
            }
        }
    }

    /// The last entry that it has applied; 0 while it does not run.
    long applied() {
        return running == null ? 0 : running.log().applied();
    }

    boolean isLeader() {
        return running != null && running.log().isLeader();
    }

    private MemberSettings settings(boolean forced) {
        return settings(membership, forced).withNamedPeers();
    }

    /// Its settings, with the URLs of `self`.
    MemberSettings settings(MemberInfo self, boolean forced) {
        return settings(new Membership(CLUSTER, self, membership.members(), membership.founders()), forced);
    }

    /// Its settings, with another identity.
    MemberSettings settings(Membership identity, boolean forced) {
        return new MemberSettings(
                identity,
                new DataSettings(data.directory(), null, world.retention(), 1),
                world.sizes().raftSettings(maxVersion),
                PeerPort.of(List.of(), null),
                forced,
                this::now);
    }

    private Instant now() {
        return world.now().plus(clockError);
    }

    private MemberData newData() {
        Origin empty = host == null ? Origin.EMPTY : Origin.ofBootstrap(membership.founders());
        return new MemberData(world, id(), empty, () -> running == null ? null : running.log(), () -> {
            if (process != null) {
                process.spend(random.nextInt(usualForceNanos) + forceNanos);
            }
        });
    }

    private void halted(SimulatedProcess halting, String line) {
        halting.end();
        boolean differs = line.contains("belongs to another history")
                || (line.contains("contradicts entry") && !data.record().isBound());
        if (differs && mayBeOdd()) {
            // The engine may count the entry that it halted on as applied.
            running = null;
            world.tell("member " + id() + " halts, because the others do not have " + history());
            odd = true;
        } else if (isTooOld(line)) {
            world.tell("member " + id() + " halts, because of the cluster version");
        } else if (diskMayEndIt) {
            world.tell("member " + id() + " halts, because of its disk");
        } else {
            world.found("member " + id() + " halted: " + line);
        }
        world.timeline().after(0, () -> {
            if (process == halting) {
                end(halting);
                data.disk().restart(random);
                if (host != null) {
                    host.exit(1, line);
                }
            }
        });
    }

    // A member without a log may have begun to receive a snapshot of any history.
    private boolean mayBeOdd() {
        return !(history().keepsQuorum() && history().isEstablished())
                || (!hasLog() && world.histories().all().size() > 1);
    }

    // A forced start raises the version of the data before it commits anything.
    private boolean isTooOld(String refusal) {
        return refusal.contains("--max-cluster-version")
                && Math.max(forcedWith, history().log().image().cluster().version()) > startedWith;
    }

    private void leave(SimulatedProcess removed) {
        if (process == removed) {
            world.tell("member " + id() + " leaves, for it was removed");
            boolean hadData = running == null || running.member().status().index() > 0;
            boolean hadLeader = running != null && running.member().hasHadLeader();
            left = true;
            end(removed);
            if (host != null) {
                host.memberRemoved(hadData, hadLeader);
            }
        }
    }

    private void end(SimulatedProcess ending) {
        ending.end();
        if (process == ending) {
            // Entries that it has sent may arrive although it never wrote them.
            announceEntries();
            process = null;
            running = null;
        }
    }

    /// Called after each of its tasks.
    void check() {
        if (running != null) {
            data.record().compare(running.log());
            if (data.record().isBound()) {
                world.clients().watch(this);
                world.v3().compare(this);
            }
        }
        world.check();
    }
}
