package io.muster.common.admission;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The two kinds of memory that a v3 request passes through.
///
/// A request arrives outside the heap, where there is so much room that only a flood is held back. It claims the heap
/// once it is complete, so that queue never depends on a client, and then releases its first claim.
public record RequestStages(RequestMemory arrival, RequestMemory heap) {
    // Pooled buffers come in such steps.
    private static final int STEP_BYTES = 4 << 10;

    /// Stages whose requests wait.
    ///
    /// @param singleBytes the most heap for one request; above the budget, such requests take turns
    /// @param patience how long a queue may stand still before its requests are rejected
    public static RequestStages waiting(Budget arrival, Budget heap, long singleBytes, Duration patience) {
        return new RequestStages(
                new RequestMemory(arrival, 8, arrival.most(), patience),
                new RequestMemory(heap, 4, singleBytes, patience));
    }

    /// For a port whose requests arrive on the heap, and are rejected at once when that has no room.
    public static RequestStages strict(Budget heap) {
        return waiting(heap, heap, heap.most(), Duration.ZERO);
    }

    /// Whether requests wait. Otherwise they have no stage of arrival.
    public boolean waits() {
        return heap.waits();
    }

    /// Gives a claim of [#arrival] the declared size of its request, unless that could never get the heap.
    public CompletableFuture<Optional<Shortage>> reserve(RequestMemory.Claim arriving, long bytes) {
        Optional<Shortage> excess = heap.excess(bytes);
        return excess.isPresent()
                ? CompletableFuture.completedFuture(excess)
                : arriving.resizeForAtMost(Math.ceilDiv(bytes, STEP_BYTES) * STEP_BYTES);
    }
}
