package io.muster.http.server;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.IteratingCallback;
import org.jspecify.annotations.Nullable;

/// A response whose head is sent at once and whose lines follow one by one, without a thread: Jetty calls
/// back when it can send the next one. Every method may be called from any thread.
///
/// All lines but the last bypass Jetty's own chunking, which ends a chunk only when the next one begins. A
/// client that reads chunk by chunk would otherwise get each event one event late. Jetty has then seen no
/// content and ends the response correctly.
public abstract class LineWriter extends IteratingCallback {
    private static final byte[] CRLF = {'\r', '\n'};

    private static final String COUNTER = LineWriter.class.getName();

    private final Response response;
    private final EndPoint endPoint;
    private final @Nullable AtomicLong directBytes;
    private final boolean chunked;

    // Used only by the thread that iterates, which is one at a time.
    private boolean headSent;
    private boolean lastSent;
    private volatile boolean writing;

    // Guarded by `unsent`.
    private final Deque<byte[]> unsent = new ArrayDeque<>();
    private int unsentBytes;
    private boolean finished;

    protected LineWriter(Request request, Response response) {
        this.response = response;
        this.endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        this.chunked = request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1;
        this.directBytes = (AtomicLong) request.getAttribute(COUNTER);
    }

    /// Has the writer of a request count the bytes that bypass the response, and so its own count.
    public static void countDirectWrites(Request request, AtomicLong counter) {
        request.setAttribute(COUNTER, counter);
    }

    /// Called once, when everything has been sent or sending has failed.
    ///
    /// @param cause null when everything has been sent
    protected abstract void onEnd(@Nullable Throwable cause);

    /// Called when all added lines have been sent. More may be added at the same time.
    protected void onIdle() {}

    /// Decides how the content is framed. This completes the head, before the first [#iterate()] sends it.
    public void frame() {
        if (chunked) {
            response.getHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
        }
    }

    /// Queues a line, which the next [#iterate()] sends.
    ///
    /// @return the number of waiting bytes; a single line counts as none
    public int add(byte[] line) {
        synchronized (unsent) {
            if (finished) {
                return 0;
            }
            unsent.add(line);
            unsentBytes += line.length;
            return unsent.size() == 1 ? 0 : unsentBytes;
        }
    }

    /// Ends the response after the waiting lines.
    public void finish() {
        synchronized (unsent) {
            finished = true;
        }
    }

    /// Drops the waiting lines and the connection.
    public void hangUp(Throwable cause) {
        synchronized (unsent) {
            finished = true;
            unsent.clear();
        }
        endPoint.close();
        abort(cause);
    }

    /// Whether sent bytes still wait for the client to read them.
    public boolean isWriting() {
        return writing;
    }

    @Override
    protected final Action process() {
        if (lastSent) {
            return Action.SUCCEEDED;
        }
        byte[] line = null;
        boolean idle = false;
        if (headSent) {
            synchronized (unsent) {
                line = unsent.poll();
                idle = line == null && !finished;
                unsentBytes -= line == null ? 0 : line.length;
                lastSent = finished && unsent.isEmpty();
            }
        }
        if (idle) {
            onIdle();
            return Action.IDLE;
        }
        writing = true;
        if (lastSent || line == null) {
            headSent = true;
            response.write(lastSent, line == null ? BufferUtil.EMPTY_BUFFER : ByteBuffer.wrap(line), this);
        } else {
            if (directBytes != null) {
                directBytes.addAndGet(line.length);
            }
            endPoint.write(this, framed(line));
        }
        return Action.SCHEDULED;
    }

    @Override
    protected final void onSuccess() {
        writing = false;
    }

    @Override
    protected final void onCompleteSuccess() {
        onEnd(null);
    }

    @Override
    protected final void onCompleteFailure(Throwable cause) {
        onEnd(cause);
    }

    private ByteBuffer[] framed(byte[] line) {
        if (!chunked) {
            return new ByteBuffer[] {ByteBuffer.wrap(line)};
        }
        byte[] size = (Integer.toHexString(line.length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        return new ByteBuffer[] {ByteBuffer.wrap(size), ByteBuffer.wrap(line), ByteBuffer.wrap(CRLF)};
    }
}
