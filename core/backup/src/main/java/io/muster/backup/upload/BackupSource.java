package io.muster.backup.upload;

import io.muster.member.CommittedLog;
import io.muster.member.Member;
import io.muster.member.backup.BackupSettings;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The member that is backed up, and how.
///
/// @param origin see `BackupService.start`
record BackupSource(Member member, CommittedLog log, String origin, BackupSettings settings, InstantSource clock) {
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
        try {
            boolean confirmed = member.status().leaderId() != 0
                    && member.keyspace().barrier().get(2, TimeUnit.SECONDS).isEmpty();
            return confirmed ? Optional.of(now) : Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }
}
