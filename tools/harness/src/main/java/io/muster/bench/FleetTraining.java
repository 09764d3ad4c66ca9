package io.muster.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A daemon of fleet and the command line that asks it, for the recording of their classes. No unit is started, so the
/// units of this machine stay as they are.
final class FleetTraining {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String UNIT = "[Service]\nExecStart=/bin/true\n\n[X-Fleet]\nMachineMetadata=trained=yes\n";
    private static final List<String> COMMANDS = List.of(
            "list-machines",
            "submit rehearsal.service",
            "list-unit-files",
            "cat rehearsal.service",
            "load --no-block rehearsal.service",
            "list-units",
            "destroy rehearsal.service");

    private final String keyspace;
    private final Path directory;

    /// @param keyspace the client URL of a member
    /// @param directory where all programs run, which also gets the lists
    FleetTraining(String keyspace, Path directory) {
        this.keyspace = keyspace;
        this.directory = directory;
    }

    /// Returns the recorded lists.
    List<Path> run() throws IOException {
        Files.writeString(directory.resolve("rehearsal.service"), UNIT);
        String socket = directory.resolve("fleet.sock").toString();
        List<Path> lists = new ArrayList<>();
        // systemd's tool hands a socket over as systemd does, at the first connection
        Process daemon = start(
                "fleetd",
                lists,
                Map.of(),
                "systemd-socket-activate",
                "--listen=" + socket,
                "--setenv=MUSTER_JAVA_OPTS=" + TrainingRun.recording("fleetd"),
                "--setenv=FLEET_ETCD_SERVERS=" + keyspace,
                "--setenv=FLEET_UNITS_DIRECTORY=" + directory.resolve("units") + "/",
                Image.current().program("fleetd").toString());
        try {
            for (String command : COMMANDS) {
                String name = "fleetctl-"
                        + command.substring(0, command.indexOf(' ') < 0 ? command.length() : command.indexOf(' '));
                List<String> line = new ArrayList<>(
                        List.of(Image.current().program("fleetctl").toString(), "--endpoint=unix://" + socket));
                line.addAll(List.of(command.split(" ")));
                await(
                        name,
                        start(
                                name,
                                lists,
                                Map.of("MUSTER_JAVA_OPTS", TrainingRun.recording(name)),
                                line.toArray(String[]::new)));
            }
        } finally {
            daemon.destroy();
            await("fleetd", daemon);
        }
        return lists;
    }

    private Process start(String name, List<Path> lists, Map<String, String> variables, String... command)
            throws IOException {
        lists.add(directory.resolve(name + ".list"));
        ProcessBuilder program = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        program.environment().putAll(variables);
        return program.start();
    }

    private static void await(String name, Process process) {
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(name + " still trains");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name + " trained", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
