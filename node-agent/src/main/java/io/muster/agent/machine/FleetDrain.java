package io.muster.agent.machine;

import io.muster.agent.machine.LeaveRecord.Fact;
import io.muster.cloudconfig.schema.UnitCommand;
import io.muster.common.net.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Empties this machine of fleet's units, and opens it again. Without fleet, it does nothing.
public final class FleetDrain {
    static final String SERVICE = "fleet.service";
    static final String SOCKET = "fleet.socket";
    private static final String UNITS = "/run/fleet/units";
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private final Root root;
    private final CommandRunner host;
    private final Systemctl systemd;
    private final LeaveRecord record;
    private final String machine;
    private final Consumer<String> progress;

    public FleetDrain(Root root, CommandRunner host, String machine, Consumer<String> progress) {
        this.root = root;
        this.host = host;
        this.systemd = new Systemctl(host);
        this.record = new LeaveRecord(root);
        this.machine = machine;
        this.progress = progress;
    }

    /// Returns once no unit of fleet runs here.
    ///
    /// @param connected whether fleet may still reach the keyspace, to move its units
    public void drain(boolean connected) throws IOException, StepFailed {
        UnitState fleet = systemd.state(SERVICE);
        if (fleet.isUp() || fleet.hasJob()) {
            if (connected) {
                moveUnits();
            }
            record.add(Fact.FLEET_STOPPED);
            progress.accept("stopping fleet and its remaining units");
        }
        // A connection to the socket would start fleet again.
        systemd.stop(SOCKET);
        systemd.stop(SERVICE);
        // A daemon that was not running has stopped nothing.
        String[] files = root.resolve(UNITS)
                .toFile()
                .list((_, name) -> name.matches("[^.].*\\.(service|socket|timer|path|mount|automount)"));
        for (String unit : files == null ? new String[0] : files) {
            systemd.stop(unit);
        }
    }

    /// Undoes what [#drain] has done. Units that have moved stay where they are.
    public void undo() throws IOException, StepFailed, InterruptedException {
        if (record.has(Fact.FLEET_STOPPED)) {
            progress.accept("starting fleet");
            CommandRunner.Result started = systemd.command(UnitCommand.START, SERVICE);
            if (!started.ok()) {
                throw new StepFailed("cannot start fleet: " + started.output());
            }
            record.remove(Fact.FLEET_STOPPED);
        }
        if (record.has(Fact.CORDONED)) {
            progress.accept("opening the machine to new fleet units");
            uncordon();
            record.remove(Fact.CORDONED);
        }
    }

    // Stopping fleet ends the units that cannot move, so a failure here is only reported.
    private void moveUnits() throws IOException {
        progress.accept("moving fleet units to other machines");
        CommandRunner.Result machines =
                host.query(fleetctl("list-machines", "--full", "--no-legend", "--fields=machine,state"));
        if (!machines.ok()) {
            progress.accept("fleetctl: " + machines.output());
            return;
        }
        if (machines.output()
                .lines()
                .anyMatch(line -> line.startsWith(machine) && line.strip().endsWith("open"))) {
            record.add(Fact.CORDONED);
        }
        host.run("", fleetctl("drain", "--block-attempts=30", machine))
                .output()
                .lines()
                .forEach(line -> progress.accept("fleetctl: " + line));
    }

    // It fails until the daemon has announced the machine.
    private void uncordon() throws IOException, StepFailed, InterruptedException {
        Deadline deadline = Deadline.in(START_TIMEOUT);
        while (true) {
            CommandRunner.Result opened = host.run("", fleetctl("uncordon", machine));
            if (opened.ok()) {
                return;
            }
            if (deadline.hasPassed()) {
                throw new StepFailed("the machine is still cordoned: %s; once fleet runs, run fleetctl uncordon %s"
                        .formatted(opened.output(), machine));
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
    }

    private static List<String> fleetctl(String... arguments) {
        return Stream.concat(Stream.of("timeout", "300", "fleetctl"), Stream.of(arguments))
                .toList();
    }
}
