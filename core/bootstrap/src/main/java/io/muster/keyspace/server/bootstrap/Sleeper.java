package io.muster.keyspace.server.bootstrap;

import java.time.Duration;

/// The pause before a retry: `Thread::sleep` in a process. Tests record the requested time instead.
@FunctionalInterface
public interface Sleeper {
    void pause(Duration delay) throws InterruptedException;
}
