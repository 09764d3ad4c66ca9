package io.muster.member.replica;

import io.muster.keyspace.Command;
import io.muster.keyspace.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/// The leader's timer that proposes to remove expired keys. Every member decides by the entry's time which
/// keys have expired. This clock only tells when a proposal is worthwhile, so an idle keyspace writes
/// nothing.
public final class ExpiryTimer {
    private static final Duration OVERDUE = Duration.ofSeconds(10);

    private final Store store;
    private final ReplicatedKeyspace keyspace;
    private final LogClock clock;
    private final BooleanSupplier leading;
    private volatile boolean underWay;

    public ExpiryTimer(Store store, ReplicatedKeyspace keyspace, LogClock clock, BooleanSupplier leading) {
        this.store = store;
        this.keyspace = keyspace;
        this.clock = clock;
        this.leading = leading;
    }

    /// Whether this member leads, and a key has outlived its TTL by more than a proposal takes.
    public boolean isOverdue() {
        return leading.getAsBoolean()
                && store.nextExpiry()
                        .filter(moment -> moment.plus(OVERDUE).isBefore(clock.now()))
                        .isPresent();
    }

    /// Call at least twice a second, which is how often etcd looks for expired keys.
    public void tick() {
        Instant now = clock.now();
        Instant time = now.isAfter(store.logTime()) ? now : store.logTime();
        boolean due = store.nextExpiry().filter(moment -> !moment.isAfter(time)).isPresent();
        if (due && !underWay && leading.getAsBoolean()) {
            underWay = true;
            var _ = keyspace.propose(new Command.Expire()).whenComplete((_, _) -> underWay = false);
        }
    }
}
