package io.muster.fleetd;

import io.muster.common.net.Deadline;
import io.muster.common.os.Reason;
import io.muster.common.os.Signals;
import io.muster.common.os.StandardOutput;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.fleetd.api.ApiServer;
import io.muster.fleetd.machine.DBusSystemd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The program `fleetd`.
public final class FleetDaemon {
    private static final Path FILE = Path.of("/etc/fleet/fleet.conf");
    private static final Path MACHINE_ID = Path.of("/etc/machine-id");
    private static final Duration LOOK = Duration.ofMinutes(1);
    private static final Duration REPORT = Duration.ofSeconds(1);

    private FleetDaemon() {}

    public static void main(String[] arguments) throws InterruptedException {
        TlsFiles.acceptAnyServerName();
        StandardOutput output = StandardOutput.install(true);
        RunningNode node;
        try {
            switch (DaemonCommand.parse(List.of(arguments))) {
                case DaemonCommand.Print print -> {
                    System.out.println(print.text());
                    System.exit(output.exitCode(0));
                    return;
                }
                case DaemonCommand.Run run -> node = start(run.config(), System.getenv());
            }
        } catch (IllegalArgumentException | IOException | UnusableTls e) {
            System.err.println("fleetd: " + (e instanceof IOException ? Reason.of(e) : e.getMessage()));
            System.exit(1);
            return;
        }
        Optional<ConditionFile> file = ConditionFile.of(System.getenv());
        Deadline nextLook = Deadline.in(LOOK);
        while (true) {
            file.ifPresent(present -> present.update(node.condition()));
            Thread.sleep(REPORT);
            if (nextLook.hasPassed()) {
                nextLook = Deadline.in(LOOK);
                node.look();
            }
        }
    }

    private static RunningNode start(Optional<Path> config, Map<String, String> environment)
            throws IOException, UnusableTls {
        RunningNode.Source source = source(config, environment);
        Options options = source.read();
        if (!options.text("verbosity", "0").equals("0")) {
            // before the first logger is made
            System.setProperty("org.slf4j.simpleLogger.log.io.muster", "debug");
        }
        String id = Files.readString(MACHINE_ID).strip();
        if (id.isEmpty()) {
            throw new IllegalArgumentException(MACHINE_ID + " is empty: systemd-machine-id-setup makes an id");
        }
        var node = new RunningNode(id, source, new DBusSystemd(options.flag("systemd_user")));
        listen(node.api(), environment);
        node.start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::leave, "leave"));
        Signals.on("HUP", node::reload);
        Signals.on("USR1", () -> System.out.println(node.state()));
        return node;
    }

    private static RunningNode.Source source(Optional<Path> config, Map<String, String> environment) {
        if (config.isEmpty()) {
            return () -> Options.read(Files.exists(FILE) ? Files.readString(FILE) : "", environment);
        }
        return () -> Options.read(given(config.get()), environment);
    }

    private static String given(Path file) {
        try {
            // a byte that is no text then shows in the message about its line
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--config must be a file that fleetd can read: " + Reason.of(file, e), e);
        }
    }

    // The launcher moves the first socket that systemd passes to standard input, where a JVM can take it over, and has
    // what arrives at the others forwarded.
    private static void listen(ApiServer api, Map<String, String> environment) throws IOException {
        if (!environment.getOrDefault("LISTEN_FDS", "0").equals("0")) {
            api.listenOnInherited();
        }
        String forwarded = environment.getOrDefault("MUSTER_FLEET_FORWARDED", "");
        if (!forwarded.isEmpty()) {
            api.listenForForwarded(Path.of(forwarded));
        }
    }
}
