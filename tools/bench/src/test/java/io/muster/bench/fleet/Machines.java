package io.muster.bench.fleet;

import io.muster.fleet.plan.Machine;
import io.muster.fleetd.Clients;
import io.muster.fleetd.MemorySystemd;
import io.muster.fleetd.machine.FleetNode;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.Key;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The machines of a simulated fleet, and the number of requests that they have sent to the keyspace.
final class Machines implements AutoCloseable {
    static final Key ROOT = Key.of("/_coreos.com/fleet");

    /// What each of them has, and no real machine.
    static final String METADATA = "simulated=yes";

    private final URI keyspace;
    private final Path directory;
    private final Requests requests = new Requests();
    private final HttpClient http = HttpClient.newBuilder()
            .proxy(requests)
            .version(HttpClient.Version.HTTP_1_1)
            .build();
    private final List<FleetNode> nodes = new ArrayList<>();
    private final List<MemorySystemd> systemds = new ArrayList<>();

    /// A client looks for a proxy once a request, and so counts them.
    private static final class Requests extends ProxySelector {
        private final AtomicLong count = new AtomicLong();

        @Override
        public List<java.net.Proxy> select(URI uri) {
            count.incrementAndGet();
            return List.of(java.net.Proxy.NO_PROXY);
        }

        @Override
        public void connectFailed(URI uri, SocketAddress address, java.io.IOException fault) {}
    }

    /// @param directory the directory of the machines' unit files
    Machines(URI keyspace, Path directory) {
        this.keyspace = keyspace;
        this.directory = directory;
    }

    /// Adds machines until there are so many.
    void growTo(int size) {
        while (nodes.size() < size) {
            String id = "%032x".formatted(nodes.size() + 1);
            var settings = new FleetNode.Settings(
                    ROOT,
                    new Machine(id, "127.0.0.1", Map.of("simulated", "yes")),
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(2),
                    directory.resolve(id),
                    false,
                    false,
                    false,
                    false,
                    Path.of("/dev/null/removed"));
            var systemd = new MemorySystemd();
            var node = new FleetNode(settings, client(), systemd);
            systemds.add(systemd);
            nodes.add(node);
            node.start();
        }
    }

    int size() {
        return nodes.size();
    }

    /// A client with the defaults of the daemon.
    KeyspaceClient client() {
        return new KeyspaceClient(
                List.of(keyspace), Duration.ofSeconds(1), Optional.empty(), Clients.connections(http));
    }

    long requests() {
        return requests.count.get();
    }

    boolean isRunning(String unit) {
        return systemds.stream().anyMatch(systemd -> systemd.isRunning(unit));
    }

    @Override
    public void close() {
        nodes.parallelStream().forEach(FleetNode::halt);
        http.shutdownNow();
    }
}
