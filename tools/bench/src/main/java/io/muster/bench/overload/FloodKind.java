package io.muster.bench.overload;

import java.util.Locale;

/// The kinds of floods against a server.
public enum FloodKind {
    /// Connections that stay idle.
    CONNECTIONS,
    /// Bodies of 50 MB, half of them with a length, half of them in chunks.
    BODIES,
    /// Heads of requests that arrive one byte at a time.
    SLOW_HEADS,
    /// Watches for events that never happen.
    WATCHES,
    /// Values of 1 MB, as fast as the server accepts them. Half of the clients write to one key, and half to
    /// their own keys.
    LARGE_VALUES;

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
