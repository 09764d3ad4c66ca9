package io.muster.backup.upload;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.backup.start.BoundedTarget;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.upload.BackupHealth.Job;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.CommittedLog;
import io.muster.member.Member;
import io.muster.member.backup.BackupService;
import io.muster.member.backup.BackupSettings;
import io.muster.member.backup.BackupTarget;
import io.muster.storage.Retention;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The thread that runs an [Uploader] twice per allowed lag, after each election, and once more at the end.
public final class ContinuousBackup implements BackupService.Running {
    private static final long MAX_RETRY_NANOS = Duration.ofSeconds(2).toNanos();
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration LAST_UPLOAD_TIMEOUT = Duration.ofSeconds(3);

    private final BackupSource source;
    private final BackupHealth health;
    private final Upkeep upkeep;
    private final BackupHost.Worker thread;
    private @Nullable Uploader uploader;
    private volatile @Nullable ObjectStore store;
    private volatile boolean stopping;

    /// The entry point for the `ServiceLoader`.
    public static final class Service implements BackupService {
        private final BackupHost host;

        public Service() {
            this(BackupHost.SYSTEM);
        }

        public Service(BackupHost host) {
            this.host = host;
        }

        @Override
        public Running start(
                Member member, String origin, BackupSettings settings, InstantSource clock, MeterRegistry meters) {
            var source = new BackupSource(
                    member, new CommittedLog(member, Retention.BACKUP_BYTES), origin, settings, clock, host);
            return new ContinuousBackup(source, new BackupHealth(settings, clock, meters));
        }

        @Override
        public BackupTarget open(BackupSettings settings) {
            return new BoundedTarget(() -> host.open(settings.url(), DiskReserve.NONE), settings);
        }
    }

    private ContinuousBackup(BackupSource source, BackupHealth health) {
        this.source = source;
        this.health = health;
        this.upkeep = new Upkeep(source, health);
        this.thread = source.host()
                .start(
                        "backup",
                        source.member().conditions().add(BackgroundJob.BACKUP).guard(this::run));
    }

    @Override
    public List<Problem> warnings() {
        return health.warnings();
    }

    @Override
    public void close() {
        stopping = true;
        try {
            long deadline = source.nanoTime() + (health.isFailing(Job.CHANGES) ? POLL : LAST_UPLOAD_TIMEOUT).toNanos();
            var _ = source.await(thread.ended(), Duration.ofNanos(deadline - source.nanoTime()));
            upkeep.await(Duration.ofNanos(deadline - source.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        health.stop(!thread.isAlive());
        thread.interrupt().run();
        upkeep.cancel();
        Optional.ofNullable(store).ifPresent(ObjectStore::close);
        source.log().close();
    }

    private void run() {
        try {
            while (!stopping) {
                long began = source.nanoTime();
                long leader = source.member().status().leaderId();
                boolean done = round();
                idle();
                long due = done
                        ? began + source.lagNanos() / 2
                        : source.nanoTime() + Math.min(MAX_RETRY_NANOS, source.lagNanos() / 2);
                while (!stopping
                        && source.nanoTime() - due < 0
                        && leader == source.member().status().leaderId()
                        && !(done && upkeep.takeNews())) {
                    source.sleep(POLL);
                    idle();
                }
            }
            var _ = round();
        } catch (InterruptedException e) {
            // The member does not wait any longer.
        }
    }

    private void idle() {
        if (uploader != null && !stopping) {
            uploader.idle();
        }
    }

    private boolean round() throws InterruptedException {
        try {
            if (uploader == null) {
                ObjectStore opened = source.host()
                        .open(
                                source.settings().url(),
                                new DiskReserve(
                                        source.log().directories(),
                                        () -> source.log().wantedBytes()
                                                + source.settings().minFreeBytes()));
                store = opened;
                uploader = new Uploader(source, opened, upkeep, health);
            }
            boolean done = uploader.round(stopping);
            health.succeeded(Job.CHANGES);
            return done;
        } catch (IOException | RuntimeException e) {
            health.failed(Job.CHANGES, e);
            return false;
        }
    }
}
