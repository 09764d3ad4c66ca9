package io.muster.discovery.v3;

import io.muster.common.admission.Budget;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.v3.WatchCreateRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Counts the watches of one call against the memory budget and the client's open requests. The call itself counts
/// as its first watch. Not thread-safe.
final class WatchQuota {
    private static final int WATCH_BYTES = 2 << 10;

    private final Supplier<GrpcReply<Runnable>> newRequest;
    private final Budget memory;
    private final Map<Long, Long> bytesById = new HashMap<>();
    private final Deque<Runnable> requests = new ArrayDeque<>(1);

    /// @param newRequest counts an open request, and returns what to run at its end
    WatchQuota(Supplier<GrpcReply<Runnable>> newRequest, Budget memory) {
        this.newRequest = newRequest;
        this.memory = memory;
    }

    /// Counts a watch until [#release].
    ///
    /// @return the reason if it is refused
    Optional<String> acquire(long id, WatchCreateRequest request) {
        // A watch keeps its key, and the token in it.
        long bytes = WATCH_BYTES + 2L * request.getSerializedSize();
        if (!memory.enter(bytes)) {
            return Optional.of(memory.refusal());
        }
        if (!bytesById.isEmpty()) {
            switch (newRequest.get()) {
                case GrpcReply.Answer<Runnable> counted -> requests.push(counted.message());
                case GrpcReply.Refused<Runnable> refused -> {
                    memory.leave(bytes);
                    return Optional.of(refused.refusal().text());
                }
            }
        }
        bytesById.put(id, bytes);
        return Optional.empty();
    }

    void release(long id) {
        Long bytes = bytesById.remove(id);
        if (bytes != null) {
            memory.leave(bytes);
            if (!requests.isEmpty()) {
                requests.pop().run();
            }
        }
    }
}
