package io.muster.backup.upload;

import io.muster.member.CommittedLog;
import io.muster.member.Member;
import io.muster.member.backup.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The member that is backed up, and how.
///
/// @param origin see `BackupService.start`
record BackupSource(
        Member member, CommittedLog log, String origin, BackupSettings settings, InstantSource clock, BackupHost host) {
    boolean leads() {
        return member.status().leaderId() == member.id();
    }

    /// Whether the member's data may be other than the cluster's.
    boolean isInDoubt() {
        return member.divergence().inDoubt() || member.divergence().isFenced();
    }

    long lagNanos() {
        return settings.maxLag().toNanos();
    }

    /// Waits until the member has every write that was acknowledged before now, and returns that time.
    Optional<Instant> catchUp() throws InterruptedException {
        Instant now = clock.instant();
        if (member.status().leaderId() == 0) {
            return Optional.empty();
        }
        var barrier = member.keyspace().barrier().handle((failure, fault) -> fault == null && failure.isEmpty());
        return await(barrier, Duration.ofSeconds(2)) && barrier.join() ? Optional.of(now) : Optional.empty();
    }

    /// The member's monotonic clock.
    long nanoTime() {
        return member.scheduler().nanoTime();
    }

    /// Returns false if the result has not arrived within the limit.
    boolean await(CompletableFuture<?> result, Duration limit) throws InterruptedException {
        boolean arrived = member.scheduler().await(result, limit);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return arrived;
    }

    void sleep(Duration time) throws InterruptedException {
        var _ = await(new CompletableFuture<>(), time);
    }
}
