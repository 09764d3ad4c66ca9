package io.muster.keyspace.server.bootstrap;

import io.muster.host.process.StartFailure;
import java.util.function.Consumer;

/// Tells the caller of a server's start what that start is waiting for. Only the starting thread reports, so a running
/// proxy that asks for a place has its own listener.
public final class StartProgress {
    private static final ScopedValue<Consumer<String>> LISTENER = ScopedValue.newInstance();

    private StartProgress() {}

    /// A start that may wait.
    public interface Start<T> {
        T run() throws StartFailure, InterruptedException;
    }

    /// Runs a start. The listener gets a sentence with the cause of each wait, as do those of the callers.
    public static <T> T observe(Consumer<String> listener, Start<T> start) throws StartFailure, InterruptedException {
        try {
            return ScopedValue.where(LISTENER, listener.andThen(LISTENER.orElse(_ -> {})))
                    .call(start::run);
        } catch (StartFailure | InterruptedException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("a start throws no other exception", e);
        }
    }

    public static void report(String cause) {
        LISTENER.orElse(_ -> {}).accept(cause);
    }
}
