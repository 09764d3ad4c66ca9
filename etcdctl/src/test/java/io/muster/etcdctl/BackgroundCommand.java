package io.muster.etcdctl;

import io.muster.testing.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// A command that runs in a thread until it ends or is interrupted.
final class BackgroundCommand implements AutoCloseable {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final FutureTask<Integer> exitCode;
    private final Thread thread;

    BackgroundCommand(Map<String, String> env, String line) {
        this(env, InputStream.nullInputStream(), List.of(line.split(" ", -1)));
    }

    BackgroundCommand(Map<String, String> env, InputStream in, List<String> args) {
        exitCode = new FutureTask<>(() -> Etcdctl.run(args, env, in, printing(out), printing(err)));
        thread = Thread.ofPlatform().daemon().start(exitCode);
    }

    String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    void awaitOutput(String part) {
        Eventually.await(part, () -> out().contains(part));
    }

    void awaitError(String part) {
        Eventually.await(part, () -> err.toString(StandardCharsets.UTF_8).contains(part));
    }

    CommandLine end() throws Exception {
        int code = exitCode.get(2, TimeUnit.MINUTES);
        return new CommandLine(code, out(), err.toString(StandardCharsets.UTF_8));
    }

    /// Stands for SIGTERM.
    CommandLine terminate() throws Exception {
        thread.interrupt();
        return end();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private static PrintStream printing(OutputStream target) {
        return new PrintStream(target, true, StandardCharsets.UTF_8);
    }
}
