package io.muster.member.backup;

import io.muster.common.etcd.BackupUrl;
import java.time.Duration;
import java.util.Optional;

/// The settings of a member's continuous backup.
///
/// @param retention zero keeps everything
/// @param restoreAfter the value of `--backup-restore-after`; zero without it
/// @param minFreeBytes the value of `--min-free-bytes`
public record BackupSettings(
        BackupUrl url,
        Optional<BackupKey> key,
        Duration maxLag,
        Duration retention,
        Duration restoreAfter,
        long minFreeBytes) {}
