package io.muster.keyspace.server.proxy;

import java.time.Duration;

/// A background thread that sends requests until it is interrupted.
public final class PollThread implements AutoCloseable {
    private static final Duration RETRY = Duration.ofMillis(100);

    private final Thread thread;

    /// Starts the thread.
    public PollThread(String name, Runnable task) {
        this.thread = Thread.ofPlatform().name(name).daemon().start(task);
    }

    /// Waits for its end. The HTTP client can swallow an interrupt while it starts or stops, so that is repeated.
    @Override
    public void close() {
        try {
            do {
                thread.interrupt();
            } while (!thread.join(RETRY));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
