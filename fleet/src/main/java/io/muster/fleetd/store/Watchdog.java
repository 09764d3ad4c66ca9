package io.muster.fleetd.store;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/// A timeout for blocking I/O that has none of its own: closes the resource unless it is closed first itself.
public final class Watchdog implements AutoCloseable {
    private final Thread timer;
    private volatile boolean expired;

    public Watchdog(Closeable resource, Duration timeout) {
        timer = Thread.startVirtualThread(() -> {
            try {
                Thread.sleep(timeout);
                expired = true;
                resource.close();
            } catch (InterruptedException | IOException _) {
                // finished in time, or the blocked call fails anyway
            }
        });
    }

    public boolean hasExpired() {
        return expired;
    }

    @Override
    public void close() {
        timer.interrupt();
    }
}
