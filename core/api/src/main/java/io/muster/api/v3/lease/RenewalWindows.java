package io.muster.api.v3.lease;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Limits the keepalives that each client connection has on their way through the log. A connection may have
/// thousands of streams, and the keepalives of other clients would wait behind them all. Thread-safe.
final class RenewalWindows {
    private final int size;

    // Guarded by this, like the fields of a window. A connection without keepalives has no entry.
    private final Map<Object, Window> windows = new HashMap<>();

    private static final class Window {
        final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>(0);
        int inFlight;
        boolean admitting;
    }

    RenewalWindows(int size) {
        this.size = size;
    }

    /// Completes when the connection may propose another keepalive. Call [#leave] when that has an outcome.
    CompletableFuture<Void> enter(Object connection) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        Window window;
        synchronized (this) {
            window = windows.computeIfAbsent(connection, _ -> new Window());
            window.waiting.add(turn);
        }
        admit(connection, window);
        return turn;
    }

    void leave(Object connection) {
        Window window;
        synchronized (this) {
            window = Objects.requireNonNull(windows.get(connection));
            window.inFlight--;
        }
        admit(connection, window);
    }

    // A keepalive that is refused at once leaves within its turn. Only the outermost call loops, which
    // bounds the stack.
    private void admit(Object connection, Window window) {
        synchronized (this) {
            if (window.admitting) {
                return;
            }
            window.admitting = true;
        }
        for (var turn = next(connection, window); turn != null; turn = next(connection, window)) {
            turn.complete(null);
        }
    }

    private synchronized @Nullable CompletableFuture<Void> next(Object connection, Window window) {
        if (window.inFlight < size && !window.waiting.isEmpty()) {
            window.inFlight++;
            return window.waiting.remove();
        }
        window.admitting = false;
        if (window.inFlight == 0) {
            windows.remove(connection, window);
        }
        return null;
    }
}
