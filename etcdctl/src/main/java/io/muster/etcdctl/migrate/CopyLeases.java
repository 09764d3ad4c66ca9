package io.muster.etcdctl.migrate;

import io.muster.client.CommandFailure;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.migrate.V2Keys.Expiry;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.grpc.Code;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// One lease for each v2 key or directory with a TTL. The IDs are chosen here, so that a lease can be revoked even if
/// the response to its grant was lost.
final class CopyLeases {
    private static final int CONCURRENT_CALLS = 128;
    private static final int REVOKE_ATTEMPTS = 3;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

    private final V3Calls v3;
    private final InstantSource clock;
    private final Map<Expiry, Long> ids = new LinkedHashMap<>();
    private final List<Expiry> requested = new ArrayList<>();

    /// @param expiries in the order of granting; the shortest should be last
    /// @param clock the cluster's
    CopyLeases(V3Calls v3, List<Expiry> expiries, InstantSource clock) {
        this.v3 = v3;
        this.clock = clock;
        var random = new SecureRandom();
        expiries.forEach(expiry -> ids.put(expiry, random.nextLong(1, Long.MAX_VALUE)));
    }

    int count() {
        return ids.size();
    }

    /// 0 for no expiry.
    long id(@Nullable Expiry expiry) {
        return expiry == null ? 0 : Objects.requireNonNull(ids.get(expiry));
    }

    /// The remaining seconds, rounded up so that no key expires earlier than in v2.
    long ttl(Expiry expiry) {
        Duration left = Duration.between(clock.instant(), expiry.time());
        return Math.max(1, left.plusNanos(999_999_999).toSeconds());
    }

    void grant(Consumer<String> progress) throws CommandFailure {
        Deadline report = Deadline.in(PROGRESS_INTERVAL);
        for (List<Expiry> batch : batches(List.copyOf(ids.keySet()))) {
            Report.stopIfInterrupted();
            if (report.hasPassed()) {
                progress.accept("granted " + requested.size() + " of " + count() + " leases");
                report = Deadline.in(PROGRESS_INTERVAL);
            }
            requested.addAll(batch);
            Optional<Reply.Failed> error = firstError(batch, this::grant);
            if (error.isPresent()) {
                throw Report.unchanged("cannot grant a lease: " + error.get().text());
            }
        }
    }

    /// Revokes every lease that may have been granted.
    ///
    /// @return how many may remain, because the cluster has stopped responding
    int revoke() {
        int remaining = requested.size();
        for (List<Expiry> batch : batches(requested)) {
            if (firstError(batch, this::revoke).isPresent()) {
                break;
            }
            remaining -= batch.size();
        }
        return remaining;
    }

    private Optional<Reply.Failed> grant(Expiry expiry) {
        return error(v3.call(LeaseGrantRequest.newBuilder()
                .setID(id(expiry))
                .setTTL(ttl(expiry))
                .build()));
    }

    private Optional<Reply.Failed> revoke(Expiry expiry) {
        for (int attempt = 1; ; attempt++) {
            Optional<Reply.Failed> error = error(v3.call(
                            LeaseRevokeRequest.newBuilder().setID(id(expiry)).build()))
                    .filter(failed -> failed.code() != Code.NOT_FOUND);
            if (error.isEmpty() || attempt == REVOKE_ATTEMPTS) {
                return error;
            }
        }
    }

    private static Optional<Reply.Failed> error(Reply reply) {
        return reply instanceof Reply.Failed failed ? Optional.of(failed) : Optional.empty();
    }

    private static List<List<Expiry>> batches(List<Expiry> expiries) {
        return expiries.stream().gather(Gatherers.windowFixed(CONCURRENT_CALLS)).toList();
    }

    // Waits for all calls, so that no grant overtakes its revocation.
    private static Optional<Reply.Failed> firstError(
            List<Expiry> batch, Function<Expiry, Optional<Reply.Failed>> call) {
        var calls = batch.stream()
                .map(expiry -> CompletableFuture.supplyAsync(() -> call.apply(expiry), Thread::startVirtualThread))
                .toList();
        return calls.stream().flatMap(started -> started.join().stream()).toList().stream()
                .findFirst();
    }
}
