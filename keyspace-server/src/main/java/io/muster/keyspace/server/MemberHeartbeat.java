package io.muster.keyspace.server;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.host.process.OffsetClock;
import io.muster.keyspace.server.config.BackupConfig;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.succession.HeartbeatJob;
import io.muster.member.Member;
import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.Supersession;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The [HeartbeatJob] of this process, with its access to the backup target.
record MemberHeartbeat(HeartbeatJob job, BackupTarget target) implements AutoCloseable {
    /// Empty without `--backup-restore-after`. The job is not started yet.
    static Optional<MemberHeartbeat> of(
            ServerConfig config, BackupConfig.Loaded backup, Member member, MeterRegistry meters) {
        return Heartbeats.register(config).map(register -> {
            BackupTarget target = backup.service().open(backup.settings());
            HeartbeatJob job = HeartbeatJob.of(
                    member,
                    new HeartbeatJob.Setup(
                            register, () -> list(target), backup.settings().restoreAfter(), OffsetClock.ofProcess()));
            Gauge.builder("muster_heartbeat_age_seconds", () -> job.age().toMillis() / 1e3)
                    .description("The time since this member saw its cluster's heartbeat renewed.")
                    .strongReference(true)
                    .register(meters);
            return new MemberHeartbeat(job, target);
        });
    }

    private static CompletableFuture<List<Supersession>> list(BackupTarget target) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return target.superseded();
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(e);
                    }
                },
                Thread.ofVirtual().name("superseded histories")::start);
    }

    @Override
    public void close() {
        job.close();
        target.close();
    }
}
