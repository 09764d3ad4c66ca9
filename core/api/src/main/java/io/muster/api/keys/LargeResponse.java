package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.common.admission.Reservation;
import io.muster.common.bytes.ByteSink;
import io.muster.http.server.PortUsage;
import io.muster.keyspace.Action;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// A response that is sent piece by piece, because it may be many times larger than the keys. One character
/// can become six, and the response to a write also contains the previous value.
public final class LargeResponse {
    private static final int LEAST_CHARS = 32 << 10;

    /// A response or backlog up to this size does not count against the budget for responses.
    static final int UNCOUNTED_BYTES = 8 << 10;

    /// The memory of a response while it is sent: the encoder's piece, its copy in transit, and a thread.
    static final int SENDING_BYTES = 160 << 10;

    private LargeResponse() {}

    static boolean isLarge(Event event) {
        return chars(event, LEAST_CHARS) > LEAST_CHARS;
    }

    /// The number of characters in an event's keys and values. Counting stops above `most`.
    static long chars(Event event, long most) {
        return most - left(event.prevNode(), left(event.node(), most));
    }

    /// Sends the body and ends the exchange. It waits for its turn in the budget for responses.
    static void send(
            Event event, Dialect dialect, PortUsage usage, HeldValues values, Response response, Callback callback) {
        usage.transfers.add(response.getRequest());
        Thread.startVirtualThread(() -> {
            Reservation memory = PortUsage.sharesOf(response.getRequest())
                    .of(usage.responseBytes)
                    .reserve();
            EndPoint client = response.getRequest()
                    .getConnectionMetaData()
                    .getConnection()
                    .getEndPoint();
            Runnable disconnect = () -> {
                client.close();
                memory.close();
            };
            try (memory) {
                values.hold(event, disconnect);
                // A write has been committed, so its response is sent in any case.
                if (!memory.growWithin(SENDING_BYTES, usage.patience()) && event.action() == Action.GET) {
                    usage.responseBytes.refuse(response, callback);
                    return;
                }
                OutputStream out = Content.Sink.asOutputStream(response);
                dialect.writeBody(new ListingMemory(memory, usage.patience()).counted(event), sink(out));
                // Closed only on success, because an incomplete response must not look complete.
                out.close();
            } catch (IOException | InterruptedException | RuntimeException e) {
                callback.failed(e);
                return;
            } finally {
                values.release(event, disconnect);
            }
            callback.succeeded();
        });
    }

    /// A sink that blocks until the stream has taken each piece.
    public static ByteSink sink(OutputStream out) {
        return (bytes, offset, count) -> {
            try {
                out.write(bytes, offset, count);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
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
