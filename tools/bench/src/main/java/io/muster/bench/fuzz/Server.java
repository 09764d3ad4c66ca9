package io.muster.bench.fuzz;

import io.muster.testing.WireClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One of the two servers, with a single HTTP connection and one request at a time. Belongs to one thread.
final class Server implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final URI base;
    private @Nullable WireClient idle;

    /// @param base for instance `http://127.0.0.1:2379`
    Server(String base) {
        this.base = URI.create(base);
    }

    URI base() {
        return base;
    }

    /// A sent request.
    interface Pending {
        /// Waits for the answer; [Answer#none] when there is none.
        Answer answer();
    }

    /// Sends a request without placeholders.
    ///
    /// @throws IOException when no server listens
    Pending begin(Step.Request request) throws IOException {
        WireClient connection = idle == null ? connect() : idle;
        idle = null;
        try {
            Optional<WireClient.Head> early = write(connection, request);
            return () -> finish(connection, request.method(), early);
        } catch (IOException e) {
            connection.close();
            return () -> Answer.none(e);
        }
    }

    private WireClient connect() throws IOException {
        return new WireClient(base, TIMEOUT, _ -> {});
    }

    /// Returns the head of the response if the server sent it in place of `100 Continue`.
    private Optional<WireClient.Head> write(WireClient connection, Step.Request request) throws IOException {
        RequestForm manner = request.manner();
        String head = manner.head(request, base.getAuthority());
        if (request.form().isEmpty()) {
            connection.send(head);
        } else if (manner == RequestForm.EXPECT_CONTINUE) {
            connection.send(head);
            WireClient.Head first = connection.anyHead();
            if (first.status() != 100) {
                return Optional.of(first);
            }
            connection.send(manner.framedBody(request.form()));
        } else {
            connection.send(head + manner.framedBody(request.form()));
        }
        return Optional.empty();
    }

    private Answer finish(WireClient connection, String method, Optional<WireClient.Head> early) {
        try {
            WireClient.Head head = early.isPresent() ? early.get() : connection.head();
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            connection.copyBody(method, head, body);
            // One character for each byte, so that no difference is lost.
            Answer answer = Answer.of(head, body.toString(StandardCharsets.ISO_8859_1));
            // After an early response, the announced request body is still missing.
            if (early.isEmpty() && head.keepsAlive(method)) {
                idle = connection;
            } else {
                connection.close();
            }
            return answer;
        } catch (IOException e) {
            return Answer.none(e);
        }
    }

    Answer send(Step.Request request) throws IOException {
        return begin(request).answer();
    }

    /// Opens a watch, and returns after the response headers.
    OpenWatch open(Step.Request request) throws IOException {
        WireClient connection = connect();
        Optional<WireClient.Head> early = write(connection, request);
        WireClient.Head head = early.isPresent() ? early.get() : connection.head();
        connection.removeTimeout();
        return OpenWatch.of(request.method(), head, connection);
    }

    /// The root without its children.
    ///
    /// @throws IOException when the server does not return it
    Answer root() throws IOException {
        Answer answer = send(new Step.Request("GET", "/v2/keys/", "", ""));
        if (answer.status() != 200) {
            throw new IOException(base + " is no server of the v2 keyspace; it answered " + answer);
        }
        return answer;
    }

    @Override
    public void close() throws IOException {
        if (idle != null) {
            idle.close();
            idle = null;
        }
    }
}
