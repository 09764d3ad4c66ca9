package io.muster.api.v3.port;

import io.muster.common.admission.Budget;
import io.muster.common.admission.RequestStages;
import io.muster.common.net.RequestStream;
import io.muster.grpc.ClientPolicy;
import io.muster.grpc.GrpcPort;
import io.muster.grpc.Services;
import io.muster.http.server.Http2Service;
import io.muster.http.server.PortUsage;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;

/// Ends every gRPC call with UNIMPLEMENTED and a reason. At a closed connection, clients would retry until their
/// deadline and report only that.
public final class GrpcRejection implements Http2Service, AutoCloseable {
    private static final int CALLS = 1_000;
    private static final int CALL_BYTES = 8 << 20;

    private final String reason;
    private final PortUsage usage;

    // Guarded by this.
    private @Nullable GrpcPort grpc;

    /// @param reason with the remedy
    public GrpcRejection(String reason, PortUsage usage) {
        this.reason = reason;
        this.usage = usage;
    }

    @Override
    public synchronized AbstractConnection connect(
            EndPoint endPoint, Executor executor, RequestStream.Server requests) {
        if (grpc == null) {
            GrpcPort.Limits limits = new GrpcPort.Limits(
                    GrpcBinding.HEADER_BYTES,
                    Integer.MAX_VALUE,
                    CALLS,
                    new Budget("its limit for gRPC calls", CALL_BYTES),
                    usage.v3BodyBytes,
                    RequestStages.strict(usage.v3BodyBytes),
                    usage.responseBytes,
                    usage.patience(),
                    usage::clientWasTooSlow,
                    ClientPolicy.STRICT);
            grpc = new GrpcPort(() -> new Services(reason), limits, GrpcBinding.entrance(usage));
        }
        return grpc.connect(endPoint, executor, requests);
    }

    @Override
    public synchronized void close() {
        if (grpc != null) {
            grpc.close();
        }
    }
}
