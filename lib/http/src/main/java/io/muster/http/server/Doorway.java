package io.muster.http.server;

import java.nio.channels.SelectableChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.io.SelectorManager;

/// The limit of connections that are accepted at the same time. They are as few as keep the selector
/// busy, so that a crowd of new clients does not delay the connected ones. The other clients wait in the
/// system's queue, and a moment longer when the port is full. Rejecting them must not cost the connected
/// clients more than the limit saves.
final class Doorway implements SelectorManager.AcceptListener {
    static final int AT_ONCE = 8;
    private static final Duration PAUSE_WHEN_FULL = Duration.ofNanos(500_000);

    private final Semaphore room = new Semaphore(AT_ONCE);
    // Jetty reports a connection that closes while it is set up both as accepted and as failed.
    private final Set<SelectableChannel> entering = ConcurrentHashMap.newKeySet();
    private final PortUsage usage;

    Doorway(PortUsage usage) {
        this.usage = usage;
    }

    @Override
    public void onAccepting(SelectableChannel channel) {
        try {
            if (usage.connections.isReached()) {
                Thread.sleep(PAUSE_WHEN_FULL);
            }
            room.acquire();
            entering.add(channel);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the connector is stopping
        }
    }

    @Override
    public void onAccepted(SelectableChannel channel) {
        if (entering.remove(channel)) {
            room.release();
        }
    }

    @Override
    public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
        onAccepted(channel);
    }
}
