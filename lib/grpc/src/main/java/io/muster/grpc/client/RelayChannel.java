package io.muster.grpc.client;

import io.muster.common.admission.Allowance;
import io.muster.common.net.Deadline;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// A proxy's connection to one member, for calls whose messages it does not read. Thread-safe.
public final class RelayChannel {
    private final CallMultiplexer connection;
    private final String scheme;
    private final String authority;

    /// Begins HTTP/2 on an open connection.
    ///
    /// @param stream `tcp` or the TLS on it, with a timeout for the member's first frame
    /// @param limits of which only those of the keepalive apply
    /// @param onClosed runs once, whoever has closed the connection
    public RelayChannel(Socket tcp, Socket stream, String authority, EtcdAccess.Limits limits, Runnable onClosed) {
        this.scheme = stream.equals(tcp) ? "http" : "https";
        this.authority = authority;
        this.connection = new CallMultiplexer(limits);
        connection.adopt(tcp, stream, RelayedCall.WINDOW, onClosed);
    }

    /// Opens a call as soon as the member allows another one. See [RelayedCall#isUnsent] for the outcome.
    ///
    /// @param method the service with its package, a slash, and the method
    /// @param memory holds what the member has sent and the client has not taken
    public RelayedCall open(String method, Map<String, String> metadata, boolean unary, Allowance memory)
            throws InterruptedException {
        List<String> fields = new ArrayList<>();
        Collections.addAll(fields, ":method", "POST", ":scheme", scheme, ":path", "/" + method);
        Collections.addAll(fields, ":authority", authority, "content-type", "application/grpc", "te", "trailers");
        metadata.forEach((name, value) -> Collections.addAll(fields, name, value));
        RelayedCall call = new RelayedCall(connection, unary, memory);
        connection.awaitRoom();
        connection.begin(call, HeaderCodec.encode(fields), Deadline.NONE);
        return call;
    }

    public boolean takesCalls() {
        return connection.takesCalls();
    }

    /// Whether the member has responded, but not in HTTP/2.
    public boolean lacksHttp2() {
        return connection.lacksHttp2();
    }

    /// Takes no more calls, and closes the connection after the last one.
    public void drain() {
        connection.drain();
    }
}
