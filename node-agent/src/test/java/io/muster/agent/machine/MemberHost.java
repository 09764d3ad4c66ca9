package io.muster.agent.machine;

import io.muster.cloudconfig.document.Bytes;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.mvcc.api.Result;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// A machine below a directory, whose systemd runs `etcd2.service` as a server in this process and only records fleet.
public final class MemberHost implements CommandRunner, AutoCloseable {
    private static final String UNIT = "etcd2.service";

    public final Path directory;
    public final String name;
    public final String clientUrl = "https://127.0.0.1:" + Ports.free();
    public final String peerUrl = "https://127.0.0.1:" + Ports.free();
    public final FakeCommandRunner others = new FakeCommandRunner().unit("fleet.service", "active");

    /// Runs when fleet's units are moved.
    public Runnable onDrain = () -> {};

    private final Root root;
    private @Nullable RunningServer server;
    private @Nullable Thread watcher;
    private String log = "";
    private boolean cordoned;

    public MemberHost(Path parent, String name) throws IOException {
        this.name = name;
        this.directory = parent.resolve(name);
        Files.createDirectories(directory.resolve("run/systemd/system"));
        this.root = Root.at(directory);
        root.writeSecret("/etc/machine-id", Bytes.of("machine-" + name + "\n"));
    }

    /// Writes the member's unit, with further variables. The TLS files are in the parent directory.
    public void configure(String variables) throws IOException {
        root.writeSecret("/etc/systemd/system/" + UNIT, Bytes.of("""
                [Service]
                Environment=ETCD_NAME=%s ETCD_DATA_DIR=%s
                Environment=ETCD_LISTEN_CLIENT_URLS=%s ETCD_ADVERTISE_CLIENT_URLS=%<s
                Environment=ETCD_LISTEN_PEER_URLS=%s ETCD_INITIAL_ADVERTISE_PEER_URLS=%<s
                Environment=ETCD_CERT_FILE=%s/../cert.pem ETCD_KEY_FILE=%<s/../key.pem ETCD_TRUSTED_CA_FILE=%<s/../cert.pem
                Environment=ETCD_PEER_CERT_FILE=%<s/../cert.pem ETCD_PEER_KEY_FILE=%<s/../key.pem
                Environment=ETCD_PEER_TRUSTED_CA_FILE=%<s/../cert.pem
                Environment=ETCD_CLIENT_CERT_AUTH=true ETCD_PEER_CLIENT_CERT_AUTH=true %s
                """.formatted(
                        name, dataDir(), clientUrl, peerUrl, directory, variables)));
    }

    /// Like [#configure], with a cluster secret instead of the TLS files.
    public void configure(Path secretFile, String variables) throws IOException {
        configure("ETCD_CERT_FILE= ETCD_KEY_FILE= ETCD_TRUSTED_CA_FILE= ETCD_PEER_CERT_FILE= ETCD_PEER_KEY_FILE="
                + " ETCD_PEER_TRUSTED_CA_FILE= ETCD_CLUSTER_SECRET_FILE=" + secretFile + " " + variables);
    }

    public Path dataDir() {
        return directory.resolve("data");
    }

    public boolean isRunning() {
        return watcher != null && watcher.isAlive();
    }

    public boolean isCordoned() {
        return cordoned;
    }

    /// Starts the unit unless it runs or its condition fails.
    public void start() throws IOException {
        boolean left = String.join("", UnitLoadPath.dropIns(root, UNIT))
                        .contains("ConditionPathExists=!/var/lib/muster/leave/left")
                && root.read("/var/lib/muster/leave/left").isPresent();
        if (isRunning() || left) {
            return;
        }
        try {
            RunningServer started = RunningServer.start(
                    ServerConfig.parse(List.of(), MemberService.find(root, this).environment()));
            server = started;
            watcher = Thread.startVirtualThread(new FutureTask<>(() -> {
                started.awaitStop();
                return started;
            }));
        } catch (StartFailure | StepFailed | InterruptedException e) {
            log = String.valueOf(e.getMessage());
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
            watcher = null;
        }
    }

    @Override
    public Result run(String input, List<String> command) throws IOException {
        if (command.contains("drain")) {
            cordoned = true;
            onDrain.run();
        } else if (command.contains("uncordon")) {
            cordoned = false;
        } else if (command.getLast().equals(UNIT) && command.contains("stop")) {
            close();
        } else if (command.getLast().equals(UNIT)) {
            start();
        }
        return others.run(input, command);
    }

    @Override
    public Result query(List<String> command) {
        if (command.contains("list-machines")) {
            return new Result(0, "machine-" + name + "\t" + (cordoned ? "closed" : "open"));
        }
        if (command.contains("journalctl")) {
            return new Result(0, log);
        }
        return others.unit(UNIT, isRunning() ? "active" : "inactive").query(command);
    }

    @Override
    public boolean isLive() {
        return true;
    }
}
