package io.muster.bench.overload;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// The handle of a flood in its own process.
final class FloodProcess implements AutoCloseable {
    /// The nice value of a flood that takes no CPU time from the server, as if it came from another machine.
    static final int LOWEST_PRIORITY = 19;

    private static final long STOP_SECONDS = 10;

    // More than most processes get; root may raise the limit.
    private static final int DESCRIPTORS = 100_000;

    private final Process process;

    private FloodProcess(Process process) {
        this.process = process;
    }

    /// Starts a flood of a common kind.
    static FloodProcess start(URI server, FloodKind kind, int clients, int nice) throws IOException {
        return start(FloodProgram.class, server, kind.name(), clients, nice);
    }

    /// Starts a flood program. Its arguments are a port, a kind and a number of clients, and it prints its
    /// counts at the end of its input.
    static FloodProcess start(Class<?> program, URI server, String kind, int clients, int nice) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return new FloodProcess(new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "ulimit -n " + DESCRIPTORS + " 2>/dev/null; exec nice -n " + nice + " \"$@\"",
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

    /// Whether a [FloodProgram] has yet to connect its first clients.
    boolean isStarting() throws IOException {
        return process.isAlive() && process.getInputStream().available() == 0;
    }

    /// Ends the flood, and returns its counts.
    String end() throws IOException, InterruptedException {
        process.getOutputStream().close();
        if (!process.waitFor(2, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the flood process did not exit within 2 minutes");
        }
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
