package io.muster.api.v3.maintenance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.call.V3Service;
import io.muster.grpc.v3.HealthCheckRequest;
import io.muster.grpc.v3.HealthCheckResponse;
import io.muster.grpc.v3.HealthCheckResponse.ServingStatus;
import io.muster.member.MemberStatus;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// `grpc.health.v1.Health`, for the server as a whole (the empty service name). It reports what `/livez` does. As in
/// etcd, a lost quorum does not count: clients would stop using a member that still serves serializable reads.
public final class V3HealthService implements V3Service {
    private static final String SERVICE = "grpc.health.v1.Health/";
    private static final V3Error UNKNOWN_SERVICE = new V3Error(V3Error.Code.NOT_FOUND, "unknown service");

    private final MemberStatus member;
    private final Set<HealthWatch> watches = ConcurrentHashMap.newKeySet();

    public V3HealthService(V3Context context) {
        this.member = context.member();
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                V3Method.unary(
                        SERVICE + "Check",
                        HealthCheckRequest.getDefaultInstance(),
                        HealthCheckResponse.getDefaultInstance(),
                        Requires.NOTHING,
                        (request, _) -> check(request)),
                new V3Method.Streaming<>(
                        SERVICE + "Watch",
                        HealthCheckRequest.getDefaultInstance(),
                        HealthCheckResponse.getDefaultInstance(),
                        Requires.NOTHING,
                        HealthWatch::new));
    }

    @Override
    public void tick() {
        ServingStatus status = status();
        watches.forEach(watch -> watch.report(status));
    }

    private CompletableFuture<Result<HealthCheckResponse>> check(HealthCheckRequest request) {
        return completedFuture(
                request.getService().isEmpty() ? Result.of(response(status())) : UNKNOWN_SERVICE.result());
    }

    private ServingStatus status() {
        return member.engineStall().compareTo(MemberStatus.STALL_MAX) < 0
                ? ServingStatus.SERVING
                : ServingStatus.NOT_SERVING;
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    private final class HealthWatch implements V3Requests<HealthCheckRequest> {
        private final V3Responses<HealthCheckResponse> responses;
        private final V3Call call;
        private @Nullable ServingStatus sent;

        HealthWatch(V3Responses<HealthCheckResponse> responses, V3Call call) {
            this.responses = responses;
            this.call = call;
        }

        @Override
        public synchronized CompletionStage<Void> take(HealthCheckRequest request) {
            if (sent != null) {
                responses.fail(new V3Error(V3Error.Code.INVALID_ARGUMENT, "a health watch takes one request"));
            } else if (request.getService().isEmpty()) {
                report(status());
                watches.add(this);
                var _ = call.client().ended().thenRun(() -> watches.remove(this));
            } else {
                report(ServingStatus.SERVICE_UNKNOWN);
            }
            return completedFuture(null);
        }

        @Override
        public void halfClosed() {}

        synchronized void report(ServingStatus status) {
            if (status != sent) {
                sent = status;
                responses.send(response(status));
            }
        }
    }
}
