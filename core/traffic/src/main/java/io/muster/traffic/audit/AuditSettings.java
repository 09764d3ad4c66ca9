package io.muster.traffic.audit;

import java.nio.file.Path;

/// The settings of an audit log.
///
/// @param reads whether to log permitted reads too
/// @param maxBytes the size of the file together with its rotated ones
/// @param dataDir the member's data directory, whose disk the log must not fill
/// @param minFreeBytes the space that the member wants free on that disk
public record AuditSettings(Path file, boolean reads, long maxBytes, Path dataDir, long minFreeBytes) {}
