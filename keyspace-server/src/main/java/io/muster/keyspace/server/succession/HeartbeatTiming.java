package io.muster.keyspace.server.succession;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// The intervals that follow from a `--backup-restore-after`.
public record HeartbeatTiming(Duration restoreAfter) {
    private static final Duration RENEWAL_MAX = Duration.ofMinutes(1);
    private static final Duration WATCH_MAX = Duration.ofSeconds(5);

    /// The time between two heartbeats of a leader.
    public Duration renewal() {
        return Collections.min(List.of(restoreAfter.dividedBy(6), RENEWAL_MAX));
    }

    /// The time between two looks of a running member at each place.
    public Duration watch() {
        return Collections.min(List.of(renewal(), WATCH_MAX));
    }

    /// The longest time between two heartbeats of a running cluster, if a follower must step in for its leader.
    public Duration longestGap() {
        return renewal().multipliedBy(HeartbeatRenewal.FOLLOWER_RENEWALS).plus(watch().multipliedBy(2));
    }

    /// After this time, a running member that reaches either place has noticed a succession.
    public Duration notice() {
        return watch().multipliedBy(3);
    }
}
