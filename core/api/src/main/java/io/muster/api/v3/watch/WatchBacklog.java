package io.muster.api.v3.watch;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The lagging watches of one stream. They enter a pass over the history once the client has taken its responses.
final class WatchBacklog {
    private final WatchLoop loop;
    private final WatchOutbox outbox;

    /// Those that wait for the client.
    private final Set<V3Watch> parked = new LinkedHashSet<>();

    private boolean awaitsClient;
    private int lagging;

    WatchBacklog(WatchLoop loop, WatchOutbox outbox) {
        this.loop = loop;
        this.outbox = outbox;
    }

    boolean isEmpty() {
        return lagging == 0;
    }

    /// Adds a watch that is in no pass, and has got all its events before a revision.
    void add(V3Watch watch, long from) {
        watch.next = Math.max(watch.next, from);
        if (!watch.lagging) {
            watch.lagging = true;
            lagging++;
            loop.usage().lagging.incrementAndGet();
        }
        parked.add(watch);
        if (!awaitsClient) {
            awaitsClient = true;
            outbox.afterSent(() -> loop.execute(this::resume));
        }
    }

    /// Removes a watch, if it lags, because it is synced or has ended.
    void remove(V3Watch watch) {
        if (watch.lagging) {
            watch.lagging = false;
            lagging--;
            loop.usage().lagging.decrementAndGet();
            parked.remove(watch);
            loop.history().remove(watch);
        }
    }

    private void resume() {
        awaitsClient = false;
        List<V3Watch> resumed = List.copyOf(parked);
        parked.clear();
        for (V3Watch watch : resumed) {
            if (watch.lagging && watch.session.checkAccess(watch)) {
                loop.history().add(watch);
            }
        }
    }
}
