package io.muster.bench.v3;

import io.muster.bench.table.Row;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// The expiry of a lease with very many keys.
final class LeaseExpiry implements Workload {
    private static final int KEYS = 200_000;
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration RENEWAL_PAUSE = Duration.ofMillis(250);

    @Override
    public List<Row> rows() {
        return List.of(Row.lower("lease", "expiry of a lease with 200,000 keys, ms"));
    }

    @Override
    public List<Double> measure(WorkloadRun run) throws IOException {
        NumberedKeys keys = run.keys("leased", run.scaled(KEYS), 16);
        var grant = LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
        long lease = run.call(grant, LeaseGrantResponse.class).getID();
        CompletableFuture<Void> filled = new CompletableFuture<>();
        var lastRenewal = CompletableFuture.supplyAsync(
                () -> renewUntil(filled, run, lease), Thread.ofPlatform().daemon()::start);
        try {
            run.fill(keys, keys.batch(), lease);
            WorkloadRun.expect("the number of leased keys", (long) keys.count(), run.count(keys));
        } finally {
            filled.complete(null);
        }
        long due = lastRenewal.join() + TTL.toNanos();
        if (run.isWarmUp()) {
            // This deletes the keys in the same way, without the wait.
            due = System.nanoTime();
            run.call(LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse.class);
        }
        run.awaitDeletion(keys);
        double millis = WorkloadRun.millisSince(due);
        if (millis < 0) {
            throw new IllegalStateException("the lease expired " + Math.round(-millis) + " ms early");
        }
        WorkloadRun.expect("the number of remaining keys", 0L, run.count(keys));
        return List.of(millis);
    }

    /// Returns when the last renewal was sent.
    private static long renewUntil(CompletableFuture<Void> end, WorkloadRun run, long lease) {
        var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        long sent;
        do {
            LockSupport.parkNanos(RENEWAL_PAUSE.toNanos());
            sent = System.nanoTime();
            long ttl = run.call(renewal, LeaseKeepAliveResponse.class).getTTL();
            WorkloadRun.expect("the TTL after a renewal", TTL.toSeconds(), ttl);
        } while (!end.isDone());
        return sent;
    }
}
