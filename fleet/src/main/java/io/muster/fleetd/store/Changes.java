package io.muster.fleetd.store;

import io.muster.client.socket.HttpResponse;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.keyspace.Event;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// What changes at and below a key since this was opened: one answer of a member that does not end. With a
/// request for each change, a hundred machines would keep a member busy whenever a unit is made.
final class Changes implements AutoCloseable {
    private final URI uri;
    private final InputStream body;
    private final BufferedReader lines;
    private volatile boolean closed;

    Changes(URI uri, HttpResponse answer) {
        this.uri = uri;
        this.body = answer.stream();
        this.lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
    }

    boolean isClosed() {
        return closed;
    }

    /// Waits for the next change; empty when this was closed.
    ///
    /// @throws KeyspaceUnavailable when the member ended it, or cannot tell of changes
    Optional<Event> next() {
        String fault = "it has ended";
        try {
            String line = lines.readLine();
            if (line != null) {
                switch (EventJson.read(line.getBytes(StandardCharsets.UTF_8))) {
                    case Reply.Happened(Event event) -> {
                        return Optional.of(event);
                    }
                    case Reply.Refused refused -> fault = refused.message();
                }
            }
        } catch (IOException | MalformedBytesException e) {
            fault = String.valueOf(e.getMessage());
        }
        if (closed) {
            return Optional.empty();
        }
        close();
        throw new KeyspaceUnavailable("no more changes from " + uri.getAuthority() + ": " + fault);
    }

    /// Ends the wait for a change.
    @Override
    public void close() {
        closed = true;
        try {
            // not the reader, whose lock the waiting thread has
            body.close();
        } catch (IOException e) {
            // it was no good any more
        }
    }
}
