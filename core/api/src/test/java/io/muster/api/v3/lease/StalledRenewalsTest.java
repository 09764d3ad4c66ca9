package io.muster.api.v3.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StalledRenewalsTest {
    private Duration stall = Duration.ZERO;
    private long millis;
    private final StalledRenewals renewals = new StalledRenewals(() -> stall, () -> millis);

    @Test
    void aKeepaliveFailsWhenTheDiskStalls() {
        CompletableFuture<Result<String>> outcome = renewals.watch(1, new CompletableFuture<>());
        tick(1);
        assertFalse(outcome.isDone());

        tick(3);
        assertEquals(V3Error.TIMEOUT.result(), outcome.getNow(Result.of("pending")));

        CompletableFuture<Result<String>> repeated = renewals.watch(1, new CompletableFuture<>());
        tick(4);
        assertTrue(repeated.isDone(), "the client's balancer may choose the same member again");
    }

    @Test
    void aClientThatComesBackAfterTheStallGetsTheLateResponse() {
        var _ = renewals.watch(1, new CompletableFuture<Result<String>>());
        tick(3);
        tick(0);

        CompletableFuture<Result<String>> renewal = new CompletableFuture<>();
        CompletableFuture<Result<String>> outcome = renewals.watch(1, renewal);
        tick(3);
        renewal.complete(Result.of("renewed"));
        assertEquals(Result.of("renewed"), outcome.join());

        millis += Duration.ofMinutes(2).toMillis();
        tick(0);
        CompletableFuture<Result<String>> inTheNextStall = renewals.watch(1, new CompletableFuture<>());
        tick(3);
        assertTrue(inTheNextStall.isDone());
    }

    private void tick(int stalledSeconds) {
        millis += Math.max(0, 1000L * stalledSeconds - stall.toMillis());
        stall = Duration.ofSeconds(stalledSeconds);
        renewals.tick();
    }
}
