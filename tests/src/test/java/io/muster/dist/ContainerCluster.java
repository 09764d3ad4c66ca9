package io.muster.dist;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Volume;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.TestJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.containers.wait.strategy.WaitAllStrategy;

/// A discovery server and members that found each other through it, each in a container on a network of their own.
/// What a member keeps lies in a volume, so that another container can go on with it.
final class ContainerCluster implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int CLIENT_PORT = 2379;
    private static final int DISCOVERY_PORT = 8087;
    private static final String DATA = "/var/lib/etcd";

    private final PrivateNetwork network;
    private final List<GenericContainer<?>> containers = new ArrayList<>();
    private final List<String> volumes = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private String token = "";

    /// A member and its current container.
    record Member(int number, Container container) {
        String name() {
            return container.name();
        }

        /// At the port of this machine that leads to it; another one each time the container is started.
        V2Client client() {
            String port = container
                    .handle()
                    .getCurrentContainerInfo()
                    .getNetworkSettings()
                    .getPorts()
                    .getBindings()
                    .entrySet()
                    .stream()
                    .filter(entry -> entry.getKey().getPort() == CLIENT_PORT)
                    .map(entry -> entry.getValue()[0].getHostPortSpec())
                    .findFirst()
                    .orElseThrow();
            return new V2Client("http://127.0.0.1:" + port);
        }

        /// Runs `etcdctl` inside the container, with timeouts for a busy host.
        Command etcdctl(String... arguments) {
            return etcdctl(Duration.ofSeconds(20), arguments);
        }

        Command etcdctl(Duration timeout, String... arguments) {
            String seconds = timeout.toSeconds() + "s";
            Stream<String> program =
                    Stream.of("etcdctl", "--no-sync", "--timeout=" + seconds, "--total-timeout=" + seconds);
            return container.exec(Stream.concat(program, Stream.of(arguments)).toArray(String[]::new));
        }
    }

    ContainerCluster() throws IOException {
        network = PrivateNetwork.create();
    }

    /// Starts the discovery server and the members. Not part of the constructor, so that a failed start is cleaned up.
    void start(String image, int size) throws IOException {
        container(image, "discovery", DISCOVERY_PORT)
                .withCommand(
                        "discovery-server",
                        "--addr=0.0.0.0:" + DISCOVERY_PORT,
                        "--host=http://discovery:" + DISCOVERY_PORT)
                .start();
        token = newToken(size);
        for (int number = 1; number <= size; number++) {
            volumes.add(docker().createVolumeCmd()
                    .withLabels(DockerEngine.LABELS)
                    .exec()
                    .getName());
            members.add(member(number, image));
        }
        Concurrently.forEach(members, member -> member.container().handle().start());
        awaitStart(members);
    }

    private static void awaitStart(List<Member> starting) {
        Map<String, Integer> logLengths = new HashMap<>();
        Eventually.await("the start of the members", LIMIT, () -> {
            starting.forEach(member -> keepRunning(member.container(), logLengths));
            return starting.stream().allMatch(member -> member.client().healthy());
        });
    }

    /// Like etcd, a member exits if its first discovery request takes five seconds, which a busy host can cause. On a
    /// machine, systemd restarts it. Any other exit is a failure.
    ///
    /// @param logLengths for each container's name, the length of its log at its previous exit
    private static void keepRunning(Container member, Map<String, Integer> logLengths) {
        var state = member.handle().getCurrentContainerInfo().getState();
        if (Boolean.TRUE.equals(state.getRunning())) {
            return;
        }
        String log = member.handle().getLogs();
        String end = log.substring(logLengths.getOrDefault(member.name(), 0));
        logLengths.put(member.name(), log.length());
        String report = member.name() + " exited with status " + state.getExitCodeLong() + ":\n" + end;
        if (!end.contains("discovery: context deadline exceeded")) {
            throw new Eventually.Hopeless(report);
        }
        System.out.println("restarting, because " + report);
        member.startAgain();
    }

    /// A container on the cluster's network that counts as started once `/health` succeeds on its port. It is removed
    /// with the cluster.
    GenericContainer<?> container(String image, String hostname, int port) {
        GenericContainer<?> container = DockerEngine.container(image)
                .withNetwork(network.network())
                .withNetworkAliases(hostname)
                .withExposedPorts(port)
                .withEnv(SystemdMachines.JAVA_OPTS, TestJvm.FAST_START)
                .waitingFor(Wait.forHttp("/health").forPort(port).withStartupTimeout(LIMIT));
        containers.add(container);
        return container;
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /// A fresh token, as the containers know its URL.
    String newToken(int size) throws IOException {
        V2Client client =
                new V2Client("http://127.0.0.1:" + containers.getFirst().getMappedPort(DISCOVERY_PORT));
        return client.get("/new?size=" + size).body().strip();
    }

    Member leader() {
        return Eventually.await(
                "a leader",
                LIMIT,
                () -> {
                    for (Member member : members) {
                        if (member.container().handle().isRunning()
                                && member.client().leads()) {
                            return member;
                        }
                    }
                    throw new IOException("nobody leads");
                },
                _ -> true);
    }

    /// Waits until each member that can be asked counts all as healthy.
    void awaitHealthy() {
        Concurrently.forEach(
                members,
                member -> SlowPoll.await(
                        "the cluster as " + member.name() + " sees it",
                        () -> member.etcdctl(Duration.ofSeconds(5), "cluster-health")
                                .output(),
                        this::allHealthy));
    }

    private boolean allHealthy(String report) {
        return report.contains("cluster is healthy")
                && report.lines().filter(line -> line.contains(" is healthy")).count() == members.size() + 1;
    }

    /// Takes a member off the network, or puts it back where it was.
    void cut(Member member) {
        docker().disconnectFromNetworkCmd()
                .withContainerId(member.container().id())
                .withNetworkId(network.network().getId())
                .withForce(true)
                .exec();
    }

    void mend(Member member) {
        docker().connectToNetworkCmd()
                .withContainerId(member.container().id())
                .withNetworkId(network.network().getId())
                .withContainerNetwork(new ContainerNetwork()
                        .withAliases(member.name())
                        .withIpamConfig(new ContainerNetwork.Ipam().withIpv4Address(address(member.number()))))
                .exec();
    }

    /// Stops a member in order, and goes on with what it kept in a container of another image.
    void replace(Member member, String image) {
        member.container().shutDown();
        member.container().handle().stop();
        Member next = member(member.number(), image);
        members.set(member.number() - 1, next);
        next.container().handle().start();
        awaitStart(List.of(next));
    }

    private Member member(int number, String image) {
        String name = "core-0" + number;
        GenericContainer<?> container = container(image, name, CLIENT_PORT)
                // Empty: Testcontainers would not notice an exit, so awaitStart waits instead.
                .waitingFor(new WaitAllStrategy())
                .withCommand(
                        "--name=" + name,
                        "--data-dir=" + DATA + "/data",
                        "--discovery=" + token,
                        "--initial-advertise-peer-urls=http://" + name + ":2380",
                        "--advertise-client-urls=http://" + name + ":2379",
                        "--listen-peer-urls=http://0.0.0.0:2380",
                        "--listen-client-urls=http://0.0.0.0:2379")
                .withCreateContainerCmdModifier(command -> {
                    command.withIpv4Address(address(number));
                    Objects.requireNonNull(command.getHostConfig())
                            .withBinds(new Bind(volumes.get(number - 1), new Volume(DATA)));
                });
        return new Member(number, new Container(container, name));
    }

    private String address(int number) {
        return network.address(100 + number);
    }

    private static DockerClient docker() {
        return DockerEngine.client();
    }

    @Override
    public void close() {
        Concurrently.forEach(containers, GenericContainer::stop);
        volumes.forEach(volume -> docker().removeVolumeCmd(volume).exec());
        network.close();
    }
}
