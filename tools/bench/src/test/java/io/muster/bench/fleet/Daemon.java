package io.muster.bench.fleet;

import io.muster.bench.Image;
import io.muster.bench.ProcessStats;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A daemon in a process of its own, as each machine has one. No unit of the fleet fits on it, so those of this
/// machine stay as they are.
final class Daemon implements AutoCloseable {
    /// The time after which it has read all units, and given back what it needed for that.
    static final Duration SETTLING = Duration.ofSeconds(8);

    private final ServerProcess process;

    /// @param keyspace the URL of a member
    Daemon(String keyspace, Path directory) {
        this.process = ServerProcess.start(
                "fleetd",
                directory,
                Map.of(
                        "FLEET_ETCD_SERVERS",
                        keyspace,
                        "FLEET_DISABLE_ENGINE",
                        "true",
                        "FLEET_PUBLIC_IP",
                        "127.0.0.1",
                        "FLEET_UNITS_DIRECTORY",
                        directory.resolve("daemon-units").toString()),
                List.of(Image.current().program("fleetd").toString()));
    }

    long residentBytes() throws IOException {
        process.requireAlive();
        return ProcessStats.residentBytes(process.pid());
    }

    @Override
    public void close() {
        process.close();
    }
}
