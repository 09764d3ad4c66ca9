package io.muster.locksmith;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/// This machine, whose programs do what is asked.
final class Machine {
    private static final List<String> MEMBERS = List.of("etcd.service", "etcd2.service", "etcd-member.service");

    private final Path root;
    private final Map<String, String> environment;
    private final AtomicBoolean rebootDue = new AtomicBoolean();

    /// @param root the folder with `etc` and `run`
    /// @param environment of the programs that it runs, which are found by its `PATH`
    Machine(Path root, Map<String, String> environment) {
        this.root = root;
        this.environment = Map.copyOf(environment);
    }

    String id() throws CommandFailure {
        try {
            String id = Files.readString(root.resolve("etc/machine-id")).strip();
            if (!id.isEmpty()) {
                return id;
            }
        } catch (IOException _) {
            // like a file without an id
        }
        throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Cannot read machine-id");
    }

    /// Whether an id that somebody typed is this machine's.
    boolean isThis(String id) {
        try {
            return id().equals(id);
        } catch (CommandFailure _) {
            return false;
        }
    }

    boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /// Whether an update waits for a reboot: Debian and Ubuntu leave a file, and an update engine has told it.
    boolean isRebootDue() {
        return rebootDue.get() || Files.exists(root.resolve("run/reboot-required"));
    }

    void noteRebootDue() {
        rebootDue.set(true);
    }

    /// Whether all units have started that a boot starts.
    boolean isUp() throws InterruptedException {
        List<String> unfinished = List.of("initializing", "starting", "stopping");
        return !unfinished.contains(ask("systemctl", "is-system-running"));
    }

    /// Whether a member of the keyspace runs here.
    boolean runsMember() throws InterruptedException {
        for (String unit : MEMBERS) {
            if (ask("systemctl", "is-active", unit).equals("active")) {
                return true;
            }
        }
        return false;
    }

    /// Tells everybody who is logged in; false when nobody is.
    boolean warnUsers(String message) throws InterruptedException {
        if (ask("who").isEmpty()) {
            return false;
        }
        ask("wall", message);
        return true;
    }

    /// Has the cluster's units go to other machines, and reboots. False when systemd refuses.
    boolean leaveAndReboot() throws CommandFailure, InterruptedException {
        boolean runsUnits = ask("systemctl", "is-active", "fleet.service").equals("active");
        if (runsUnits) {
            run("systemctl", "stop", "fleet.service");
        }
        boolean goes = reboot();
        if (!goes && runsUnits) {
            run("systemctl", "start", "fleet.service");
        }
        return goes;
    }

    /// Whether the reboot has begun. Logind asks those who may delay it.
    boolean reboot() throws CommandFailure, InterruptedException {
        return run("systemctl", "reboot") == 0;
    }

    /// Sends the signal by which an update engine tells that a reboot is due.
    void announceReboot() throws CommandFailure, InterruptedException {
        int code = run(
                "busctl",
                "emit",
                "/com/coreos/update1",
                "com.coreos.update1.Manager",
                "StatusUpdate",
                "xdssx",
                "0",
                "0",
                UpdateEngine.NEEDS_REBOOT,
                "",
                "0");
        if (code != 0) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "error emitting signal: busctl ended with " + code);
        }
    }

    /// The signals of an update engine as text, for as long as there is a bus.
    BufferedReader signals() throws IOException {
        return program(List.of("busctl", "monitor", "--match=type='signal',interface='com.coreos.update1.Manager'"))
                .redirectError(Redirect.DISCARD)
                .start()
                .inputReader(StandardCharsets.UTF_8);
    }

    /// What a program prints; nothing when it cannot be run.
    private String ask(String... command) throws InterruptedException {
        try {
            Process process =
                    program(List.of(command)).redirectError(Redirect.DISCARD).start();
            String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            process.waitFor();
            return told;
        } catch (IOException e) {
            return "";
        }
    }

    private int run(String... command) throws CommandFailure, InterruptedException {
        try {
            return program(List.of(command)).inheritIO().start().waitFor();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "Unable to run " + command[0] + ": " + e.getMessage());
        }
    }

    private ProcessBuilder program(List<String> command) throws IOException {
        List<String> found = new ArrayList<>(command);
        found.set(0, find(command.getFirst()));
        ProcessBuilder program = new ProcessBuilder(found);
        program.environment().clear();
        program.environment().putAll(environment);
        return program;
    }

    /// Java would look in the PATH of this process.
    private String find(String name) throws IOException {
        for (String folder : environment.getOrDefault("PATH", "/usr/bin:/bin").split(":", -1)) {
            Path file = Path.of(folder, name);
            if (Files.isExecutable(file)) {
                return file.toString();
            }
        }
        throw new IOException("it is not installed, or not in PATH");
    }
}
