package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.keyspace.WatchRequest;
import java.time.Duration;

/// A wait for the next change of a key. It has a limit, for a watch may hang, and who looks again misses nothing.
record ChangeWait(Cluster cluster, Terminal terminal) {
    void await(WatchRequest request, Duration limit) throws InterruptedException {
        // an interrupt closes the connection of a virtual thread only
        Thread watch = Thread.ofVirtual().start(() -> {
            try {
                new EventPoller(cluster, request, false, terminal).next();
            } catch (CommandFailure e) {
                pause();
            }
        });
        try {
            watch.join(limit);
        } finally {
            watch.interrupt();
        }
    }

    // So that nobody asks in a loop while there is no member to watch.
    private static void pause() {
        try {
            Thread.sleep(RetryingClient.PAUSE);
        } catch (InterruptedException e) {
            // nobody waits any more
        }
    }
}
