package io.muster.traffic.limit;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.local.SynchronizationStrategy;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The token bucket of one name, and the requests that wait for it. Guarded by its [Throttle].
final class NameQueue {

    final String name;
    final SequencedSet<Waiter> waiting = new LinkedHashSet<>();

    /// Of waiting requests and of delayed errors.
    int places;

    long bytes;
    int logins;
    boolean ticking;

    private final TimeMeter clock;
    private int perSecond;
    private Bucket bucket;

    /// A waiting request. Its future makes it unequal to all others.
    record Waiter(long bytes, boolean login, BooleanSupplier abandoned, CompletableFuture<Turn> turn) {}

    NameQueue(String name, int perSecond, LongSupplier nanoTime) {
        this.name = name;
        this.perSecond = perSecond;
        this.clock = new TimeMeter() {
            @Override
            public long currentTimeNanos() {
                return nanoTime.getAsLong();
            }

            @Override
            public boolean isWallClockBased() {
                return false;
            }
        };
        this.bucket = fullBucket(perSecond, clock);
    }

    /// Adopts the current limit.
    void limitTo(int rate) {
        if (rate != perSecond) {
            perSecond = rate;
            bucket = fullBucket(rate, clock);
        }
    }

    boolean takeToken() {
        return bucket.tryConsume(1);
    }

    long nanosToToken() {
        return bucket.estimateAbilityToConsume(1).getNanosToWaitForRefill();
    }

    Turn refusal(CompletableFuture<Void> due) {
        return new Turn.Refused(name, perSecond, due);
    }

    private static Bucket fullBucket(int rate, TimeMeter clock) {
        return Bucket.builder()
                .addLimit(limit -> limit.capacity(rate).refillGreedy(rate, Duration.ofSeconds(1)))
                .withCustomTimePrecision(clock)
                .withSynchronizationStrategy(SynchronizationStrategy.NONE)
                .build();
    }
}
