package io.muster.traffic.inventory;

import io.muster.traffic.Sender;
import org.jspecify.annotations.Nullable;

/// A connection. It keeps its client present, and spares the next request the search for it. Thread-safe.
public final class TrackedConnection {
    private final ClientInventory inventory;

    // Changed under this.
    private volatile @Nullable Use last;
    private @Nullable TrackedClient claimant;
    private boolean closed;

    private record Use(Sender sender, TrackedClient client, boolean holds) {}

    public TrackedConnection(ClientInventory inventory) {
        this.inventory = inventory;
    }

    /// The client of a request.
    ///
    /// @param own false if a proxy keeps the connection for any of its clients
    public TrackedClient client(Sender sender, boolean own) {
        Use use = last;
        return use != null && use.sender.equals(sender) && !use.client.isDropped() ? use.client : change(sender, own);
    }

    public boolean isUnused() {
        return last == null;
    }

    /// Notes who has opened the connection, unless a request has told already.
    public synchronized void openedBy(Sender sender) {
        if (last == null && !closed) {
            var _ = change(sender, true);
        }
    }

    public synchronized void close() {
        closed = true;
        if (claimant != null) {
            claimant.release();
            claimant = null;
        }
        replace(null);
    }

    private synchronized TrackedClient change(Sender sender, boolean own) {
        TrackedClient client = inventory.client(sender);
        if (!closed) {
            if (own) {
                client.hold();
            }
            replace(new Use(sender, client, own));
            // The proxy's own certificate is in use too, although all requests count for its clients.
            if (sender.claim() != null && claimant == null) {
                claimant = inventory.claimant(sender);
                claimant.hold();
            }
        }
        return client;
    }

    private void replace(@Nullable Use next) {
        Use previous = last;
        last = next;
        if (previous != null && previous.holds) {
            previous.client.release();
        }
    }
}
