package io.muster.member.apply;

import io.muster.common.cluster.Feature;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.host.loop.Scheduler;
import io.muster.member.peer.CallFrame;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A follower's requests for the remaining TTL of a lease, and the leader's responses. May be used from any thread.
///
/// A member that does not lead or cannot read the lease sends nothing, and the follower repeats the request to its
/// present leader. An empty response comes only from release 0.4.0, which does not know the subject.
public final class TtlCalls {
    private static final long REPEAT_NANOS = Duration.ofMillis(250).toNanos();
    private static final Result<OptionalLong> OWN_TIMER = Result.of(OptionalLong.empty());

    private final long self;
    private final Outbox outbox;
    private final LongSupplier leader;
    private final Scheduler scheduler;
    private final long timeoutNanos;
    private final Map<Long, CompletableFuture<Result<OptionalLong>>> pending = new ConcurrentHashMap<>();
    private final AtomicLong numbers;
    private volatile @Nullable LongFunction<CompletableFuture<Result<Long>>> ttls;

    /// @param leader the leader's ID; 0 without a leader
    TtlCalls(long self, Outbox outbox, LongSupplier leader, Scheduler scheduler, long timeoutNanos) {
        this.self = self;
        this.outbox = outbox;
        this.leader = leader;
        this.scheduler = scheduler;
        this.timeoutNanos = timeoutNanos;
        // The clock tells apart late responses to a former process.
        this.numbers = new AtomicLong(scheduler.nanoTime());
    }

    /// See [V3Log#serveTtls].
    void serve(LongFunction<CompletableFuture<Result<Long>>> source) {
        ttls = source;
    }

    /// See [V3Log#leaderTtl].
    CompletableFuture<Result<OptionalLong>> ask(long lease) {
        long number = numbers.getAndIncrement();
        var result = new CompletableFuture<Result<OptionalLong>>();
        pending.put(number, result);
        send(
                new CallFrame(FrameKind.CALL, number, CallFrame.LEASE_TTL, Long.toString(lease)),
                scheduler.nanoTime() + timeoutNanos);
        return result;
    }

    /// Handles a request or a response.
    ///
    /// @throws IllegalArgumentException when its text is malformed
    public void receive(long from, CallFrame frame) {
        if (frame.kind() == FrameKind.CALL) {
            respond(from, frame);
        } else if (frame.text().isEmpty()) {
            complete(frame, OWN_TIMER);
        } else {
            complete(frame, Result.of(OptionalLong.of(Long.parseLong(frame.text()))));
        }
    }

    private void send(CallFrame request, long deadlineNanos) {
        if (!pending.containsKey(request.number())) {
            return;
        }
        long to = leader.getAsLong();
        int version = outbox.versionOf(to);
        if (to == self || (version > 0 && !Feature.LEASE_TTL_CALLS.isIn(version))) {
            complete(request, OWN_TIMER);
        } else if (scheduler.nanoTime() - deadlineNanos >= 0) {
            complete(request, (to == 0 ? V3Error.NO_LEADER : V3Error.TIMEOUT).result());
        } else {
            if (version > 0) {
                outbox.send(to, request.encode());
            }
            scheduler.after(REPEAT_NANOS, () -> send(request, deadlineNanos));
        }
    }

    private void respond(long to, CallFrame request) {
        LongFunction<CompletableFuture<Result<Long>>> source = ttls;
        if (source != null && leader.getAsLong() == self) {
            var _ = source.apply(Long.parseLong(request.text())).thenAccept(result -> {
                if (result instanceof Result.Ok<Long>(Long ttl) && leader.getAsLong() == self) {
                    outbox.send(to, request.response(ttl.toString()).encode());
                }
            });
        }
    }

    private void complete(CallFrame call, Result<OptionalLong> result) {
        CompletableFuture<Result<OptionalLong>> waiting = pending.remove(call.number());
        if (waiting != null) {
            waiting.complete(result);
        }
    }
}
