package io.muster.http.server;

import java.time.Duration;

/// The limits of a client port. Requests beyond them are rejected at once, with 503 unless stated otherwise.
/// Clients slower than `patience` allows are disconnected after at most three times that.
///
/// @param connections the most open connections; a request on one more is rejected, and the connection closed
/// @param watches the most watches that wait for events
/// @param pendingWrites the most writes that wait for their commit
/// @param bodyBytes the most bytes of all request bodies together, except for bodies under 8 KiB
/// @param headerBytes the largest head of a request; beyond it the response is 431 or 414
/// @param patience how long a client may take for the head of a request, or hardly send a body or read a
///     response
public record ClientLimits(
        int connections, int watches, int pendingWrites, long bodyBytes, int headerBytes, Duration patience) {
    /// The largest default for the size of one body.
    public static final int MOST_REQUEST_BYTES = 16 << 20;

    private static final int LEAST_REQUEST_BYTES = 3 << 19;

    /// The limits of a server without flags.
    public static final ClientLimits DEFAULT =
            new ClientLimits(20_000, 20_000, 10_000, bodyBytesOfHeap(), 1 << 20, Duration.ofSeconds(30));

    /// These limits with another number of connections.
    ClientLimits withConnections(int most) {
        return new ClientLimits(most, watches, pendingWrites, bodyBytes, headerBytes, patience);
    }

    /// The default for the size of one body: 16 MiB, or less on a small heap, but no less than etcd 3
    /// accepts.
    public static int requestBytesOfHeap() {
        return Math.clamp(Runtime.getRuntime().maxMemory() / 32, LEAST_REQUEST_BYTES, MOST_REQUEST_BYTES);
    }

    /// The default for the size of all bodies. Each body is in memory up to five times while it is parsed.
    public static long bodyBytesOfHeap() {
        return Runtime.getRuntime().maxMemory() / 16;
    }
}
