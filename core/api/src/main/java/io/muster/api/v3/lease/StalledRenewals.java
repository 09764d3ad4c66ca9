package io.muster.api.v3.lease;

import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Fails keepalives that wait for this member's stalled disk, so that clients send them to another member in time.
///
/// A lease whose client comes back is not failed again. That client may have no other endpoint, or all disks may be
/// slow, and then a late response still keeps the lease.
final class StalledRenewals {
    // Clients renew after a third of the TTL, so this leaves time to switch with a TTL of 5 seconds.
    private static final Duration STALL = Duration.ofSeconds(2);
    private static final long FORGET_MILLIS = Duration.ofMinutes(1).toMillis();

    private final Supplier<Duration> stall;
    private final LongSupplier millis;
    private final Map<Runnable, Long> pending = new ConcurrentHashMap<>();
    private final Set<Long> failed = ConcurrentHashMap.newKeySet();
    // For the thread of the ticks.
    private long stalledMillis;

    /// @param stall how long this member's disk has been holding up entries
    StalledRenewals(Supplier<Duration> stall, LongSupplier millis) {
        this.stall = stall;
        this.millis = millis;
    }

    /// The outcome of a keepalive, or a timeout if this member stalls first.
    <T> CompletableFuture<Result<T>> watch(long lease, CompletableFuture<Result<T>> renewal) {
        if (failed.contains(lease)) {
            return renewal;
        }
        CompletableFuture<Result<T>> outcome = renewal.copy();
        Runnable fail = () -> outcome.complete(V3Error.TIMEOUT.result());
        pending.put(fail, lease);
        return outcome.whenComplete((_, _) -> pending.remove(fail));
    }

    void tick() {
        if (stall.get().compareTo(STALL) > 0) {
            stalledMillis = millis.getAsLong();
            pending.forEach((fail, lease) -> {
                failed.add(lease);
                fail.run();
            });
        } else if (millis.getAsLong() - stalledMillis > FORGET_MILLIS) {
            failed.clear();
        }
    }
}
