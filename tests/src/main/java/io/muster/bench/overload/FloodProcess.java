package io.muster.bench.overload;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// The handle of a flood in its own process.
final class FloodProcess implements AutoCloseable {
    private static final long STOP_SECONDS = 10;

    // More than most processes get; root may raise the limit.
    private static final int DESCRIPTORS = 100_000;

    private final Process process;

    private FloodProcess(Process process) {
        this.process = process;
    }

    /// Starts a flood of a common kind.
    static FloodProcess start(URI server, FloodKind kind, int clients) throws IOException {
        return start(FloodProgram.class, server, kind.name(), clients);
    }

    /// Starts a flood program. Its arguments are a port, a kind and a number of clients, and it prints its
    /// counts at the end of its input.
    static FloodProcess start(Class<?> program, URI server, String kind, int clients) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return new FloodProcess(new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "ulimit -n " + DESCRIPTORS + " 2>/dev/null; exec nice -n 19 \"$@\"",
                        "flood",
                        java.toString(),
                        "-XX:+UseSerialGC",
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        String.valueOf(server.getPort()),
                        kind,
                        String.valueOf(clients))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    /// Ends the flood, and returns its counts.
    String end() throws IOException {
        process.getOutputStream().close();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
