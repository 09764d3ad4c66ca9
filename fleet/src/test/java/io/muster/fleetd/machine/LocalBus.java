package io.muster.fleetd.machine;

import io.muster.testing.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A message bus of its own below a directory, which can be ended and started again.
final class LocalBus implements AutoCloseable {
    private final Path program = Prerequisites.program("dbus-daemon", "dbus-daemon");
    final String socket;
    private Process process;

    LocalBus(Path directory) throws IOException {
        this.socket = directory.resolve("bus").toString();
        this.process = launch();
    }

    void restart() throws IOException {
        close();
        Files.deleteIfExists(Path.of(socket));
        process = launch();
    }

    private Process launch() throws IOException {
        Process started = new ProcessBuilder(
                        program.toString(), "--session", "--nofork", "--print-address", "--address=unix:path=" + socket)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // printed when the socket is there
        BufferedReader output = started.inputReader();
        output.readLine();
        return started;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
