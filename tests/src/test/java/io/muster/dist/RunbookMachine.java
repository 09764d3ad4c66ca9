package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A machine with a member's settings in its environment, on which commands are typed into a shell.
final class RunbookMachine {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    final String name;
    final Map<String, String> settings = new HashMap<>();
    private final Path directory;
    private @Nullable ServerProcess member;
    private int port;
    private int starts;

    RunbookMachine(String name, Path directory) {
        this.name = name;
        this.directory = directory;
        settings.put("PATH", Image.current().program("etcd").getParent() + ":" + System.getenv("PATH"));
        settings.put("ETCD_NAME", name);
        settings.put("ETCD_DATA_DIR", dataDir().toString());
        settings.put("ETCD_JOIN_USER", "root:secret");
        settings.put("ETCD_BCRYPT_COST", "4");
        for (String prefix : List.of("ETCD_", "ETCD_PEER_")) {
            settings.putAll(Map.of(prefix + "CERT_FILE", "member.crt", prefix + "KEY_FILE", "member.key"));
        }
        settings.put("ETCD_JOIN_CACERT", "ca.crt");
        settings.put("ETCD_PEER_TRUSTED_CA_FILE", "ca.crt");
        settings.put("ETCD_PEER_CLIENT_CERT_AUTH", "true");
        settings.putAll(Map.of(
                "ETCDCTL_API",
                "3",
                "ETCDCTL_CACERT",
                "ca.crt",
                "ETCDCTL_USER",
                "root:secret",
                "ETCDCTL_DIAL_TIMEOUT",
                "30s",
                "ETCDCTL_COMMAND_TIMEOUT",
                "30s"));
        moveTo(Ports.free(2));
    }

    void moveTo(int clientPort) {
        port = clientPort;
        settings.putAll(Map.of(
                "ETCD_LISTEN_CLIENT_URLS",
                clientUrl(),
                "ETCD_ADVERTISE_CLIENT_URLS",
                clientUrl(),
                "ETCD_LISTEN_PEER_URLS",
                peerUrl(),
                "ETCD_INITIAL_ADVERTISE_PEER_URLS",
                peerUrl()));
    }

    int port() {
        return port;
    }

    String clientUrl() {
        return "https://127.0.0.1:" + port;
    }

    String peerUrl() {
        return "https://127.0.0.1:" + (port + 1);
    }

    Path dataDir() {
        return directory.resolve(name);
    }

    ServerProcess member() {
        return Objects.requireNonNull(member);
    }

    void start(String command) {
        member =
                ServerProcess.start(name + "-" + ++starts, directory, settings, List.of("sh", "-c", "exec " + command));
    }

    /// Starts the member with a step of a runbook.
    void start(Runbook runbook, int step) {
        start(runbook.command(step));
        runbook.check(step, member().output());
    }

    void kill() {
        if (member != null) {
            member.kill();
        }
    }

    void loseDisk() {
        kill();
        Directories.delete(dataDir());
    }

    Command run(String command) {
        return Command.run(directory, settings, List.of("sh", "-c", command), LIMIT);
    }

    /// Runs a command that must succeed, and returns its output.
    String type(String command) {
        Command done = run(command);
        assertEquals(0, done.exitCode(), done::toString);
        return done.output();
    }

    void assertFails(String command, String reason) {
        Command done = run(command);
        assertTrue(done.exitCode() != 0 && (done.output() + done.errors()).contains(reason), done::toString);
    }

    void awaitLog(String text) {
        Eventually.await(name + " to log " + text, LIMIT, member()::output, log -> log.contains(text));
    }

    void awaitExit(String reason) {
        awaitLog(reason);
        member().exitCode(LIMIT);
    }
}
