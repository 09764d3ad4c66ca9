package io.muster.api.v3.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Responses;
import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeepAliveStreamTest implements V3Responses<LeaseKeepAliveResponse> {
    private final Budget shared = new Budget("keepalives", 2);
    private final CompletableFuture<Result<LeaseKeepAliveResponse>> renewal = new CompletableFuture<>();
    private int proposals;
    private int failedStreams;

    @Test
    void streamsShareOneLimitOfRequestsInFlight() {
        var first = stream(new RenewalWindows(10), ConnectionShares.NONE);
        var second = stream(new RenewalWindows(10), ConnectionShares.NONE);
        assertTrue(take(first).isDone());
        assertTrue(take(first).isDone());
        CompletableFuture<Void> waiting = take(second);
        assertFalse(waiting.isDone());

        renewal.complete(V3Error.TIMEOUT.result());
        assertTrue(waiting.isDone());
        assertEquals(2, failedStreams);
        assertEquals(0, shared.used());
    }

    @Test
    void theStreamsOfAConnectionShareOneWindow() {
        RenewalWindows windows = new RenewalWindows(3);
        ConnectionShares busy = ConnectionShares.create();
        for (int stream = 0; stream < 10; stream++) {
            var _ = take(stream(windows, busy));
        }
        assertEquals(3, proposals);
        var _ = take(stream(windows, ConnectionShares.create()));
        assertEquals(4, proposals);

        renewal.complete(V3Error.TIMEOUT.result());

        assertEquals(11, failedStreams);
    }

    private KeepAliveStream stream(RenewalWindows windows, ConnectionShares shares) {
        return new KeepAliveStream(shared, windows, shares, this, _ -> {
            proposals++;
            return renewal;
        });
    }

    private static CompletableFuture<Void> take(KeepAliveStream stream) {
        return stream.take(LeaseKeepAliveRequest.getDefaultInstance()).toCompletableFuture();
    }

    @Override
    public void send(V3Reply<LeaseKeepAliveResponse> reply) {}

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void onReady(Runnable task) {}

    @Override
    public void complete() {}

    @Override
    public void fail(V3Error error) {
        failedStreams++;
    }
}
