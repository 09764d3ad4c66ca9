package io.muster.member.repair;

import io.muster.common.os.Reason;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.condition.JobStatus;
import io.muster.storage.DamagedData;
import io.muster.storage.DamagedSnapshot;
import io.muster.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The periodic check, on its own thread and at a low rate, of the files that a start or a read would need.
public final class FileScan implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileScan.class);

    private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long RETRY_NANOS = Duration.ofMinutes(1).toNanos();
    // 16 MiB/s during a scan, and a tenth of that on average.
    private static final long STEP_BYTES = 1 << 20;
    private static final Duration STEP_PAUSE = Duration.ofNanos(62_500_000);
    private static final int PART = 10;

    private final Setup setup;
    private final EventLoop loop;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private long unpausedBytes;
    private long steps;
    private boolean failing;

    /// What a scan needs of its member.
    ///
    /// @param v3 checks the v3 store, reports the bytes that it reads, and throws [DamagedData]
    /// @param renewSnapshot saves another snapshot in place of a damaged one
    /// @param pause the least pause between two scans
    public record Setup(
            Storage storage,
            Consumer<LongConsumer> v3,
            DamageWatch damage,
            Runnable renewSnapshot,
            Duration pause,
            JobStatus status,
            Scheduler scheduler) {}

    public FileScan(Setup setup, Consumer<Throwable> halt) {
        this.setup = setup;
        this.loop = setup.scheduler.newLoop("file-scan", halt);
    }

    public void start() {
        loop.start();
        loop.schedule(this::scan, Math.min(FIRST_PAUSE_NANOS, setup.pause.toNanos()));
    }

    /// Waits for the running scan, which ends at its next piece.
    @Override
    public void close() {
        closed.complete(null);
        loop.stop();
    }

    private void scan() {
        steps = 0;
        long pause = setup.pause.toNanos();
        long reports = setup.damage.reports();
        try {
            checkSnapshot();
            checkLog();
            setup.v3.accept(this::pace);
            setup.damage.confirmSound(reports);
            failing = false;
            setup.status.succeeded();
        } catch (DamagedData e) {
            setup.damage.found(e);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot check this member's files: {}", Reason.of(e));
            // A file that was pruned meanwhile fails one scan.
            if (failing) {
                setup.status.failed(
                        "cannot check the member's files for damage: " + Reason.of(e),
                        "check the permissions of the data directory, and the kernel's log");
            }
            pause = Math.min(pause, failing ? RETRY_NANOS : FIRST_PAUSE_NANOS);
            failing = true;
        } catch (CancellationException e) {
            return;
        }
        // By the amount read, so that a busy moment does not put off the next scan for long.
        loop.schedule(this::scan, Math.max(pause, (PART - 1) * steps * STEP_PAUSE.toNanos()));
    }

    // The state in memory is sound, so this needs no other member.
    private void checkSnapshot() throws IOException {
        try {
            setup.storage.snapshots().verifyNewest(this::pace);
        } catch (DamagedSnapshot e) {
            LOG.error("{}; it was renamed, and the member saves another one", e.getMessage());
            setup.renewSnapshot.run();
        }
    }

    private void checkLog() throws IOException {
        Storage storage = setup.storage;
        try {
            storage.log()
                    .verify(
                            storage.snapshots()
                                    .newest()
                                    .map(found -> found.meta().index())
                                    .orElse(0L),
                            this::pace);
        } catch (DamagedData e) {
            try {
                storage.saveLogEnd();
            } catch (IOException unsaved) {
                LOG.warn("cannot save the end of the WAL: {}", Reason.of(unsaved));
            }
            throw e;
        }
    }

    private void pace(long bytes) {
        unpausedBytes += bytes;
        if (unpausedBytes >= STEP_BYTES) {
            var _ = setup.scheduler.await(closed, STEP_PAUSE.multipliedBy(unpausedBytes / STEP_BYTES));
            steps += unpausedBytes / STEP_BYTES;
            unpausedBytes %= STEP_BYTES;
        }
        if (closed.isDone()) {
            throw new CancellationException();
        }
    }
}
