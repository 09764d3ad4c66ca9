package io.muster.embedded;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// A member's client port and peer port, reserved also while the member is stopped.
///
/// They lie below the ephemeral range, so the system gives them to nobody. The lease listens on the next port, which
/// keeps the clusters of all JVMs away.
record PortLease(int peerPort, ServerSocket marker) implements AutoCloseable {
    static final String HOST = "127.0.0.1";
    private static final int FIRST_PEER_PORT = 24_001;
    private static final int STEP = 3;
    private static final int COUNT = 2000;

    static PortLease any() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            Optional<PortLease> lease = of(FIRST_PEER_PORT + (start + i) % COUNT * STEP);
            if (lease.isPresent()) {
                return lease.get();
            }
        }
        throw new IOException("the ports from 24000 to 29999 are in use; close other clusters");
    }

    /// Empty if one of the three ports is in use.
    static Optional<PortLease> of(int peerPort) throws IOException {
        try {
            PortLease lease = new PortLease(peerPort, listen(peerPort + 1));
            try {
                listen(lease.clientPort()).close();
                listen(peerPort).close();
                return Optional.of(lease);
            } catch (IOException e) {
                lease.close();
                throw e;
            }
        } catch (BindException _) {
            return Optional.empty();
        }
    }

    int clientPort() {
        return peerPort - 1;
    }

    @Override
    public void close() throws IOException {
        marker.close();
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.ofLiteral(HOST));
    }
}
