package io.muster.dist;

import io.muster.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Stock Debian systems as tar files for `docker import`, built once and cached by `dist/debian.sh`.
enum DebianRootFs {
    /// systemd, D-Bus, sshd, sudo, curl and iproute2.
    SERVER("server"),
    /// The same with Debian's cloud-init, restricted to the NoCloud and ConfigDrive data sources.
    CLOUD_INIT("cloud-init");

    private static final Duration LIMIT = Duration.ofMinutes(20);

    private final String variant;

    DebianRootFs(String variant) {
        this.variant = variant;
    }

    String variant() {
        return variant;
    }

    /// Builds the file if necessary; skips the suite where that is impossible.
    Path tar() {
        Path script = Path.of(System.getProperty("muster.sources", ".."), "dist/debian.sh");
        Command made = Command.run(
                Path.of("").toAbsolutePath(),
                Map.of(),
                List.of("sh", script.toAbsolutePath().toString(), variant),
                LIMIT);
        Prerequisites.require(made.exitCode() == 0, "no Debian root file system: run ./muster setup\n" + made.errors());
        return Path.of(made.output().strip());
    }
}
