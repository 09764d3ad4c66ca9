package io.muster.discovery.edge;

import io.muster.common.os.HeapShare;
import io.muster.http.server.ClientLimits;
import java.time.Duration;
import java.util.Optional;

/// The limits of the port, for all clients together. Their flags have the same names as a member's.
///
/// @param connections the number of open connections; fewer if the system has fewer file descriptors
/// @param perAddress the number of them from one address; 0 for no limit, empty for half of all
/// @param headerBytes the largest head of a request
/// @param patience the time after which a slow client is disconnected
public record ConnectionLimits(int connections, Optional<Integer> perAddress, int headerBytes, Duration patience) {
    private static final long CONNECTIONS_MAX = 20_000;

    // Each connection may hold the largest head while it waits.
    private static final long HEAP_BYTES_A_CONNECTION = 64 << 10;

    private static final int CONNECTIONS =
            (int) Math.min(CONNECTIONS_MAX, HeapShare.DISCOVERY_CONNECTIONS.bytes() / HEAP_BYTES_A_CONNECTION);

    public static final ConnectionLimits DEFAULT =
            new ConnectionLimits(CONNECTIONS, Optional.empty(), 16 << 10, Duration.ofSeconds(30));

    /// Only the limits that keep the process alive.
    public static final ConnectionLimits PERMISSIVE =
            new ConnectionLimits(CONNECTIONS, Optional.of(0), 1 << 20, Duration.ofSeconds(30));

    /// The limits that the port itself enforces.
    public ClientLimits ofClients() {
        ClientLimits others = ClientLimits.DEFAULT;
        return new ClientLimits(
                connections, others.watches(), others.pendingWrites(), others.bodyBytes(), headerBytes, patience);
    }
}
