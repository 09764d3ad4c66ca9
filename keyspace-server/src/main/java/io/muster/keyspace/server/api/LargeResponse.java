package io.muster.keyspace.server.api;

import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// A response that is sent piece by piece, because it may be many times larger than the keys. One character
/// can become six, and the response to a write also contains the previous value.
final class LargeResponse {
    private static final int LEAST_CHARS = 32 << 10;

    private LargeResponse() {}

    static boolean isLarge(Event event) {
        return left(event.prevNode(), left(event.node(), LEAST_CHARS)) < 0;
    }

    /// Sends the body and ends the exchange. A slow client holds a virtual thread, and only data that the
    /// keyspace holds anyway.
    static void send(Event event, Dialect dialect, Response response, Callback callback) {
        Thread.startVirtualThread(() -> {
            try {
                OutputStream out = Content.Sink.asOutputStream(response);
                dialect.writeBody(event, (bytes, offset, count) -> {
                    try {
                        out.write(bytes, offset, count);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
                // Closed only on success, because an incomplete response must not look complete.
                out.close();
            } catch (IOException | RuntimeException e) {
                callback.failed(e);
                return;
            }
            callback.succeeded();
        });
    }

    // The rest of `most` after this node's characters; negative as soon as there are more.
    private static long left(@Nullable Node node, long most) {
        if (node == null || most < 0) {
            return most;
        }
        String value = node.value();
        long left = most - node.key().path().length() - (value == null ? 0 : value.length());
        for (Node child : node.nodes()) {
            if (left < 0) {
                break;
            }
            left = left(child, left);
        }
        return left;
    }
}
