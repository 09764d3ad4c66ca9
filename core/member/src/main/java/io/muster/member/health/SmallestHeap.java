package io.muster.member.health;

import io.muster.member.peer.MemberFigures;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The least memory for long-lived objects that a member has. Every member holds all v2 keys, whoever accepts them.
public final class SmallestHeap {
    private static final long POLL_NANOS = Duration.ofSeconds(5).toNanos();

    private final long ownBytes;
    private final Supplier<Set<Long>> others;
    private final LongFunction<CompletableFuture<Optional<MemberFigures>>> figures;
    private final LongSupplier nanoTime;
    // A member that is down keeps its last figure.
    private final Map<Long, Long> known = new ConcurrentHashMap<>();
    private @Nullable CompletableFuture<Void> first;
    private long polledNanos;

    /// @param others the IDs of the other members
    public SmallestHeap(
            long ownBytes,
            Supplier<Set<Long>> others,
            LongFunction<CompletableFuture<Optional<MemberFigures>>> figures,
            LongSupplier nanoTime) {
        this.ownBytes = ownBytes;
        this.others = others;
        this.figures = figures;
        this.nanoTime = nanoTime;
    }

    long bytes() {
        return known.values().stream().reduce(ownBytes, Math::min);
    }

    /// Asks the others, unless that was done recently. Completes once they have been asked for the first time.
    synchronized CompletableFuture<Void> refresh() {
        long now = nanoTime.getAsLong();
        if (first != null && now - polledNanos < POLL_NANOS) {
            return first;
        }
        polledNanos = now;
        Set<Long> members = others.get();
        known.keySet().retainAll(members);
        CompletableFuture<Void> poll =
                CompletableFuture.allOf(members.stream().map(this::ask).toArray(CompletableFuture<?>[]::new));
        if (first == null) {
            first = poll;
        }
        return first;
    }

    private CompletableFuture<Void> ask(long member) {
        return figures.apply(member).exceptionally(_ -> Optional.empty()).thenAccept(answer -> answer.map(
                        MemberFigures::heapBytes)
                .filter(bytes -> bytes > 0)
                .ifPresent(bytes -> known.put(member, bytes)));
    }
}
