package io.muster.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The process of a program, from our image or from the original. Its standard output and standard error go to
/// one file.
public final class ServerProcess implements AutoCloseable {
    /// The default time for a program to stop.
    public static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final String name;
    private final Path log;
    private final Process process;

    private ServerProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /// Starts a command in `directory`, without inherited variables that configure etcd or Muster.
    public static ServerProcess start(
            String name, Path directory, Map<String, String> variables, List<String> command) {
        Path log = directory.resolve(name + ".log");
        try {
            Files.createDirectories(directory);
            ProcessBuilder builder = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().keySet().removeIf(key -> key.startsWith("ETCD") || key.startsWith("DISC_"));
            builder.environment().putAll(variables);
            return new ServerProcess(name, log, builder.start());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command.getFirst() + " as " + name, e);
        }
    }

    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Checks within a poll that the process still runs.
    ///
    /// @throws Eventually.Hopeless when it has ended, with its last lines of output
    public void requireAlive() {
        if (!isAlive()) {
            List<String> lines = output().lines().toList();
            throw new Eventually.Hopeless(name + " ended with exit code " + process.exitValue() + ":\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - 5), lines.size())));
        }
    }

    /// The output so far.
    public String output() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Kills the process with SIGKILL, and waits for its end.
    public void kill() {
        process.destroyForcibly();
        exitCode(STOP_LIMIT);
    }

    /// Sends SIGTERM without waiting.
    public void terminate() {
        process.destroy();
    }

    /// Stops the process with SIGTERM, and returns its exit code.
    public int stop() {
        return stop(STOP_LIMIT);
    }

    /// Like [#stop()], with another limit.
    ///
    /// @throws IllegalStateException when it has not ended within the limit
    public int stop(Duration limit) {
        terminate();
        return exitCode(limit);
    }

    /// Waits for a process that should end, and returns its exit code.
    ///
    /// @throws IllegalStateException when it has not ended within the limit
    public int exitCode(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(name + " still runs after " + limit.toSeconds() + " s; see " + log);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + name, e);
        }
    }

    /// Stops the process, with SIGKILL if SIGTERM does not suffice.
    @Override
    public void close() {
        try {
            stop();
        } catch (IllegalStateException e) {
            kill();
        }
    }
}
