package io.muster.api.v3.port;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.net.RequestStream;
import io.muster.common.os.HeapShare;
import io.muster.grpc.ClientPolicy;
import io.muster.grpc.Code;
import io.muster.grpc.Entrance;
import io.muster.grpc.GrpcPort;
import io.muster.grpc.Refusal;
import io.muster.grpc.Services;
import io.muster.http.server.Limit;
import io.muster.http.server.PortUsage;
import io.muster.member.v3.V3Settings;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;

/// The limits of gRPC on a client port, which are the same for a member and a proxy.
public final class GrpcListener {
    /// A method without effect. Only a member that checks the certificate that a proxy forwards has it.
    public static final String CHECK_CLIENT = "muster.Proxy/CheckClient";

    // The largest metadata of a call: room for any token.
    private static final int HEADER_BYTES = 64 << 10;

    // As in etcd: up to this much beyond --max-request-bytes, the error is "request is too large".
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    // The objects of Netty and gRPC for one connection.
    private static final int CONNECTION_BYTES = 8 << 10;

    public final Limit connectionBytes;

    /// The budget for the fixed cost of open calls.
    public final Limit callBytes;

    private final V3Settings settings;
    private final PortUsage usage;

    public GrpcListener(V3Settings settings, PortUsage usage, MeterRegistry meters) {
        this.settings = settings;
        this.usage = usage;
        this.connectionBytes = PortUsage.share(
                "grpc-connection-bytes",
                "gRPC connections",
                HeapShare.GRPC_CONNECTIONS,
                usage.memory.lasting(1),
                meters);
        this.callBytes =
                PortUsage.share("grpc-call-bytes", "open v3 calls", HeapShare.V3_CALLS, usage.memory.calls(), meters);
    }

    /// The largest message that reaches the API.
    public int messageBytes() {
        return (int) Math.min(Integer.MAX_VALUE, (long) settings.maxRequestBytes() + MESSAGE_OVERHEAD_BYTES);
    }

    /// The largest request to the gateway. Base64 and field names make the JSON larger than its message,
    /// which is checked after parsing.
    public int jsonBytes() {
        return (int) Math.min(1 << 30, 2L * messageBytes());
    }

    /// A server that starts with its first connection.
    ///
    /// @param entrance gets the calls on connections within `--max-connections`
    public GrpcPort server(Supplier<Services> services, Entrance entrance) {
        V3Settings.Keepalive keepalive = settings.keepalive();
        GrpcPort.Limits limits = new GrpcPort.Limits(
                HEADER_BYTES,
                messageBytes(),
                settings.maxConcurrentStreams(),
                callBytes,
                usage.waitingBytes,
                usage.v3Requests,
                usage.responseBytes,
                usage.patience(),
                usage::clientWasTooSlow,
                new ClientPolicy(keepalive.minTime(), keepalive.interval(), keepalive.timeout(), false));
        return new GrpcPort(services, limits, (caller, method, stream) -> usage.refusal(caller.connection())
                .<Entrance.Entry>map(text -> new Entrance.Entry.Rejected(new Refusal(Code.UNAVAILABLE, text), true))
                .orElseGet(() -> entrance.enter(caller, method, stream)));
    }

    /// Passes a connection to the server, if the heap has room for it.
    public AbstractConnection connect(
            GrpcPort server, EndPoint endPoint, Executor executor, RequestStream.Server requests) {
        if (!connectionBytes.enter(CONNECTION_BYTES)) {
            return new ClosingConnection(endPoint, executor);
        }
        AbstractConnection connection = server.connect(endPoint, executor, requests);
        connection.addEventListener(new Connection.Listener() {
            @Override
            public void onClosed(Connection closed) {
                connectionBytes.leave(CONNECTION_BYTES);
            }
        });
        return connection;
    }
}
