package io.muster.http.server;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The connections of a port whose requests are all short, in the order of their last request. When the port is full,
/// the first one is closed, so that idle or slow clients cannot lock out a probe. Thread-safe.
final class RecentConnections {
    private final int most;
    private final SequencedSet<VerbatimConnection> open = new LinkedHashSet<>();

    RecentConnections(int most) {
        this.most = most;
    }

    /// Adds a new connection.
    ///
    /// @return the connection that must make room for it; null if there is room
    synchronized @Nullable VerbatimConnection add(VerbatimConnection connection) {
        open.add(connection);
        return open.size() > most ? open.removeFirst() : null;
    }

    /// Records that a connection has started a request.
    synchronized void used(VerbatimConnection connection) {
        if (open.remove(connection)) {
            open.add(connection);
        }
    }

    synchronized void remove(VerbatimConnection connection) {
        open.remove(connection);
    }
}
