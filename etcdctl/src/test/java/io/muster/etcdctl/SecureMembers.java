package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.SecretRing;
import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// A cluster with a secret in this process. Each server, and the operator, has its own copy of the secret file.
final class SecureMembers implements AutoCloseable {
    final SecretRing ring;
    final List<Place> members;
    final Path secretFile;

    private final Path root;
    private final Map<Place, RunningServer> running = new HashMap<>();

    record Place(String name, Path dataDir, Path secretFile, Path tlsDir, String url, String peerUrl) {}

    /// Returns when every member is healthy and has published its client URL.
    SecureMembers(Path root, int count, String... flags) throws Exception {
        this(root, new SecretRing(List.of(ClusterSecret.generate(new SecureRandom()))), count);
        startAll(flags);
    }

    /// Chooses the members' addresses, and starts none.
    SecureMembers(Path root, SecretRing ring, int count) throws IOException {
        this.root = root;
        this.ring = ring;
        secretFile = Files.writeString(root.resolve("operator.secret"), ring.reveal());
        members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(place("m" + i));
        }
    }

    void startAll(String... flags) throws Exception {
        for (Place member : members) {
            start(member, flags);
        }
        for (Place member : members) {
            Eventually.await("the client URLs", () -> {
                String list = run("member list --endpoints=" + member.url()).out();
                return members.stream().allMatch(each -> list.contains(each.url()));
            });
        }
    }

    void start(Place place, String... flags) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                "--name=" + place.name(),
                "--data-dir=" + place.dataDir(),
                "--listen-client-urls=" + place.url(),
                "--advertise-client-urls=" + place.url(),
                "--listen-peer-urls=" + place.peerUrl(),
                "--initial-advertise-peer-urls=" + place.peerUrl(),
                "--cluster-secret-file=" + place.secretFile(),
                "--local-tls-dir=" + place.tlsDir(),
                "--bcrypt-cost=4"));
        line.addAll(List.of(flags));
        if (line.stream().noneMatch(flag -> flag.startsWith("--join="))) {
            line.add(members.stream()
                    .map(each -> each.name() + "=" + each.peerUrl())
                    .collect(Collectors.joining(",", "--initial-cluster=", "")));
        }
        running.put(place, RunningServer.start(ServerConfig.parse(line, Map.of())));
    }

    /// Adds a member with this secret, and waits until the cluster accepts it.
    Place join(String name, String secret) throws Exception {
        Place place = place(name);
        Files.writeString(place.secretFile(), secret);
        start(place, "--join=" + members.getFirst().url());
        return place;
    }

    Place startProxy() throws Exception {
        Place proxy = place("proxy" + running.size());
        start(proxy, "--proxy=on", "--proxy-refresh-interval=200", "--proxy-failure-wait=200");
        return proxy;
    }

    void stop(Place place) {
        Objects.requireNonNull(running.remove(place)).close();
    }

    /// The operator's variables for v3 commands to the first member.
    Map<String, String> env() {
        return new HashMap<>(Map.of(
                "ETCDCTL_API",
                "3",
                "ETCDCTL_ENDPOINTS",
                members.getFirst().url(),
                "ETCDCTL_CLUSTER_SECRET_FILE",
                secretFile.toString(),
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s",
                "ETCDCTL_DIAL_TIMEOUT",
                "20s"));
    }

    /// Runs a command of the operator, whose arguments are separated by spaces.
    CommandLine run(String line) {
        return CommandLine.run(env(), "", List.of(line.split(" ", -1)));
    }

    /// The output of a command that must succeed.
    String ok(String line) {
        CommandLine result = run(line);
        assertEquals(0, result.exitCode(), line + ": " + result.err());
        return result.out();
    }

    @Override
    public void close() {
        running.values().forEach(RunningServer::close);
    }

    private Place place(String name) throws IOException {
        return new Place(
                name,
                root.resolve(name),
                Files.writeString(root.resolve(name + ".secret"), ring.reveal()),
                root.resolve(name + ".tls"),
                "https://127.0.0.1:" + Ports.free(),
                "https://127.0.0.1:" + Ports.free());
    }
}
