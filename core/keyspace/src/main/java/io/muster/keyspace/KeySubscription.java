package io.muster.keyspace;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// A subscription to every change of some keys and of what is below them, for as long as it is open.
public final class KeySubscription implements AutoCloseable {
    private final Keyspace keyspace;
    private final Runnable onChange;
    private final List<Watch.Begun> watches = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    private KeySubscription(Keyspace keyspace, Runnable onChange) {
        this.keyspace = keyspace;
        this.onChange = onChange;
    }

    /// Subscribes.
    ///
    /// @param onChange called on the thread that applies changes, also after changes that were missed
    public static KeySubscription begin(Keyspace keyspace, List<Key> keys, Runnable onChange) {
        KeySubscription subscription = new KeySubscription(keyspace, onChange);
        keys.forEach(subscription::watch);
        return subscription;
    }

    @Override
    public void close() {
        closed = true;
        watches.forEach(Watch.Begun::close);
    }

    private void watch(Key key) {
        Watch.Listener listener = new Watch.Listener() {
            @Override
            public void onEvent(Event event) {
                onChange.run();
            }

            @Override
            public void onClosed(String reason) {
                // A snapshot from another member ends every watch. The callback reads the changes made
                // meanwhile.
                if (!closed) {
                    onChange.run();
                    watch(key);
                }
            }
        };
        if (keyspace.watch(new WatchRequest(key, true, true, 0), listener) instanceof Watch.Begun begun) {
            watches.add(begun);
            if (closed) {
                begun.close();
            }
        }
    }
}
