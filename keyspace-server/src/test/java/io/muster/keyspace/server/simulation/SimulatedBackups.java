package io.muster.keyspace.server.simulation;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.upload.BackupHost;
import io.muster.backup.upload.ContinuousBackup;
import io.muster.common.etcd.BackupUrl;
import io.muster.host.loop.LockstepThread;
import io.muster.host.loop.SimulatedProcess;
import io.muster.member.Member;
import io.muster.member.backup.BackupService;
import io.muster.member.backup.BackupSettings;
import io.muster.storage.BackupFile;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The backup target of a schedule, into which all members upload with the code of production.
final class SimulatedBackups {
    private static final long RANDOM_PART = 1L << 40;

    private final BackupSettings settings;
    private final World world;
    private final WriteTree tree;
    private final WriteLedger ledger;
    private final SimulatedTarget target;
    private final Map<Long, SimulatedBackups> directories = new TreeMap<>();
    private boolean separate;

    /// @param retention zero keeps everything
    /// @param restoreAfter zero without the automatic restore
    SimulatedBackups(World world, Duration lag, Duration retention, Duration restoreAfter) {
        this(
                world,
                new BackupSettings(
                        BackupUrl.parse("s3://simulated"), Optional.empty(), lag, retention, restoreAfter, 0),
                new WriteTree(),
                0);
        tree.add(world);
    }

    private SimulatedBackups(World world, BackupSettings settings, WriteTree tree, long machine) {
        this.world = world;
        this.settings = settings;
        this.tree = tree;
        this.ledger = new WriteLedger(world, tree);
        this.target = new SimulatedTarget(world.timeline(), world.random(RANDOM_PART + machine), ledger);
    }

    /// Gives each machine a target of its own, like a local directory. The faults of the target do not apply to those.
    void separate() {
        separate = true;
    }

    SimulatedBackups targetOf(SimulatedMember member) {
        return separate
                ? directories.computeIfAbsent(
                        member.machine(), machine -> new SimulatedBackups(world, settings, tree, machine))
                : this;
    }

    List<SimulatedBackups> targets() {
        return separate ? List.copyOf(directories.values()) : List.of(this);
    }

    /// The program's use of a store and of threads, in a simulated process.
    private record Host(SimulatedProcess process, ObjectStore store) implements BackupHost {
        @Override
        public ObjectStore open(BackupUrl url, DiskReserve reserve) {
            return store;
        }

        @Override
        public Worker start(String name, Runnable body) {
            LockstepThread thread = process.startThread(name, body);
            return new Worker(thread.ended(), thread::interrupt);
        }
    }

    BackupSettings settings() {
        return settings;
    }

    SimulatedTarget target() {
        return target;
    }

    WriteTree tree() {
        return tree;
    }

    WriteLedger ledger() {
        return ledger;
    }

    /// Blocking code that uses the target.
    interface Work<T> {
        T on(ObjectStore store) throws IOException;
    }

    /// Runs such code in a process that has no member yet. The result never arrives if the process ends first.
    <T> CompletableFuture<T> call(SimulatedProcess process, long machine, Work<T> work) {
        var result = new CompletableFuture<T>();
        ObjectStore store = target.from(process, machine, _ -> WriteLedger.Content.NONE);
        var _ = process.startThread("backup-target", () -> {
            // What depends on the result must run on the world's thread.
            try {
                T value = work.on(store);
                process.after(0, () -> result.complete(value));
            } catch (IOException e) {
                process.after(0, () -> result.completeExceptionally(e));
            }
        });
        return result;
    }

    /// Begins the backup of a running member.
    BackupService.Running start(SimulatedMember member, Member program, InstantSource clock) {
        if (member.data().files().read(BackupFile.STAMP).isPresent()) {
            ledger.mayLackProof();
        }
        SimulatedProcess process = member.process();
        ObjectStore store = target.from(process, member.machine(), name -> ledger.contentOf(name, member.history()));
        return new ContinuousBackup.Service(new Host(process, store))
                .start(program, "", settings, clock, new CompositeMeterRegistry());
    }
}
