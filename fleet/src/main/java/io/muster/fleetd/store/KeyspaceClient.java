package io.muster.fleetd.store;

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
import io.muster.keyspace.server.process.Reason;
import io.muster.keyspace.wire.V2Request;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The v2 API of an etcd with several members. A request goes to the member that answered last, and to the
/// next ones when it cannot be reached. Every write of this module may be repeated without harm.
public final class KeyspaceClient implements SharedKeyspace, AutoCloseable {
    private static final long WATCH_SECONDS = 20 * 60;
    private static final Duration LISTING_TIMEOUT = Duration.ofMinutes(1);

    private final List<URI> members;
    private final Duration limit;
    private final Optional<String> authorization;
    private final HttpClient http;
    private final AtomicInteger preferred = new AtomicInteger();
    private final Set<Changes> watches = ConcurrentHashMap.newKeySet();

    /// @param limit the time for one request to one member
    /// @param authorization the header of that name
    public KeyspaceClient(List<URI> members, Duration limit, Optional<String> authorization, HttpClient http) {
        this.members = List.copyOf(members);
        this.limit = limit;
        this.authorization = authorization;
        this.http = http;
    }

    @Override
    public Outcome submit(KeyCommand command) {
        return outcome(send(V2Request.of(command)));
    }

    @Override
    public Optional<Node> read(Key key) {
        return readWithIndex(key).node();
    }

    @Override
    public void forEachChild(Key directory, Consumer<Node> visitor) {
        Read read = new Read(directory, true, true, Read.Consistency.LINEARIZABLE);
        HttpResponse<InputStream> response = send(
                V2Request.of(read),
                head -> head.statusCode() == 200
                        ? BodySubscribers.ofInputStream()
                        : BodySubscribers.mapping(BodySubscribers.ofByteArray(), ByteArrayInputStream::new));
        try (InputStream body = response.body();
                var _ = new Watchdog(body, LISTING_TIMEOUT)) {
            if (response.statusCode() == 200) {
                DirectoryReader.read(body, visitor);
            } else {
                // throws unless the directory is merely missing
                KeyspaceAnswer.read(response.uri().toString(), body.readAllBytes());
            }
        } catch (IOException e) {
            throw new KeyspaceUnavailable("cannot read " + response.uri() + ": " + reason(e));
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
        Read read = new Read(key, true, true, Read.Consistency.LINEARIZABLE);
        HttpResponse<byte[]> answer = send(V2Request.of(read));
        long index = answer.headers().firstValueAsLong("X-Etcd-Index").orElse(0);
        return new Reading(
                outcome(answer) instanceof Event event ? Optional.of(event.node()) : Optional.empty(), index);
    }

    /// Opens what tells of all changes at and below a key from now on.
    Changes watch(Key key) {
        String target = "/v2/keys" + V2Request.encodePath(key.path()) + "?recursive=true&stream=true&wait=true";
        URI member = members.get(preferred.get());
        var asked =
                http.sendAsync(request(member, new V2Request("GET", target, "")).build(), BodyHandlers.ofInputStream());
        try {
            Changes changes = new Changes(asked.get(limit.toNanos(), TimeUnit.NANOSECONDS));
            watches.removeIf(Changes::isClosed);
            watches.add(changes);
            // a router may forget a silent connection, and neither end would know
            long seconds = ThreadLocalRandom.current().nextLong(WATCH_SECONDS / 2, WATCH_SECONDS);
            CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(changes::close);
            return changes;
        } catch (ExecutionException e) {
            throw new KeyspaceUnavailable("no watch at " + member + ": " + reason(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KeyspaceUnavailable("interrupted while asking " + member);
        } catch (TimeoutException e) {
            throw new KeyspaceUnavailable("no watch at " + member + " within " + limit.toMillis() + " ms");
        } finally {
            asked.cancel(true);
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
        http.shutdown();
    }

    /// Waits for the next change at or below a key, for some time at most. That time also counts while a
    /// member has answered no more than that it listens.
    Optional<Outcome> await(Key key, long since, Duration limit) throws InterruptedException {
        V2Request wait = V2Request.of(new WatchRequest(key, true, false, since));
        URI member = members.get(preferred.get());
        var asked = http.sendAsync(
                request(member, wait).timeout(limit.plusSeconds(1)).build(), BodyHandlers.ofByteArray());
        try {
            HttpResponse<byte[]> answer = asked.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return answer.body().length > 0 ? Optional.of(outcome(answer)) : Optional.empty();
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new KeyspaceUnavailable("no watch at " + member + ": " + reason(e.getCause()));
        } finally {
            asked.cancel(true);
        }
    }

    private HttpResponse<byte[]> send(V2Request request) {
        return send(request, BodyHandlers.ofByteArray());
    }

    private <T> HttpResponse<T> send(V2Request request, HttpResponse.BodyHandler<T> body) {
        String fault = "";
        int first = preferred.get();
        for (int i = 0; i < members.size(); i++) {
            int member = (first + i) % members.size();
            URI url = members.get(member);
            try {
                HttpResponse<T> answer =
                        http.send(request(url, request).timeout(limit).build(), body);
                if (answer.statusCode() < 500) {
                    if (preferred.getAndSet(member) != member) {
                        endWatches();
                    }
                    return answer;
                }
                fault = url + " answered " + answer.statusCode();
            } catch (IOException e) {
                fault = url + ": " + reason(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new KeyspaceUnavailable("interrupted while asking " + url);
            }
        }
        throw new KeyspaceUnavailable("no answer from the keyspace, last tried " + fault);
    }

    // the runtime's own message for this is empty
    private static String reason(@Nullable Throwable fault) {
        return fault instanceof ConnectException ? "cannot connect" : Reason.of(fault);
    }

    private HttpRequest.Builder request(URI member, V2Request request) {
        String base = member.toString().replaceAll("/+$", "");
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(base + request.target()))
                .method(request.method(), BodyPublishers.ofString(request.form()));
        authorization.ifPresent(value -> builder.header("Authorization", value));
        if (!request.form().isEmpty()) {
            builder.header("Content-Type", "application/x-www-form-urlencoded");
        }
        return builder;
    }

    private static Outcome outcome(HttpResponse<byte[]> answer) {
        return KeyspaceAnswer.read(answer.uri().toString(), answer.body());
    }
}
