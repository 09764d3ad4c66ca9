package io.muster.http.server;

import io.muster.common.os.HeapShare;
import java.time.Duration;

/// The limits of a client port. Requests beyond them are rejected at once, with 503 unless stated otherwise.
/// Clients slower than `patience` allows are disconnected after at most three times that.
///
/// @param connections the most open connections; a request on one more is rejected, and the connection closed
/// @param watches the most watches that wait for events
/// @param pendingWrites the most writes that wait for their commit
/// @param bodyBytes the most bytes of all request bodies together, except for bodies under 8 KiB
/// @param singleBodyBytes the most bytes of one v3 body; those above `bodyBytes` are served one at a time
/// @param headerBytes the largest head of a request; beyond it the response is 431 or 414
/// @param patience how long a client may take for the head of a request, or hardly send a body or read a
///     response
public record ClientLimits(
        int connections,
        int watches,
        int pendingWrites,
        long bodyBytes,
        long singleBodyBytes,
        int headerBytes,
        Duration patience) {
    /// The largest default for the size of one body.
    public static final int MOST_REQUEST_BYTES = Math.toIntExact(HeapShare.REQUEST_BODY.of(Long.MAX_VALUE));

    /// The limits of a server without flags.
    public static final ClientLimits DEFAULT =
            new ClientLimits(20_000, 20_000, 10_000, bodyBytesOfHeap(), 1 << 20, Duration.ofSeconds(30));

    /// Limits under which no body exceeds `bodyBytes`.
    public ClientLimits(
            int connections, int watches, int pendingWrites, long bodyBytes, int headerBytes, Duration patience) {
        this(connections, watches, pendingWrites, bodyBytes, bodyBytes, headerBytes, patience);
    }

    /// These limits with another number of connections.
    ClientLimits withConnections(int most) {
        return new ClientLimits(most, watches, pendingWrites, bodyBytes, singleBodyBytes, headerBytes, patience);
    }

    /// The default for the size of one body.
    public static int requestBytesOfHeap() {
        return Math.toIntExact(HeapShare.REQUEST_BODY.bytes());
    }

    /// The default for the size of all bodies.
    public static long bodyBytesOfHeap() {
        return HeapShare.REQUEST_BODIES.bytes();
    }
}
