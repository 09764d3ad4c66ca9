package io.muster.backup.start;

import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.store.ObjectStore;
import io.muster.common.os.Reason;
import io.muster.member.backup.BackupSettings;
import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.Supersession;
import io.muster.member.backup.TargetState;
import io.muster.storage.BackupFile;
import io.muster.storage.DataSettings;
import io.muster.storage.FilePermissions;
import io.muster.storage.MemberDir;
import io.muster.storage.StagingDir;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs each access to a target on a thread of its own, and gives it up after a time without progress. A
/// network file system that hangs ignores interrupts. For one caller at a time.
public final class BoundedTarget implements BackupTarget {
    // Without an automatic restore, a target that hangs must not delay a bootstrap for long.
    private static final Duration BRIEF = Duration.ofSeconds(10);
    private static final Duration PATIENT = Duration.ofSeconds(30);
    // Parts of a restore report no progress, such as the listing and the last fsync.
    private static final Duration RESTORE_STALL = Duration.ofMinutes(10);
    private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();

    private final Opener opener;
    private final BackupSettings settings;
    private final Duration limit;
    private final AtomicLong activeNanos = new AtomicLong();
    private volatile @Nullable TargetAccess access;
    private volatile String activity = "";
    private volatile boolean closed;
    private volatile @Nullable Thread worker;

    /// The source of the store.
    public interface Opener {
        ObjectStore open() throws IOException;
    }

    public BoundedTarget(Opener opener, BackupSettings settings) {
        this(opener, settings, settings.restoreAfter().isZero() ? BRIEF : PATIENT);
    }

    BoundedTarget(Opener opener, BackupSettings settings, Duration limit) {
        this.opener = opener;
        this.settings = settings;
        this.limit = limit;
    }

    @Override
    public TargetState read() throws InterruptedException {
        // Without an automatic restore, an unreadable target holds no bootstrap. So a backup that is only slow,
        // or is of a later release or another user, must not count as that.
        List<String> seen = List.of();
        try {
            seen = settings.restoreAfter().isZero() ? call(() -> access().folders()) : seen;
            return call(() -> access().read(), seen.isEmpty() ? limit : PATIENT, _ -> {});
        } catch (IOException e) {
            return seen.isEmpty()
                    ? new TargetState.Unreadable(Reason.of(e))
                    : new TargetState.Read(
                            new TargetState.Unusable("it cannot be read: " + Reason.of(e), seen),
                            "",
                            List.of(),
                            List.of());
        }
    }

    @Override
    public List<Supersession> superseded() throws IOException, InterruptedException {
        return call(() -> access().supersessions().all());
    }

    @Override
    public void supersede(Supersession record) throws IOException, InterruptedException {
        var _ = call(() -> {
            access().supersessions().add(record);
            return record;
        });
    }

    @Override
    public void startEmpty(List<String> timelines, DataSettings data) throws IOException, InterruptedException {
        BackupOrigin origin = call(() -> access().emptyOrigin(timelines));
        if (!origin.equals(BackupOrigin.NONE)) {
            Path member = MemberDir.of(data.dataDir());
            FilePermissions.makeDirectory(data.dataDir());
            FilePermissions.makeDirectory(member);
            BackupFile.ORIGIN.save(member, origin.toText());
        }
    }

    @Override
    public TargetState.Restorable stage(
            TargetState.Restorable state, Successor successor, DataSettings data, Consumer<String> progress)
            throws IOException, InterruptedException {
        var restore = new StagedRestore(new StagingDir(data), successor, this::advance);
        Callable<TargetState.Restorable> work = () -> {
            try (ObjectStore store = ObjectStore.openForRestore(settings.url(), StagedRestore::warn)) {
                return restore.of(store, settings.key(), state.timeline());
            }
        };
        return call(work, RESTORE_STALL, progress);
    }

    @Override
    public void install(DataSettings data) throws IOException {
        new StagingDir(data).install(Instant.now());
    }

    @Override
    public void discard(DataSettings data) throws IOException {
        new StagingDir(data).discard();
    }

    @Override
    public void close() {
        closed = true;
        Optional.ofNullable(access).ifPresent(TargetAccess::close);
    }

    private TargetAccess access() throws IOException {
        TargetAccess opened = access;
        if (opened == null) {
            opened = new TargetAccess(
                    new ProgressStore(opener.open(), () -> activeNanos.set(System.nanoTime())), settings.key());
            access = opened;
            if (closed) {
                close();
            }
            // Loading the S3 client takes seconds on a busy machine, which is no fault of the target.
            activeNanos.set(System.nanoTime());
        }
        return opened;
    }

    private void advance(String step, long done, long total) {
        activeNanos.set(System.nanoTime());
        activity = ": " + step + " at " + (done >> 20) + (total > 0 ? " of " + (total >> 20) : "") + " MiB";
    }

    private <T> T call(Callable<T> work) throws IOException, InterruptedException {
        return call(work, limit, _ -> {});
    }

    // The caller's thread reports, because only it may show what a start waits for.
    private <T> T call(Callable<T> work, Duration stall, Consumer<String> progress)
            throws IOException, InterruptedException {
        Thread earlier = worker;
        if (earlier != null && !earlier.join(limit)) {
            throw new IOException("an earlier request still has no response");
        }
        var task = new FutureTask<>(work);
        activeNanos.set(System.nanoTime());
        activity = "";
        Thread thread = Thread.ofPlatform().name("backup-target").daemon().unstarted(task);
        // The S3 client finds its parts there.
        thread.setContextClassLoader(BoundedTarget.class.getClassLoader());
        thread.start();
        worker = thread;
        try {
            for (long left = stall.toNanos();
                    left > 0;
                    left = activeNanos.get() + stall.toNanos() - System.nanoTime()) {
                try {
                    return task.get(Math.min(left, REPORT_NANOS), TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    progress.accept("restoring the backup" + activity);
                }
            }
            throw new IOException("no response within " + stall.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(Reason.of(e.getCause()), e);
        } finally {
            task.cancel(true);
        }
    }
}
