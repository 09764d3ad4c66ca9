package io.muster.discovery.edge;

import io.muster.common.admission.Body;
import io.muster.http.server.ClientLimits;

/// The limits of one client, identified by its address. They are generous: a data centre behind one address can
/// bootstrap all its clusters.
///
/// @param requestBytes the largest body of a request; 0 for no limit
/// @param requestsPerSecond the average rate, with a burst of ten times that; 0 for no limit
/// @param openRequests the number of requests that wait for an answer; 0 for no limit
/// @param newTokens the number of new tokens an hour; 0 for no limit
public record RequestLimits(long requestBytes, int requestsPerSecond, int openRequests, int newTokens) {
    public static final RequestLimits DEFAULT = new RequestLimits(64 << 10, 200, 5_000, 1_000);

    /// No limits, like the original.
    public static final RequestLimits NONE = new RequestLimits(0, 0, 0, 0);

    static final int BURST_SECONDS = 10;

    /// The body of the service's routes. Without a limit of its own, it has that of a member.
    public Body body() {
        int most = ClientLimits.requestBytesOfHeap();
        return Body.flat(requestBytes == 0 ? most : (int) Math.min(requestBytes, ClientLimits.MOST_REQUEST_BYTES));
    }
}
