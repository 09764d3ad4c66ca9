package io.muster.grpc;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Starts a port's services at its first gRPC call. That call's thread waits for them.
final class LazyCalls {
    private final Supplier<Calls> start;
    private volatile @Nullable Calls calls;

    LazyCalls(Supplier<Calls> start) {
        this.start = start;
    }

    /// @throws RuntimeException if the services cannot start; the next call tries again
    Calls get() {
        Calls known = calls;
        return known != null ? known : startOnce();
    }

    private synchronized Calls startOnce() {
        Calls known = calls;
        if (known == null) {
            known = start.get();
            calls = known;
        }
        return known;
    }
}
