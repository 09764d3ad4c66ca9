package io.muster.bench.overload;

import io.muster.bench.Image;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import io.muster.testing.WireClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// A discovery service with half a gigabyte of memory in total, and with its default limits.
record CappedService(ServerProcess process, URI url) implements AutoCloseable {
    /// Options that leave memory for the rest of a JVM: code, threads and buffers.
    static final String OPTIONS = "-Xmx256m -XX:MaxDirectMemorySize=64m";

    private static final long MEMORY_BYTES = 512L << 20;
    private static final Duration START_LIMIT = Duration.ofMinutes(1);

    /// Starts the service, new or with its existing data.
    static CappedService start(Path folder) {
        int port = Ports.free(1);
        URI url = URI.create("http://127.0.0.1:" + port);
        ServerProcess process = ServerProcess.start(
                "discovery",
                folder,
                Map.of("MUSTER_JAVA_OPTS", OPTIONS),
                List.of(
                        Image.current().program("discovery-server").toString(),
                        "--addr=127.0.0.1:" + port,
                        "--access-log=off",
                        "--data-dir=" + folder.resolve("data")));
        CappedService service = new CappedService(process, url);
        try {
            Eventually.await("the discovery service", START_LIMIT, () -> {
                process.requireAlive();
                try (WireClient caller = WireClient.from("127.0.0.1", url)) {
                    return caller.exchange("GET", "/health").ok();
                }
            });
            return service;
        } catch (RuntimeException e) {
            service.close();
            throw e;
        }
    }

    /// The highest memory use so far, with its limit.
    ///
    /// @throws IllegalStateException when it exceeds the limit
    String memory() throws IOException {
        process.requireAlive();
        long most = Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst()
                .orElseThrow();
        String summary =
                String.format(Locale.ROOT, "greatest resident size %d MB of %d MB", most >> 20, MEMORY_BYTES >> 20);
        if (most > MEMORY_BYTES) {
            throw new IllegalStateException("too much memory: " + summary);
        }
        return summary;
    }

    @Override
    public void close() {
        process.close();
    }
}
