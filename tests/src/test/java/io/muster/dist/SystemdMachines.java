package io.muster.dist;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Machines on a private network: containers that boot stock Debian with the unmodified package, and a container with a
/// discovery server. Nothing here may supply what the package should.
final class SystemdMachines implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    /// Set aside for tests, so no network that matters is there (RFC 2544).
    private static final String TEST_RANGE = "198.18.";
    private static final int FIRST_HOST = 10;

    private static final String NETWORK = "muster-test";
    private static final String DEBIAN = "muster-test-debian";
    private static final String MACHINE = "muster-test-machine";

    /// What lets systemd be the first process of a container, with either version of control groups.
    static final List<String> SYSTEMD = List.of(
            "--cap-add=SYS_ADMIN",
            "--cap-add=NET_ADMIN",
            "--cap-add=SYS_NICE",
            "--cap-add=SYS_PTRACE",
            "--cap-add=SYSLOG",
            "--security-opt=seccomp=unconfined",
            "--security-opt=apparmor=unconfined",
            "--cgroupns=host",
            "--tmpfs=/run:exec",
            "--tmpfs=/run/lock",
            "--volume=/sys/fs/cgroup:/sys/fs/cgroup:rw",
            "--stop-signal=SIGRTMIN+3");

    private final DockerEngine docker;
    private final String subnet;
    private final List<Container> containers = new ArrayList<>();

    private SystemdMachines(DockerEngine docker, String subnet) {
        this.docker = docker;
        this.subnet = subnet;
    }

    /// Makes the image that they boot from, and their network.
    ///
    /// @param directory for the build context
    static SystemdMachines prepare(DockerEngine docker, Path directory, DebianRootFs system) throws IOException {
        removeLeftovers(docker);
        SystemdMachines machines = new SystemdMachines(docker, freeSubnet());
        docker.run("import", system.tar().toString(), DEBIAN);
        Path context = Files.createDirectories(directory.resolve("context"));
        Files.copy(Packed.once().debian(), context.resolve("muster.deb"));
        Files.writeString(context.resolve("Dockerfile"), """
                FROM %s
                COPY muster.deb /tmp/
                RUN dpkg --install /tmp/muster.deb && rm /tmp/muster.deb
                """.formatted(DEBIAN));
        docker.run("build", "--force-rm", "--network=none", "--tag", MACHINE, context.toString());
        docker.run("network", "create", "--subnet", machines.subnet + "0/24", NETWORK);
        return machines;
    }

    /// Starts the discovery server; returns its address.
    String startDiscovery() {
        String base = "http://" + subnet + FIRST_HOST + ":8087";
        Container server = create(
                MACHINE,
                "discovery",
                FIRST_HOST,
                List.of(),
                "/opt/muster/bin/discovery-server",
                "--addr=0.0.0.0:8087",
                "--host=" + base);
        docker.run("start", server.name());
        Eventually.await("the discovery server", LIMIT, () -> server.fetch(base + "/health", "*/*")
                .contains(" 200 "));
        return base;
    }

    /// The container of the discovery server.
    Container discovery() {
        return containers.getFirst();
    }

    /// A new token of this size: its address.
    String newToken(String base, int size) {
        String answer = discovery().fetch(base + "/new?size=" + size, "*/*");
        return answer.substring(answer.lastIndexOf('\n') + 1).strip();
    }

    /// The IPv4 address of a machine.
    String address(int number) {
        return subnet + (FIRST_HOST + number);
    }

    /// Boots a machine from a config drive.
    Container boot(int number, String userData) throws IOException {
        return boot(number, configDrive(number, userData));
    }

    /// Boots a machine for the first time.
    ///
    /// @param number from 1 on, for its name and address
    /// @param files contents by absolute path, written before the boot
    Container boot(int number, Map<String, String> files) throws IOException {
        return bootImage(MACHINE, number, files);
    }

    /// Boots a machine whose user-data has to install the package.
    Container bootWithoutPackage(int number, Map<String, String> files) throws IOException {
        return bootImage(DEBIAN, number, files);
    }

    private Container bootImage(String image, int number, Map<String, String> files) throws IOException {
        List<String> options = new ArrayList<>(SYSTEMD);
        options.addAll(List.of("--hostname", hostname(number)));
        Container machine = create(image, hostname(number), FIRST_HOST + number, options, "/lib/systemd/systemd");
        // distinct in its first digits, as programs shorten it
        machine.write(Map.of("/etc/machine-id", "%08x".formatted(number).repeat(4) + "\n"));
        machine.write(files);
        docker.run("start", machine.name());
        return machine;
    }

    /// The files of a mounted config drive.
    static Map<String, String> configDrive(int number, String userData) {
        String latest = "/media/configdrive/openstack/latest/";
        String metadata = """
                {"uuid":"i-%d","hostname":"%s","public_keys":{"k":"ssh-ed25519 BBBB meta@drive"}}""";
        return Map.of(
                latest + "user_data",
                userData,
                latest + "meta_data.json",
                metadata.formatted(number, hostname(number)));
    }

    /// The files of a NoCloud seed for cloud-init.
    Map<String, String> noCloudSeed(int number, String userData) {
        String seed = "/var/lib/cloud/seed/nocloud/";
        String metadata = "instance-id: i-%d\nlocal-hostname: %s\nlocal-ipv4: %s\n"
                .formatted(number, hostname(number), address(number));
        return Map.of(seed + "user-data", userData, seed + "meta-data", metadata);
    }

    /// Shuts all these machines down, then starts them; returns when systemd responds on each.
    void reboot(List<Container> machines) {
        List<String> names = machines.stream().map(Container::name).toList();
        docker.run(Stream.concat(Stream.of("stop", "-t", "120"), names.stream()).toArray(String[]::new));
        docker.run(Stream.concat(Stream.of("start"), names.stream()).toArray(String[]::new));
        machines.forEach(Container::awaitSystemd);
    }

    private static String hostname(int number) {
        return "core-0" + number;
    }

    /// Beside a network of the same addresses, as an engine that was killed leaves one, no machine reaches another.
    private static String freeSubnet() throws IOException {
        List<String> taken = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .map(InetAddress::getHostAddress)
                .toList();
        return IntStream.rangeClosed(1, 254)
                .mapToObj(number -> TEST_RANGE + number + ".")
                .filter(subnet -> taken.stream().noneMatch(address -> address.startsWith(subnet)))
                .findFirst()
                .orElseThrow(() -> new IOException("every network of " + TEST_RANGE + "0.0/16 is in use here"));
    }

    private Container create(String image, String name, int host, List<String> options, String... command) {
        Container container = new Container(docker, "muster-" + name);
        containers.add(container);
        List<String> line = new ArrayList<>(
                List.of("create", "--name", container.name(), "--network", NETWORK, "--ip", subnet + host));
        line.addAll(options);
        line.add(image);
        line.addAll(List.of(command));
        docker.run(line.toArray(String[]::new));
        return container;
    }

    /// Of a run that was killed, in an engine that was not ours.
    private static void removeLeftovers(DockerEngine docker) {
        docker.run("ps", "--all", "--quiet", "--filter", "network=" + NETWORK)
                .lines()
                .forEach(id -> docker.run("rm", "--force", "--volumes", id));
        docker.attempt(List.of("network", "rm", NETWORK));
    }

    @Override
    public void close() {
        removeLeftovers(docker);
        docker.attempt(List.of("image", "rm", "--force", MACHINE, DEBIAN));
    }
}
