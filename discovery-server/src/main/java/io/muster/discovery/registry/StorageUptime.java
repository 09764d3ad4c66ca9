package io.muster.discovery.registry;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.member.token.TokenHold;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The service's storage, with the time since which it has failed no request. A cluster may have been unable to
/// claim its token before, so only that time counts toward a [TokenHold].
final class StorageUptime implements Keyspace {
    private final Keyspace keyspace;
    private final InstantSource clock;
    private volatile Instant since;

    StorageUptime(Keyspace keyspace, InstantSource clock) {
        this.keyspace = keyspace;
        this.clock = clock;
        this.since = clock.instant();
    }

    /// How much longer the token refuses registrations; empty if it does not.
    Optional<Duration> hold(TokenContents contents, Instant now) {
        Instant up = since;
        Instant served = contents.tokenRecord()
                .map(TokenRecord::created)
                .filter(up::isBefore)
                .orElse(up);
        return TokenHold.remaining(contents.keys(), Duration.between(served, now));
    }

    @Override
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        return observe(keyspace.submit(command));
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        return observe(keyspace.get(read));
    }

    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        return keyspace.watch(follow, listener);
    }

    @Override
    public long index() {
        return keyspace.index();
    }

    private CompletableFuture<Outcome> observe(CompletableFuture<Outcome> response) {
        return response.whenComplete((outcome, thrown) -> {
            if (thrown != null || (outcome instanceof Failure failure && failure.code() == ErrorCode.RAFT_INTERNAL)) {
                since = clock.instant();
            }
        });
    }
}
