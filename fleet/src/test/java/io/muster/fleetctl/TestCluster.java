package io.muster.fleetctl;

import io.muster.embedded.FaultProxy;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.FleetKeys;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registration;
import io.muster.fleet.store.Registry;
import io.muster.fleetd.Clients;
import io.muster.fleetd.api.Access;
import io.muster.fleetd.api.ApiServer;
import io.muster.fleetd.api.FleetApi;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.fleetd.store.Question;
import io.muster.keyspace.Key;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A cluster of two machines, behind the API of fleetd and as a keyspace. Lists come in pages of two.
final class TestCluster implements AutoCloseable {
    static final String FIRST = "0a1b2c3d4e5f60718293a4b5c6d7e8f9";
    static final String SECOND = "0b1b2c3d4e5f60718293a4b5c6d7e8f9";
    private static final Key ROOT = Key.of("/_coreos.com/fleet");
    private static final Duration TTL = Duration.ofHours(1);
    private static final int PAGE = 2;

    final Map<String, String> env = new HashMap<>();
    /// What units print, by question. Each answer is given once; without one, the daemon cannot tell.
    final Map<Question, Deque<Answer>> printouts = new HashMap<>();
    final FaultProxy etcd = FaultProxy.start();
    final KeyspaceClient keyspace;
    final FleetKeys keys;
    final Registry registry;
    final Machines machines;
    final TestMachines agents;
    final ApiServer api;
    private final KeyspaceClient direct;
    private final Path dir;

    /// What happens after each look at the states of units.
    volatile Runnable afterLook;

    TestCluster(Path dir) throws Exception {
        this.dir = dir;
        keyspace = Clients.of(URI.create(etcd.url()));
        keys = new FleetKeys(keyspace, ROOT);
        registry = new Registry(keyspace, ROOT);
        machines = new Machines(keyspace, ROOT);
        // The machines' own looks bypass the proxy, which would make them take another step.
        direct = Clients.of(etcd.keys.url());
        agents = new TestMachines(new FleetKeys(direct, ROOT), new Registry(direct, ROOT), new Machines(direct, ROOT));
        afterLook = agents::step;
        etcd.afterRead(path -> {
            if (path.contains("/states")) {
                afterLook.run();
            }
        });
        add(new Machine(FIRST, "10.0.0.1", Map.of("disk", "ssd")));
        machines.setMetadata(FIRST, "zone", "b");
        add(new Machine(SECOND, "10.0.0.2", Map.of()));
        api = new ApiServer(
                new FleetApi(
                        registry,
                        registry::scheduled,
                        machines,
                        (_, question) -> answer(question),
                        () -> "",
                        () -> true,
                        PAGE),
                new Access(true, Optional.empty(), Optional.empty()));
        api.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        api.listen(socket());
        api.start();
        env.put("FLEETCTL_ENDPOINT", url());
        // a busy build machine may take longer than a person would wait
        env.put("FLEETCTL_REQUEST_TIMEOUT", "20");
    }

    private Answer answer(Question question) {
        Answer answer = printouts.getOrDefault(question, new ArrayDeque<>()).poll();
        return answer == null ? new Answer(404, "the unit does not exist") : answer;
    }

    void add(Machine machine) {
        machines.announce(new Registration(machine, false, ""), TTL);
    }

    String url() {
        return "http://127.0.0.1:" + api.port();
    }

    Path socket() {
        return dir.resolve("fleet.sock");
    }

    /// Has commands go to the keyspace, as if no daemon answered.
    void useKeyspace() {
        env.put("FLEETCTL_DRIVER", "etcd");
        env.put("FLEETCTL_ENDPOINT", etcd.url());
    }

    CommandLine run(String... args) {
        return CommandLine.run(env, dir.resolve("machine-id"), "", args);
    }

    @Override
    public void close() {
        api.close();
        keyspace.close();
        direct.close();
        etcd.close();
    }
}
