package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/// The v2 keys of an embedded member, which starts at the first use.
public final class MemberKeys {
    /// The index of a new member, which has published itself.
    private static final long FIRST_INDEX = 1;

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private @Nullable MusterCluster cluster;
    private boolean closed;

    // The first start in a JVM takes longer than a client waits for a response.
    static {
        MemberKeys first = new MemberKeys();
        first.set("/warm", "up");
        first.close();
    }

    public void set(String key, String value) {
        assertEquals(2, submit(new Command.Set(Key.of(key), false, value, null, false)) / 100, key);
    }

    /// Returns the HTTP status.
    public int submit(KeyCommand command) {
        return submit(V2Request.of(command));
    }

    public int submit(V2Request request) {
        return send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /// All keys that are not hidden.
    public Node root() {
        byte[] body = read(true).body();
        return assertInstanceOf(Reply.Happened.class, EventJson.read(body))
                .event()
                .node();
    }

    /// The number of writes so far.
    public long writes() {
        return read(false).headers().firstValueAsLong("X-Etcd-Index").orElseThrow() - FIRST_INDEX;
    }

    <T> HttpResponse<T> send(V2Request request, HttpResponse.BodyHandler<T> handler) {
        try {
            return HTTP.send(
                    HttpRequest.newBuilder(URI.create(url() + request.target()))
                            .header("Content-Type", "application/x-www-form-urlencoded")
                            .method(request.method(), HttpRequest.BodyPublishers.ofString(request.form()))
                            .build(),
                    handler);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// The member's own URL.
    public synchronized URI url() {
        if (closed) {
            throw new IllegalStateException("the test has ended");
        }
        if (cluster == null) {
            cluster = MusterCluster.builder().start();
        }
        return cluster.clientUrls().getFirst();
    }

    synchronized void close() {
        closed = true;
        if (cluster != null) {
            cluster.close();
        }
    }

    private HttpResponse<byte[]> read(boolean recursive) {
        return send(
                V2Request.of(new Read(Key.ROOT, recursive, true, Read.Consistency.LOCAL)),
                HttpResponse.BodyHandlers.ofByteArray());
    }
}
