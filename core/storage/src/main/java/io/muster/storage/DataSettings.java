package io.muster.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The place and the size of a member's data.
///
/// @param walDir a separate directory for the log; null keeps it in `dataDir`
/// @param retention how many snapshots and log files are kept
/// @param minFreeBytes the free space that is required to accept writes; 0 for the size of the next log file
///     and snapshot
public record DataSettings(Path dataDir, @Nullable Path walDir, Retention retention, long minFreeBytes) {}
