package io.muster.bench.chaos;

import io.muster.bench.Image;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A real `etcdctl` with the program that it runs, on a machine that can die or sleep.
final class EtcdctlProcess implements AutoCloseable {
    private final Process process;
    private final Thread reader;
    private List<ProcessHandle> machine = List.of();

    /// @param output gets each line that the program prints
    EtcdctlProcess(EtcdctlCalls calls, List<String> words, Consumer<String> output) {
        List<String> command = new ArrayList<>(List.of(
                Image.current().program("etcdctl").toString(),
                "--no-sync",
                "--endpoints=" + String.join(",", calls.endpoints())));
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("ETCDCTL_API", "2");
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start etcdctl", e);
        }
        reader = Thread.startVirtualThread(() -> {
            try {
                process.inputReader().lines().forEach(output);
            } catch (UncheckedIOException e) {
                // closed with the process
            }
        });
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /// Sends a signal to everything on the machine.
    void signalAll(String name) {
        machine = machine.isEmpty() ? everything() : machine;
        machine.forEach(each -> signal(name, each));
    }

    /// Sends a signal to `etcdctl` alone.
    void signal(String name) {
        machine = everything();
        signal(name, process.toHandle());
    }

    /// Whether it ends by itself in time.
    boolean endsWithin(Duration limit) throws InterruptedException {
        return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        signalAll("-KILL");
        try {
            reader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<ProcessHandle> everything() {
        List<ProcessHandle> all = new ArrayList<>(List.of(process.toHandle()));
        process.children().forEach(all::add);
        return all;
    }

    private static void signal(String name, ProcessHandle process) {
        var _ = process.isAlive() && SystemCommand.succeeds("kill", name, Long.toString(process.pid()));
    }
}
