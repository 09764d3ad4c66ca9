package io.muster.http.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/// The detection of clients that disconnect while they wait for their response.
///
/// Jetty reads a connection only between requests, so an open watch would outlive its client until the next
/// event. This class registers for the connection's next read. An end of stream means that the client has
/// disconnected; anything else is the beginning of the next request and is returned to Jetty. It must be
/// cancelled before the response is completed, because Jetty then reads again itself.
///
/// The end of the stream comes after all other input, so a watch's connection is read for as long as it lasts.
public final class ClientDisconnect implements Callback {
    private static final int READ_BYTES = 1024;

    private final Request request;
    private final AbstractEndPoint endPoint;
    private final boolean endless;
    private final Runnable onLeft;
    private boolean done;
    private boolean discarding;

    private ClientDisconnect(Request request, AbstractEndPoint endPoint, boolean endless, Runnable onLeft) {
        this.request = request;
        this.endless = endless;
        this.endPoint = endPoint;
        this.onLeft = onLeft;
    }

    /// Starts the detection.
    ///
    /// @param endless whether the response may never end by itself; otherwise any input ends the detection
    /// @param onLeft called at most once, from any thread; it must not block
    public static ClientDisconnect notice(Request request, boolean endless, Runnable onLeft) {
        EndPoint endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        if (!(endPoint instanceof AbstractEndPoint watched)) {
            throw new IllegalStateException("cannot detect disconnects on " + endPoint);
        }
        ClientDisconnect departure = new ClientDisconnect(request, watched, endless, onLeft);
        watched.tryFillInterested(departure);
        return departure;
    }

    /// Stops the detection. May be called repeatedly.
    public void cancel() {
        synchronized (this) {
            if (done) {
                return;
            }
            done = true;
        }
        // Removes the registration by triggering the event that it waits for.
        endPoint.getFillInterest().fillable();
    }

    /// Disconnects are handled on the selector's thread, like other input.
    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }

    @Override
    public void succeeded() {
        synchronized (this) {
            if (done) {
                return;
            }
            ByteBuffer buffer = BufferUtil.allocate(READ_BYTES);
            int filled = fill(buffer);
            if (filled > 0) {
                giveBack(buffer);
            }
            done = filled < 0 || (filled > 0 && !endless);
            if (!done) {
                endPoint.tryFillInterested(this);
            }
            if (filled >= 0) {
                return;
            }
        }
        onLeft.run();
    }

    @Override
    public void failed(Throwable cause) {
        synchronized (this) {
            if (done) {
                return;
            }
            done = true;
        }
        onLeft.run();
    }

    // Input beyond Jetty's buffer is lost, so the connection ends with the response. HTTP requires a client to repeat
    // pipelined requests that got none.
    private void giveBack(ByteBuffer buffer) {
        if (discarding) {
            return;
        }
        if (endPoint.getConnection() instanceof Connection.UpgradeTo connection) {
            connection.onUpgradeTo(buffer);
        }
        if (buffer.hasRemaining()) {
            discarding = true;
            Request.addCompletionListener(request, _ -> endPoint.close());
        }
    }

    private int fill(ByteBuffer buffer) {
        try {
            return endPoint.fill(buffer);
        } catch (IOException e) {
            return -1;
        }
    }
}
