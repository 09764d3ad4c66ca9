package io.muster.etcdctl;

import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.etcdctl.v3.Tenure;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.LockKeys;
import io.muster.keyspace.Node;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;

/// A key that stays while this process renews it, and after that for its time to live at most.
final class Presence extends Tenure implements AutoCloseable {
    private static final Duration RETRY_PAUSE_MAX = Duration.ofSeconds(1);

    private final RetryingClient client;
    private final Node node;
    private final KeyCommand removal;

    private Presence(RetryingClient client, Node node, KeyCommand removal, Duration ttl, long provenAt) {
        // Whoever relies on the key has a third of its TTL to stop.
        super("it", ttl, ttl.multipliedBy(2).dividedBy(3), provenAt);
        this.client = client;
        this.node = node;
        this.removal = removal;
        startRenewing();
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
        stopRenewing();
        try {
            if (loss().isEmpty()) {
                client.within(retryTime).send(request(removal));
                if (LockKeys.isCompanion(node.key())) {
                    removeEmptyParents();
                }
            }
        } catch (CommandFailure e) {
            // then it expires
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // No v2 client would ever remove them. A directory with another entry refuses this, so no waiter is affected.
    private void removeEmptyParents() throws CommandFailure, InterruptedException {
        RetryingClient once = client.within(Duration.ZERO);
        Key directory = node.key().parent();
        while (!directory.isRoot()
                && once.send(new Command.Delete(directory, true, false)).reply() instanceof Reply.Happened) {
            directory = directory.parent();
        }
    }

    // A member may be stopped while others work.
    private static HttpRequest request(KeyCommand command) {
        return HttpRequest.of(V2Request.of(command)).harmlessTwice();
    }

    @Override
    protected void renew(Duration ttl) throws InterruptedException {
        HttpRequest request = request(new Command.Update(node.key(), false, "", ttl, true));
        long pause = Math.min(ttl.dividedBy(20).toMillis(), RETRY_PAUSE_MAX.toMillis());
        // An attempt that hangs must not delay the next one, which may reach a member in time.
        Thread.ofVirtual().start(() -> send(request)).join(pause);
        Thread.sleep(pause);
    }

    private void send(HttpRequest request) {
        long asked = System.nanoTime();
        try {
            HttpResponse response = client.cluster().ask(request);
            // v3 authentication closes a v2 API that has only companions. Nobody can take their place meanwhile.
            if (LockKeys.isCompanion(node.key()) && KeysResponse.isClosed(response)) {
                renewed(asked);
                return;
            }
            Reply reply = KeysResponse.read(response);
            if (KeysResponse.isRefusal(reply, ErrorCode.KEY_NOT_FOUND) || isReplaced(reply)) {
                removed().complete("somebody removed " + node.key() + ", or it has expired");
            } else if (reply instanceof Reply.Happened) {
                renewed(asked);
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
