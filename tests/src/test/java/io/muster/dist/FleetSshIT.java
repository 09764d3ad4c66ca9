package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registration;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.Clients;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.Key;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.Prerequisites;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// `fleetctl` with the real `ssh`, through a real `sshd` on loopback. That is the gate of a cluster, and the
/// machine of a unit as well; `systemctl` and `journalctl` there only tell how they were called.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("programs")
class FleetSshIT {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration TTL = Duration.ofHours(1);
    private static final String MACHINE = "0a1b2c3d4e5f60718293a4b5c6d7e8f9";
    private static final String USER = System.getProperty("user.name");

    private static final String SSHD = """
            ListenAddress 127.0.0.1:%1$d
            HostKey %2$s/host
            PidFile none
            AuthorizedKeysFile %2$s/user.pub
            StrictModes no
            PasswordAuthentication no
            KbdInteractiveAuthentication no
            PermitRootLogin yes
            SetEnv PATH=%2$s/programs:%3$s:/usr/bin:/bin
            """;

    /// The directory that `sshd` wants when root starts it is made where nobody else sees it.
    private static final String AS_ROOT = "mount -t tmpfs none /run && mkdir -m 755 /run/sshd && exec \"$0\" \"$@\"";

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final int port = Ports.free(1);
    private final String sshPort = "--ssh-port=" + port;
    private Path directory;
    private Path knownHosts;
    private String keyspace;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        directory = folder;
        knownHosts = folder.resolve("known hosts");
        Path sshd = Prerequisites.program("sshd", "openssh-server");
        Prerequisites.program("ssh", "openssh-client");
        Prerequisites.program("systemd-socket-activate", "systemd");
        Image image = Image.current();
        var member = List.of(image.program("keyspace-server").toString());
        StaticCluster cluster = StaticCluster.start(member, folder, 1);
        started.push(cluster);
        keyspace = cluster.client(0).base();
        fill();

        for (String key : List.of("host", "user")) {
            succeed("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key);
        }
        for (String name : List.of("systemctl", "journalctl")) {
            Path program = Files.createDirectories(folder.resolve("programs")).resolve(name);
            Files.writeString(program, "#!/bin/sh\necho \"" + name + " $*\"\nexit 3\n");
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Files.writeString(
                folder.resolve("sshd_config"),
                SSHD.formatted(port, folder, image.home().resolve("bin")));
        List<String> server = new ArrayList<>();
        if (USER.equals("root")) {
            server.addAll(List.of("unshare", "--mount", "sh", "-c", AS_ROOT));
        }
        server.addAll(List.of(
                sshd.toString(), "-D", "-e", "-f", folder.resolve("sshd_config").toString()));
        launch("sshd", server);
        // ssh finds its keys in the home of the user, whatever the environment says; an agent has this one
        launch("agent", List.of("ssh-agent", "-D", "-a", "agent.sock"));
        Eventually.await("the agent", LIMIT, () -> Files.exists(folder.resolve("agent.sock")));
        succeed("ssh-add", "-q", "user");
        launch(
                "fleetd",
                List.of(
                        "systemd-socket-activate",
                        "--listen=" + folder.resolve("fleet.sock"),
                        "--setenv=FLEET_ETCD_SERVERS=" + keyspace,
                        "--setenv=FLEET_UNITS_DIRECTORY=" + folder.resolve("units") + "/",
                        image.program("fleetd").toString()));
        Eventually.await(
                "sshd and the socket of fleetd", LIMIT, () -> isOpen() && Files.exists(folder.resolve("fleet.sock")));
    }

    @AfterAll
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    /// A machine with a unit, as a daemon of fleet 1.0.0 writes them.
    private void fill() {
        try (KeyspaceClient client =
                new KeyspaceClient(List.of(URI.create(keyspace)), LIMIT, Optional.empty(), Clients.connections())) {
            Key root = Key.of("/_coreos.com/fleet");
            new Machines(client, root)
                    .announce(new Registration(new Machine(MACHINE, "127.0.0.1", Map.of()), false, ""), TTL);
            Registry registry = new Registry(client, root);
            UnitFile file = UnitFile.parse("[Service]\nExecStart=/bin/sleep 9\n");
            registry.put("a.service", file, TargetState.LAUNCHED);
            registry.place("a.service", MACHINE);
            registry.report(new UnitStatus("a.service", MACHINE, file.hash(), "loaded", "active", "running", ""), TTL);
            registry.beat("a.service", MACHINE, TTL);
        }
    }

    @Test
    void commandsRunOnTheMachineOfAUnit() throws IOException {
        know("host");
        tells(0, "hello there\n", "ssh", sshPort, "a.service", "echo", "hello", "there");
        tells(3, "systemctl status -l a.service\n", "status", sshPort, "a");
        String journal = "journalctl --unit a.service --no-pager -n 5 --output cat\n";
        tells(3, journal, "journal", sshPort, "--lines=5", "--output=cat", "a");
    }

    @Test
    void aTunnelReachesApiKeyspaceAndMachines() throws IOException {
        know("host");
        String tunnel = "--tunnel=127.0.0.1:" + port;
        String machines =
                fleetctl(tunnel, "list-machines", "--full", "--fields=machine").output();
        assertTrue(machines.contains(MACHINE + "\n"), machines);
        String member = "--endpoint=" + keyspace;
        tells(3, "systemctl status -l a.service\n", tunnel, "--driver=etcd", member, "status", sshPort, "a");
    }

    @Test
    void onlyKnownHostsAndUsersAreServed() throws IOException {
        Files.writeString(knownHosts, "");
        refuses("Host key verification failed", "ssh", sshPort, "a.service", "true");
        tells(0, "", "--strict-host-key-checking=false", "ssh", sshPort, "a.service", "true");
        tells(0, "", "ssh", sshPort, "a.service", "true");
        refuses("Permission denied", "--ssh-username=nobody-at-all", "ssh", sshPort, "a.service", "true");
        know("user");
        refuses("REMOTE HOST IDENTIFICATION HAS CHANGED", "ssh", sshPort, "a.service", "true");
    }

    /// Has `fleetctl` know the host by this key alone.
    private void know(String key) throws IOException {
        Files.writeString(knownHosts, "[127.0.0.1]:" + port + " " + Files.readString(directory.resolve(key + ".pub")));
    }

    private void tells(int exitCode, String output, String... words) {
        Command done = fleetctl(words);
        assertEquals(output, done.output(), done.errors());
        assertEquals(exitCode, done.exitCode(), done.errors());
    }

    private void refuses(String reason, String... words) {
        Command done = fleetctl(words);
        assertTrue(done.exitCode() != 0 && done.errors().contains(reason), done.toString());
    }

    private boolean isOpen() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void launch(String name, List<String> command) {
        started.push(ServerProcess.start(name, directory, Map.of(), command));
    }

    private void succeed(String... command) {
        Command done = Command.run(directory, Map.of("SSH_AUTH_SOCK", "agent.sock"), List.of(command));
        assertEquals(0, done.exitCode(), done.errors());
    }

    private Command fleetctl(String... words) {
        List<String> command =
                new ArrayList<>(List.of(Image.current().program("fleetctl").toString()));
        command.addAll(List.of("--known-hosts-file=" + knownHosts, "--request-timeout=20", "--ssh-username=" + USER));
        command.add("--endpoint=unix://" + directory.resolve("fleet.sock"));
        command.addAll(List.of(words));
        return Command.run(directory, Map.of("SSH_AUTH_SOCK", "agent.sock"), command);
    }
}
