package io.muster.keyspace.server.config;

import io.muster.traffic.audit.AuditSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The reader of the flags for the audit log.
///
/// @param faults called with invalid values
record AuditOptions(FlagValues values, Consumer<String> faults) {
    private static final String FILE = "audit-log";
    private static final String READS = "audit-log-reads";
    private static final String MAX_BYTES = "audit-log-max-bytes";
    private static final long MIN_BYTES = 64 << 10;

    Optional<AuditSettings> read(Optional<DataLocation> location, long minFreeBytes, ServerMode mode) {
        Path file = values.path(FILE);
        long maxBytes = values.bytes(MAX_BYTES);
        if (maxBytes < MIN_BYTES) {
            faults.accept("--" + MAX_BYTES + "=" + maxBytes + " is too small; use at least " + MIN_BYTES);
        }
        if (file == null) {
            if (values.isOn(READS)) {
                faults.accept("--" + READS + " needs --" + FILE + "; name the file, or remove the flag");
            }
            return Optional.empty();
        }
        if (List.of("-", "stdout", "stderr").contains(file.toString())) {
            faults.accept(
                    "--" + FILE + "=" + file + " is not the path of a file; for standard output, use /dev/stdout");
        }
        if (mode == ServerMode.PROXY) {
            values.warn("a proxy writes no --" + FILE + "; set it on the members, which log the forwarded requests");
        }
        return location.map(
                data -> new AuditSettings(file, values.isOn(READS), maxBytes, data.dataDir(), minFreeBytes));
    }
}
