package io.muster.fleetd.store;

import io.muster.client.ClusterUnavailable;
import io.muster.client.Failover;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.common.os.Reason;
import io.muster.fleet.store.KeyspaceAnswer;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.SharedKeyspace;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// fleetd's view of etcd. All its writes are idempotent, so they fail over like reads.
public final class KeyspaceClient implements SharedKeyspace, AutoCloseable {
    private static final long WATCH_SECONDS = 20 * 60;
    private static final Duration LISTING_TIMEOUT = Duration.ofMinutes(1);

    private final PooledTransport transport;
    private final Failover<URI, InterruptedException> failover;
    // The member that responded last, at which watches are opened.
    private final AtomicReference<URI> current;
    private final Set<Changes> watches = ConcurrentHashMap.newKeySet();

    /// @param limit the time for one request to one member
    /// @param authorization the header of that name
    public KeyspaceClient(
            List<URI> members, Duration limit, Optional<String> authorization, EtcdConnections connections) {
        this.transport = new PooledTransport(connections, limit, authorization);
        this.failover = new Failover<>(members, 0, transport);
        this.current = new AtomicReference<>(members.getFirst());
    }

    @Override
    public Outcome submit(KeyCommand command) {
        return outcome(ask(HttpRequest.of(V2Request.of(command)).harmlessTwice()));
    }

    @Override
    public Optional<Node> read(Key key) {
        return readWithIndex(key).node();
    }

    @Override
    public void forEachChild(Key directory, Consumer<Node> visitor) {
        HttpResponse response = ask(HttpRequest.hold(readTarget(directory)));
        try (InputStream body = response.stream();
                var _ = new Watchdog(body, LISTING_TIMEOUT)) {
            if (response.status() == 200) {
                DirectoryReader.read(body, visitor);
            } else {
                // throws unless the directory is merely missing
                KeyspaceAnswer.read(response.source(), body.readAllBytes());
            }
        } catch (IOException e) {
            throw new KeyspaceUnavailable("cannot read " + response.source() + ": " + Reason.of(e));
        }
    }

    /// Runs an action once the watch is open and after each change at or below a key, until the watch ends.
    public void follow(Key key, Runnable action) {
        try (Changes changes = watch(key)) {
            do {
                action.run();
            } while (changes.next().isPresent());
        }
    }

    /// What a key held at an index, from which on a watch tells the changes.
    record Reading(Optional<Node> node, long index) {}

    /// Like [#read(Key)].
    Reading readWithIndex(Key key) {
        HttpResponse answer = ask(HttpRequest.get(readTarget(key)));
        return new Reading(
                outcome(answer) instanceof Event event ? Optional.of(event.node()) : Optional.empty(), answer.index());
    }

    /// Opens what tells of all changes at and below a key from now on.
    Changes watch(Key key) {
        String target = "/v2/keys" + V2Request.encodePath(key.path()) + "?recursive=true&stream=true&wait=true";
        URI member = Objects.requireNonNull(current.get());
        try {
            Changes changes = new Changes(member, transport.send(member, HttpRequest.hold(target), Deadline.NONE));
            watches.removeIf(Changes::isClosed);
            watches.add(changes);
            // a router may forget a silent connection, and neither end would know
            long seconds = ThreadLocalRandom.current().nextLong(WATCH_SECONDS / 2, WATCH_SECONDS);
            CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(changes::close);
            return changes;
        } catch (IOException e) {
            throw new KeyspaceUnavailable("no watch at " + e.getMessage());
        } catch (InterruptedException e) {
            throw interrupted(member);
        }
    }

    /// Closes all that tells of changes, as it may hang at a member that is away.
    public void endWatches() {
        watches.forEach(Changes::close);
    }

    /// Takes no more requests. Those under way still get their answers.
    @Override
    public void close() {
        endWatches();
        transport.connections().close();
    }

    /// Waits for the next change at or below a key, for some time at most. That time also counts while a
    /// member has answered no more than that it listens.
    Optional<Outcome> await(Key key, long since, Duration limit) throws InterruptedException {
        V2Request wait = V2Request.of(new WatchRequest(key, true, false, since));
        try {
            return transport
                    .poll(Objects.requireNonNull(current.get()), HttpRequest.of(wait), limit)
                    .filter(answer -> answer.body().length > 0)
                    .map(KeyspaceClient::outcome);
        } catch (IOException e) {
            throw new KeyspaceUnavailable("no watch at " + e.getMessage());
        }
    }

    private HttpResponse ask(HttpRequest request) {
        try {
            HttpResponse response = failover.ask(request, Deadline.NONE);
            URI member = failover.preferred();
            if (!current.getAndSet(member).equals(member)) {
                endWatches();
            }
            return response;
        } catch (ClusterUnavailable e) {
            throw new KeyspaceUnavailable("no answer from the keyspace, last tried " + e.lastError());
        } catch (InterruptedException e) {
            throw interrupted(failover.preferred());
        }
    }

    private static KeyspaceUnavailable interrupted(URI member) {
        Thread.currentThread().interrupt();
        return new KeyspaceUnavailable("interrupted while asking " + member);
    }

    private static String readTarget(Key key) {
        return V2Request.of(new Read(key, true, true, Read.Consistency.LINEARIZABLE))
                .target();
    }

    private static Outcome outcome(HttpResponse answer) {
        return KeyspaceAnswer.read(answer.source(), answer.body());
    }
}
