package io.muster.api.v3.lease;

import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Fails keepalives that wait for this member's stalled disk, so that clients send them to another member in time.
///
/// A client that comes back is failed again only while the same stall lasts. It may have no other endpoint, or all
/// disks may be slow, and then a late response still keeps the lease.
final class StalledRenewals {
    // With a TTL of 6 seconds, this leaves Go's client time to try two other endpoints.
    private static final Duration STALL = Duration.ofMillis(1500);
    // The beginning of a stall is calculated from two readings of the clock.
    private static final long TOLERANCE_MILLIS = 200;
    private static final long FORGET_MILLIS = Duration.ofMinutes(1).toMillis();

    private final Supplier<Duration> stall;
    private final LongSupplier millis;
    private final Map<Runnable, Long> pending = new ConcurrentHashMap<>();
    // For the thread of the ticks.
    private final Map<Long, Long> firstStallByLease = new HashMap<>();
    private long stalledMillis;

    /// @param stall how long this member's disk has been holding up entries
    StalledRenewals(Supplier<Duration> stall, LongSupplier millis) {
        this.stall = stall;
        this.millis = millis;
    }

    /// The outcome of a keepalive, or a timeout if this member stalls first.
    <T> CompletableFuture<Result<T>> watch(long lease, CompletableFuture<Result<T>> renewal) {
        CompletableFuture<Result<T>> outcome = renewal.copy();
        Runnable fail = () -> outcome.complete(V3Error.TIMEOUT.result());
        pending.put(fail, lease);
        return outcome.whenComplete((_, _) -> pending.remove(fail));
    }

    void tick() {
        Duration length = stall.get();
        if (length.compareTo(STALL) > 0) {
            stalledMillis = millis.getAsLong();
            long began = stalledMillis - length.toMillis();
            pending.forEach((fail, lease) -> {
                if (began - firstStallByLease.computeIfAbsent(lease, _ -> began) < TOLERANCE_MILLIS) {
                    fail.run();
                }
            });
        } else if (millis.getAsLong() - stalledMillis > FORGET_MILLIS) {
            firstStallByLease.clear();
        }
    }
}
