package io.muster.api.v3.lease;

import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.mvcc.api.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// One LeaseKeepAlive call. Clients renew all their leases on one stream, so requests run together. Responses keep
/// their order.
final class KeepAliveStream implements V3Requests<LeaseKeepAliveRequest> {
    static final int IN_FLIGHT = 256;

    private final Budget shared;
    private final RenewalWindows windows;
    private final Object connection;
    private final V3Responses<LeaseKeepAliveResponse> responses;
    private final Function<LeaseKeepAliveRequest, CompletableFuture<Result<LeaseKeepAliveResponse>>> renew;
    private final AtomicInteger inFlight = new AtomicInteger();

    // Completes when all responses so far are sent, with false once the call has failed.
    private CompletableFuture<Boolean> sent = CompletableFuture.completedFuture(true);

    /// @param shared the requests in flight on all streams. Beyond it, each stream has one at a time.
    KeepAliveStream(
            Budget shared,
            RenewalWindows windows,
            ConnectionShares shares,
            V3Responses<LeaseKeepAliveResponse> responses,
            Function<LeaseKeepAliveRequest, CompletableFuture<Result<LeaseKeepAliveResponse>>> renew) {
        this.shared = shares.of(shared);
        this.windows = windows;
        this.connection = shares.equals(ConnectionShares.NONE) ? this : shares;
        this.responses = responses;
        this.renew = renew;
    }

    @Override
    public CompletionStage<Void> take(LeaseKeepAliveRequest request) {
        boolean counted = shared.enter();
        boolean full = inFlight.incrementAndGet() >= IN_FLIGHT || !counted;
        CompletableFuture<Void> turn = windows.enter(connection);
        var renewal = turn.thenCompose(_ -> renew.apply(request)).whenComplete((_, _) -> windows.leave(connection));
        sent = sent.thenCombine(renewal, (open, result) -> open && send(result));
        if (counted) {
            var _ = sent.whenComplete((_, _) -> shared.leave());
        }
        return full ? sent.thenAccept(_ -> {}) : turn;
    }

    @Override
    public void halfClosed() {
        var _ = sent.thenAccept(open -> {
            if (open) {
                responses.complete();
            }
        });
    }

    private boolean send(Result<LeaseKeepAliveResponse> result) {
        inFlight.decrementAndGet();
        switch (result) {
            case Result.Ok<LeaseKeepAliveResponse> ok -> responses.send(ok.value());
            case Result.Failed<LeaseKeepAliveResponse> failed -> responses.fail(failed.error());
        }
        return result instanceof Result.Ok;
    }
}
