package io.muster.dist;

import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Machines for runbooks that need neither TLS nor users. `ETCDCTL_API` is not set on them.
final class PlainMachines implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private final Path directory;
    private final List<RunbookMachine> machines = new ArrayList<>();

    PlainMachines(Path directory) {
        this.directory = directory;
    }

    /// A machine with the settings of a single-member cluster. Its member is not started.
    RunbookMachine add(String name) {
        RunbookMachine machine = new RunbookMachine(name, directory);
        machine.settings.keySet().removeIf(key -> key.matches(".*(CERT|_FILE|_USER|CTL_API).*"));
        machine.settings.replaceAll((_, value) -> value.replace("https://", "http://"));
        machines.add(machine);
        connect(machine);
        return machine;
    }

    /// Gives the machines the settings of one cluster.
    static void connect(RunbookMachine... members) {
        String peers =
                Stream.of(members).map(each -> each.name + "=" + peerUrl(each)).collect(Collectors.joining(","));
        String clients = Stream.of(members).map(PlainMachines::clientUrl).collect(Collectors.joining(","));
        for (RunbookMachine member : members) {
            member.settings.put("ETCD_INITIAL_CLUSTER", peers);
            member.settings.put("CLIENT_URLS", clients);
        }
    }

    static String clientUrl(RunbookMachine machine) {
        return machine.settings.getOrDefault("ETCD_ADVERTISE_CLIENT_URLS", "");
    }

    static String peerUrl(RunbookMachine machine) {
        return machine.settings.getOrDefault("ETCD_INITIAL_ADVERTISE_PEER_URLS", "");
    }

    /// Starts or restarts the members, and waits until they serve.
    static void start(RunbookMachine... members) {
        for (RunbookMachine member : members) {
            member.kill();
            member.start("etcd");
        }
        Stream.of(members).forEach(member -> member.awaitLog("ready to serve client requests"));
    }

    /// Runs a v3 command that must succeed, and returns its output.
    static String etcdctl(RunbookMachine machine, String arguments) {
        return machine.type("ETCDCTL_API=3 etcdctl --endpoints \"$CLIENT_URLS\" " + arguments);
    }

    /// Waits until `doctor` sends the operator to this runbook.
    static void awaitRunbook(RunbookMachine machine, String name) {
        awaitDoctor(machine, "name " + name, report -> report.contains("/runbooks/" + name + ".md\n"));
    }

    static void awaitNoProblems(RunbookMachine machine) {
        awaitDoctor(machine, "find no problems", report -> report.contains("no problems found"));
    }

    static void awaitDoctor(RunbookMachine machine, String what, Predicate<String> wanted) {
        var _ = Eventually.await(
                "doctor to " + what,
                LIMIT,
                () -> machine.run("etcdctl --endpoints \"$CLIENT_URLS\" doctor").output(),
                wanted);
    }

    @Override
    public void close() {
        machines.forEach(RunbookMachine::kill);
    }
}
