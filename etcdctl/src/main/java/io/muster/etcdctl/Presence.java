package io.muster.etcdctl;

import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.HttpRequest;
import io.muster.etcdctl.v3.Tenure;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// A key that stays while this process renews it, and after that for its time to live at most.
///
/// The members count that time from a moment after the request was sent, and this process from the moment before. So
/// it knows of the end in time, unless it is stopped itself.
final class Presence implements Tenure, AutoCloseable {
    private static final Duration RETRY_PAUSE_MAX = Duration.ofSeconds(1);

    private final RetryingClient client;
    private final Node node;
    private final KeyCommand removal;
    private final Duration ttl;
    private final CompletableFuture<String> removed = new CompletableFuture<>();
    private final AtomicLong provenAt;
    private final Thread renewal;

    private Presence(RetryingClient client, Node node, KeyCommand removal, Duration ttl, long provenAt) {
        this.client = client;
        this.node = node;
        this.removal = removal;
        this.ttl = ttl;
        this.provenAt = new AtomicLong(provenAt);
        this.renewal = Thread.ofPlatform().daemon().name("renewal").start(this::renew);
    }

    /// Starts to renew a key.
    ///
    /// @param created the response to its creation with the same TTL
    static Presence of(RetryingClient client, RetryingClient.Result created, Duration ttl) throws CommandFailure {
        Node node = created.event().node();
        return new Presence(client, node, new Command.Delete(node.key(), false, false), ttl, created.sentAt());
    }

    /// The same for a key that others create when it is free. Its value must identify this process.
    static Presence ofShared(RetryingClient client, RetryingClient.Result created, Duration ttl) throws CommandFailure {
        Node node = created.event().node();
        var removal = new Command.CompareAndDelete(node.key(), new Condition(Output.value(node), 0));
        return new Presence(client, node, removal, ttl, created.sentAt());
    }

    Node node() {
        return node;
    }

    @Override
    public CompletableFuture<String> removed() {
        return removed;
    }

    @Override
    public String loss() {
        return removed.getNow(
                untilDoubt().isPositive() ? "" : "no member has renewed it for " + age().toSeconds() + " s");
    }

    /// The time until whoever relies on the key should stop, while a third of its time to live is left for that.
    @Override
    public Duration untilDoubt() {
        return ttl.multipliedBy(2).dividedBy(3).minus(age());
    }

    @Override
    public Duration untilEnd() {
        return ttl.minus(age());
    }

    /// Removes the key, retrying during an outage until it would expire anyway. A key that is already in doubt is
    /// left to expire: its user must learn of the loss without waiting for the members.
    @Override
    public void close() {
        remove(untilEnd());
    }

    /// Removes the key without waiting for an outage to end.
    void abandon() {
        remove(Duration.ZERO);
    }

    private void remove(Duration retryTime) {
        renewal.interrupt();
        try {
            if (loss().isEmpty()) {
                client.within(retryTime).send(request(removal));
            }
        } catch (CommandFailure e) {
            // then it expires
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // A member may be stopped while others work.
    private static HttpRequest request(KeyCommand command) {
        return HttpRequest.of(V2Request.of(command)).harmlessTwice();
    }

    private Duration age() {
        return Duration.ofNanos(System.nanoTime() - provenAt.get());
    }

    private void renew() {
        HttpRequest request = request(new Command.Update(node.key(), false, "", ttl, true));
        long pause = Math.min(ttl.dividedBy(20).toMillis(), RETRY_PAUSE_MAX.toMillis());
        try {
            while (!removed.isDone()) {
                Duration untilDue = ttl.dividedBy(4).minus(age());
                if (untilDue.isPositive()) {
                    Thread.sleep(untilDue);
                    continue;
                }
                // An attempt that hangs must not delay the next one, which may reach a member in time.
                Thread.ofVirtual().start(() -> renew(request)).join(pause);
                Thread.sleep(pause);
            }
        } catch (InterruptedException e) {
            // nobody needs the key any more
        }
    }

    private void renew(HttpRequest request) {
        long asked = System.nanoTime();
        try {
            Reply reply = KeysResponse.read(client.cluster().ask(request));
            if (KeysResponse.isRefusal(reply, ErrorCode.KEY_NOT_FOUND) || isReplaced(reply)) {
                removed.complete("somebody removed " + node.key() + ", or it has expired");
            } else if (reply instanceof Reply.Happened) {
                provenAt.updateAndGet(before -> asked - before > 0 ? asked : before);
            }
        } catch (ClusterUnavailable | CommandFailure e) {
            // the next attempt may succeed in time
        }
    }

    private boolean isReplaced(Reply reply) {
        return removal instanceof Command.CompareAndDelete
                && reply instanceof Reply.Happened happened
                && happened.event().node().createdIndex() != node.createdIndex();
    }
}
