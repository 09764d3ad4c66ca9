package io.muster.http.server;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// Divides a process's file descriptors among its ports. A member halts if connections leave none for its log.
///
/// @param limit as in `ulimit -n`
public record FileDescriptors(long limit) {
    // As in etcd: for the log and the runtime.
    private static final int INTERNAL = 150;

    // Metrics, peer HTTP, and peer connections whose protocol is not known yet.
    private static final int SIDE_KINDS = 3;
    private static final int SIDE_SHARE = 40;
    private static final int SIDE_MIN = 16;
    private static final int SIDE_MAX = 100;

    private static final int SURPLUS_SHARE = 20;
    private static final int SURPLUS_MAX = 1_000;

    // A selector has two descriptors, and both the client port and the metrics port have selectors.
    private static final int SELECTOR_COST = 4;
    private static final int SELECTOR_SHARE = 256;
    private static final int SELECTORS_MAX = 64;
    // Jetty's own maximum for the port's thread pool.
    private static final int URL_SELECTORS_MAX = 15;

    // The sockets and selectors for one peer, with all its unused connections.
    private static final int PEER_COST = 10;
    private static final int PEER_SHARE = 128;
    private static final int UNKNOWN_PEERS_MIN = 4;
    private static final int UNKNOWN_PEERS_MAX = 16;

    public static FileDescriptors ofProcess() {
        long limit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : -1;
        return new FileDescriptors(limit < 0 ? Long.MAX_VALUE : limit);
    }

    /// The limit for each kind of connection to the metrics and peer ports.
    public int sideConnections() {
        return Math.clamp(limit / SIDE_SHARE, SIDE_MIN, SIDE_MAX);
    }

    /// The limit for peers that are not in the member's list. Half as many known peers are planned for.
    public int unknownPeers() {
        return Math.clamp(limit / PEER_SHARE, UNKNOWN_PEERS_MIN, UNKNOWN_PEERS_MAX);
    }

    /// How many connections beyond `served` stay open only to be rejected.
    int surplusConnections(long served) {
        return Math.clamp(served / SURPLUS_SHARE, sideConnections(), SURPLUS_MAX);
    }

    /// The selectors for each of a port's URLs; -1 if Jetty's default of one per two processors fits.
    int selectors(int urls, int processors) {
        return urls * (processors / 2) <= selectorsPerPort()
                ? -1
                : Math.clamp(selectorsPerPort() / urls, 1, URL_SELECTORS_MAX);
    }

    private int selectorsPerPort() {
        return Math.clamp(limit / SELECTOR_SHARE, 1, SELECTORS_MAX);
    }

    /// A proxy has no peers and no store, but a second connection for each request.
    long proxyConnections() {
        long left = limit - INTERNAL - (long) SELECTOR_COST * selectorsPerPort();
        return Math.max(1, (left - surplusConnections(left)) / 2);
    }

    long clientConnections(int storeDescriptors) {
        long left = limit
                - INTERNAL
                - storeDescriptors
                - (long) SIDE_KINDS * sideConnections()
                - (long) SELECTOR_COST * selectorsPerPort()
                - (long) PEER_COST * unknownPeers() * 3 / 2;
        return Math.max(1, left - surplusConnections(left));
    }
}
