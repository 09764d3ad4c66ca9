package io.muster.bench.chaos;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/// A network with a namespace for each member, joined by a bridge. It needs root and iproute2, and changes
/// nothing outside these namespaces and the bridge.
///
/// A cut is silent. The sender gets a wrong hardware address for the receiver, so its packets leave as usual and
/// no member receives them. A firewall rule at the sender would be noticed. The kernel would know that it has
/// not sent, and retry much sooner than over a broken cable.
///
/// The bridge has one address for the test, one for each member, and one for the proxy of each member's peer
/// port. All names contain the run's own name. Leftovers of killed runs are removed.
final class NamespaceNetwork implements Network {
    private static final String PREFIX = "muc";
    private static final int CLIENT_PORT = 2379;
    private static final int PEER_PORT = 2380;
    private static final int FIRST_MEMBER = 10;
    private static final int FIRST_PROXY = 100;
    private static final String NOBODYS_HARDWARE_ADDRESS = "02:00:00:00:00:99";

    private final PeerProxy proxy = new PeerProxy();
    private final String run = PREFIX + ProcessHandle.current().pid();
    private final String subnet;
    private final int size;

    private NamespaceNetwork(String subnet, int size) {
        this.subnet = subnet;
        this.size = size;
    }

    /// Whether this machine allows namespaces.
    static boolean possible() {
        String trial = PREFIX + ProcessHandle.current().pid() + "t";
        try {
            return SystemCommand.succeeds("ip", "netns", "add", trial)
                    && SystemCommand.succeeds("nsenter", "--net=/run/netns/" + trial, "ip", "neigh");
        } finally {
            SystemCommand.succeeds("ip", "netns", "del", trial);
        }
    }

    /// A network of namespaces if possible, else loopback.
    static Network orLoopback(int size) {
        return possible() ? open(size) : LoopbackNetwork.open(size);
    }

    static NamespaceNetwork open(int size) {
        sweep();
        NamespaceNetwork network = new NamespaceNetwork(freeSubnet(), size);
        try {
            network.build();
            return network;
        } catch (IOException | IllegalStateException e) {
            network.close();
            throw new IllegalStateException("cannot build a network of namespaces: " + e.getMessage(), e);
        }
    }

    @Override
    public String describe() {
        return "network namespaces";
    }

    @Override
    public List<String> inside(int member) {
        // Unlike `ip netns exec`, this copies no mounts, which would keep volumes busy.
        return List.of("nsenter", "--net=/run/netns/" + namespace(member));
    }

    @Override
    public String clientUrl(int member) {
        return "http://" + address(FIRST_MEMBER + member) + ":" + CLIENT_PORT;
    }

    @Override
    public String listenPeerUrl(int member) {
        return "http://" + address(FIRST_MEMBER + member) + ":" + PEER_PORT;
    }

    @Override
    public String advertisedPeerUrl(int member) {
        return "http://" + address(FIRST_PROXY + member) + ":" + PEER_PORT;
    }

    @Override
    public void know(Map<Long, Integer> numbersById) {
        proxy.know(numbersById);
    }

    @Override
    public void cut(List<Link> links) {
        for (Link link : links) {
            String target = address(FIRST_PROXY + link.to());
            runInside(
                    link.from(),
                    "ip",
                    "neigh",
                    "replace",
                    target,
                    "lladdr",
                    NOBODYS_HARDWARE_ADDRESS,
                    "nud",
                    "permanent",
                    "dev",
                    inner(link.from()));
        }
    }

    @Override
    public void delay(int member, Duration by) {
        proxy.delay(member, by.toMillis());
    }

    @Override
    public void throttle(int member, int bytesPerSecond) {
        proxy.throttle(member, bytesPerSecond);
    }

    @Override
    public void heal() {
        proxy.heal();
        for (int i = 0; i < size; i++) {
            runInside(i, "ip", "neigh", "flush", "nud", "permanent", "dev", inner(i));
        }
    }

    /// Removes everything that was built. Its members must have ended.
    @Override
    public void close() {
        proxy.close();
        for (int i = 0; i < size; i++) {
            SystemCommand.succeeds("ip", "netns", "del", namespace(i));
        }
        SystemCommand.succeeds("ip", "link", "del", bridge());
    }

    private void build() throws IOException {
        SystemCommand.run("ip", "link", "add", bridge(), "type", "bridge");
        SystemCommand.run("ip", "addr", "add", address(1) + "/24", "dev", bridge());
        SystemCommand.run("ip", "link", "set", bridge(), "up");
        for (int i = 0; i < size; i++) {
            String outside = run + "v" + i;
            String inside = inner(i);
            SystemCommand.run("ip", "netns", "add", namespace(i));
            SystemCommand.run("ip", "link", "add", outside, "type", "veth", "peer", "name", inside);
            SystemCommand.run("ip", "link", "set", outside, "master", bridge(), "up");
            SystemCommand.run("ip", "link", "set", inside, "netns", namespace(i));
            runInside(i, "ip", "addr", "add", address(FIRST_MEMBER + i) + "/24", "dev", inside);
            runInside(i, "ip", "link", "set", inside, "up");
            runInside(i, "ip", "link", "set", "lo", "up");
            SystemCommand.run("ip", "addr", "add", address(FIRST_PROXY + i) + "/24", "dev", bridge());
            proxy.listen(
                    i,
                    new InetSocketAddress(address(FIRST_PROXY + i), PEER_PORT),
                    new InetSocketAddress(address(FIRST_MEMBER + i), PEER_PORT));
            for (int other = 0; other < i; other++) {
                connect(i, other);
            }
        }
    }

    // For --join, which calls another member's client port. With Docker installed, a bridge forwards nothing.
    private void connect(int a, int b) {
        runInside(a, "ip", "link", "add", "to" + b, "type", "veth", "peer", "name", "to" + a, "netns", namespace(b));
        route(a, b);
        route(b, a);
    }

    private void route(int from, int to) {
        runInside(from, "ip", "link", "set", "to" + to, "up");
        runInside(from, "ip", "route", "add", address(FIRST_MEMBER + to), "dev", "to" + to);
    }

    private void runInside(int member, String... command) {
        List<String> whole = new ArrayList<>(inside(member));
        whole.addAll(List.of(command));
        SystemCommand.run(whole);
    }

    private String inner(int member) {
        return run + "p" + member;
    }

    private String namespace(int member) {
        return run + "n" + member;
    }

    private String bridge() {
        return run + "b";
    }

    private String address(int host) {
        return subnet + "." + host;
    }

    // Machines rarely use the address range reserved for carriers.
    private static String freeSubnet() {
        String taken = SystemCommand.run("ip", "-o", "addr");
        for (int attempt = 0; attempt < 100; attempt++) {
            var random = ThreadLocalRandom.current();
            String subnet = "100." + random.nextInt(64, 128) + "." + random.nextInt(256);
            if (!taken.contains(" " + subnet + ".")) {
                return subnet;
            }
        }
        throw new IllegalStateException("no free subnet in 100.64.0.0/10");
    }

    private static void sweep() {
        for (String line : SystemCommand.run("ip", "netns", "list").lines().toList()) {
            String name = line.split(" ", 2)[0];
            if (name.matches(PREFIX + "\\d+n\\d+")) {
                String pid = name.substring(PREFIX.length(), name.indexOf('n'));
                if (ProcessHandle.of(Long.parseLong(pid)).isEmpty()) {
                    SystemCommand.run("ip", "netns", "pids", name)
                            .lines()
                            .forEach(orphan -> SystemCommand.succeeds("kill", "-KILL", orphan));
                    SystemCommand.succeeds("ip", "netns", "del", name);
                    SystemCommand.succeeds("ip", "link", "del", PREFIX + pid + "b");
                }
            }
        }
    }
}
