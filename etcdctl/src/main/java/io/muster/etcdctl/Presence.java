package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A key that stays while this process renews it, and after that for its time to live at most.
///
/// The members count that time from a moment after the request was sent, and this process from the moment before. So
/// it knows of the end in time, unless it is stopped itself.
final class Presence implements AutoCloseable {
    private final Cluster cluster;
    private final Node node;
    private final Duration ttl;
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private final Thread renewal;
    private volatile long provenAt;

    private Presence(Cluster cluster, Node node, Duration ttl, long provenAt) {
        this.cluster = cluster;
        this.node = node;
        this.ttl = ttl;
        this.provenAt = provenAt;
        this.renewal = Thread.ofPlatform().daemon().name("renewal").start(this::renew);
    }

    /// Creates the key.
    ///
    /// @param creation with the same time to live
    static Presence begin(Cluster cluster, KeyCommand creation, Duration ttl) throws CommandFailure {
        long asked = System.nanoTime();
        KeysResponse answer = KeysResponse.to(request(creation), cluster);
        return new Presence(cluster, answer.event().node(), ttl, asked);
    }

    Node node() {
        return node;
    }

    /// Completes with the reason when the key is no longer there.
    CompletableFuture<String> removed() {
        return removed;
    }

    /// The time until whoever relies on the key should stop, while a third of its time to live is left for that.
    Duration untilDoubt() {
        return ttl.multipliedBy(2).dividedBy(3).minus(age());
    }

    /// The time until the key may be gone.
    Duration untilEnd() {
        return ttl.minus(age());
    }

    /// Removes the key. One in doubt expires: who is told of its end must not wait for members that do not answer.
    @Override
    public void close() {
        renewal.interrupt();
        if (!removed.isDone() && untilDoubt().isPositive()) {
            try {
                cluster.ask(request(new Command.Delete(node.key(), false, false)));
            } catch (ClusterUnavailable | CommandFailure e) {
                // then it expires
            }
        }
    }

    // A member may be stopped while others work. Who creates a key twice leaves one to expire.
    private static HttpRequest request(KeyCommand command) {
        return HttpRequest.of(V2Request.of(command)).harmlessTwice();
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - provenAt);
    }

    private void renew() {
        HttpRequest renewal = request(new Command.Update(node.key(), false, "", ttl, true));
        try {
            while (!removed.isDone()) {
                // A failed renewal is retried soon: after another third of the TTL, the holder would have given up.
                Duration untilDue = ttl.dividedBy(3).minus(age());
                Thread.sleep(untilDue.isPositive() ? untilDue : ttl.dividedBy(20));
                renew(renewal, cluster);
            }
        } catch (InterruptedException e) {
            // nobody needs the key any more
        }
    }

    private void renew(HttpRequest renewal, Cluster cluster) {
        long asked = System.nanoTime();
        try {
            Reply reply = KeysResponse.read(cluster.ask(renewal));
            if (KeysResponse.isRefusal(reply, ErrorCode.KEY_NOT_FOUND)) {
                removed.complete("somebody removed " + node.key() + ", or it has expired");
            } else if (reply instanceof Reply.Happened) {
                provenAt = asked;
            }
        } catch (ClusterUnavailable | CommandFailure e) {
            // the next attempt may succeed in time
        }
    }
}
