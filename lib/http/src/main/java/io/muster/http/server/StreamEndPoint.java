package io.muster.http.server;

import io.muster.common.admission.Allowance;
import io.muster.common.net.RequestStream;
import io.muster.common.net.RequestStream.Field;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.jspecify.annotations.Nullable;

/// An HTTP/2 stream as the socket of an HTTP/1.1 connection with one request. So routes, limits and timeouts are the
/// same for both protocols, and whatever closes a connection resets only this stream. Thread-safe.
final class StreamEndPoint extends AbstractEndPoint
        implements RequestStream.Receiver, EndPoint.Wrapper, SlowClientCheck.Counting {
    private static final int PART_BYTES = 16 << 10;

    // What may wait for the client without delaying the route, as in a socket's buffer.
    private static final int UNSENT_BYTES_MAX = 256 << 10;

    // The objects around a part. A client chooses how small its parts are.
    private static final int OVERHEAD_BYTES = 128;

    private final Http2Requests carrier;
    private final RequestStream stream;
    private final RequestEncoder request = new RequestEncoder();
    private final Allowance inputMemory;
    private final Allowance outputMemory;
    private volatile long sent;

    // Guarded by this.
    private final ResponseDecoder response;
    private final Queue<Input> input = new ArrayDeque<>(2);
    private long inputBytes;
    private long unsentBytes;
    private long coveredBytes;
    private Runnable onStop = () -> {};
    private boolean rejected;
    private boolean closed;

    /// @param window the bytes that it takes of the stream's window
    private record Input(ByteBuffer bytes, int window) {}

    StreamEndPoint(Http2Requests carrier, RequestStream stream, boolean headOnly) {
        super(carrier.connector.getScheduler());
        this.carrier = carrier;
        this.stream = stream;
        this.response = new ResponseDecoder(stream, this::sendBody, headOnly);
        this.inputMemory = new Allowance(carrier.shares.of(carrier.usage.waitingBytes));
        this.outputMemory = new Allowance(carrier.shares.of(carrier.usage.responseBytes));
        outputMemory.leaveSpare();
    }

    Http2Requests carrier() {
        return carrier;
    }

    /// Runs a task when the stream closes, which Jetty notices only while it reads or writes.
    synchronized void onStop(Runnable task) {
        onStop = task;
        if (closed) {
            carrier.run(task);
        }
    }

    synchronized void begin(RequestStream.Head head) {
        if (closed) {
            return;
        }
        try {
            queue(new Input(request.head(head), 0));
        } catch (IllegalArgumentException e) {
            reject(400, "400 Bad Request: " + e.getMessage());
        }
    }

    @Override
    public synchronized void receive(byte[] part, boolean last) {
        if (rejected || closed || response.isComplete()) {
            stream.consumed(part.length);
            return;
        }
        try {
            queue(new Input(request.body(part, last), part.length));
        } catch (IllegalArgumentException e) {
            reject(400, "400 Bad Request: " + e.getMessage());
        }
    }

    @Override
    public synchronized void closed() {
        // The client's next request may arrive before Jetty has closed this end point.
        if (response.isComplete()) {
            carrier.release(this);
        }
        stop();
    }

    @Override
    public int fill(ByteBuffer buffer) {
        int filled = take(buffer);
        if (filled < 0) {
            shutdownInput();
        } else if (filled > 0) {
            notIdle();
        }
        return filled;
    }

    @Override
    public synchronized boolean flush(ByteBuffer... buffers) throws IOException {
        if (rejected || (closed && !(response.isComplete() && BufferUtil.remaining(buffers) == 0))) {
            throw new EofException("the stream is closed");
        }
        for (ByteBuffer buffer : buffers) {
            while (buffer.hasRemaining()) {
                int length = Math.min(buffer.remaining(), PART_BYTES);
                if (unsentBytes > 0 && !hasRoom(length)) {
                    return false;
                }
                response.decode(buffer.slice(buffer.position(), length));
                buffer.position(buffer.position() + length);
                notIdle();
            }
        }
        // While a write is pending, the route holds the memory for it and the client timeout applies.
        return closed || unsentBytes == 0 || (!response.isComplete() && hasRoom(0));
    }

    @Override
    protected synchronized void onIncompleteFlush() {
        // Otherwise the next part that is sent continues the write.
        if (closed || unsentBytes == 0) {
            continueWrite();
        }
    }

    @Override
    protected synchronized void needsFillInterest() {
        if (closed || !input.isEmpty()) {
            continueRead();
        }
    }

    @Override
    protected synchronized void doShutdownOutput() {
        if (!closed && !rejected) {
            response.endOfInput();
        }
    }

    @Override
    protected synchronized void doClose() {
        if (!closed) {
            stream.reset();
        }
        stop();
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        super.onClose(cause);
        carrier.release(this);
        carrier.run(() -> carrier.connector.streamClosed(this, cause));
    }

    @Override
    public long sent() {
        return sent;
    }

    @Override
    public EndPoint unwrap() {
        return carrier.endPoint;
    }

    @Override
    public Object getTransport() {
        return stream;
    }

    @Override
    public @Nullable SocketAddress getLocalSocketAddress() {
        return carrier.endPoint.getLocalSocketAddress();
    }

    @Override
    public @Nullable SocketAddress getRemoteSocketAddress() {
        return carrier.endPoint.getRemoteSocketAddress();
    }

    @Override
    public @Nullable SslSessionData getSslSessionData() {
        return carrier.endPoint.getSslSessionData();
    }

    // Input waits here only until the route reads it. Small amounts are limited by the number of connections.
    private void queue(Input next) {
        inputBytes += next.bytes().limit() + OVERHEAD_BYTES;
        if (!inputMemory.cover(inputBytes - RequestBody.SMALL_BYTES)) {
            reject(503, inputMemory.refusal());
            return;
        }
        input.add(next);
        if (input.size() == 1) {
            continueRead();
        }
    }

    private synchronized int take(ByteBuffer buffer) {
        if (closed || rejected) {
            return closed ? -1 : 0;
        }
        long counted = Math.max(0, inputBytes - RequestBody.SMALL_BYTES);
        int filled = 0;
        int window = 0;
        for (Input next = input.peek(); next != null; next = input.peek()) {
            filled += BufferUtil.append(buffer, next.bytes());
            if (next.bytes().hasRemaining()) {
                break;
            }
            input.remove();
            inputBytes -= next.bytes().limit() + OVERHEAD_BYTES;
            window += next.window();
        }
        inputMemory.shrink(counted - Math.max(0, inputBytes - RequestBody.SMALL_BYTES));
        if (window > 0) {
            stream.consumed(window);
        }
        return filled;
    }

    // The stream closes after this, so the route sees a client that has left.
    private void reject(int status, String message) {
        rejected = true;
        input.clear();
        inputBytes = 0;
        inputMemory.close();
        if (response.hasBegun()) {
            stream.reset();
            return;
        }
        Field type = new Field("content-type", "text/plain; charset=utf-8");
        stream.sendHead(status, status == 503 ? List.of(type, new Field("retry-after", "1")) : List.of(type));
        stream.sendBody((message + "\n").getBytes(StandardCharsets.UTF_8), true, () -> {});
    }

    private boolean hasRoom(int bytes) {
        long needed = unsentBytes + bytes;
        if (needed > UNSENT_BYTES_MAX || !outputMemory.cover(needed)) {
            return false;
        }
        coveredBytes = Math.max(coveredBytes, needed);
        return true;
    }

    private void sendBody(byte[] part, boolean last) {
        int length = part.length;
        unsentBytes += length + OVERHEAD_BYTES;
        stream.sendBody(part, last, () -> bodySent(length));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate")
    private synchronized void bodySent(int bytes) {
        sent += bytes;
        unsentBytes -= bytes + OVERHEAD_BYTES;
        if (!closed && coveredBytes > unsentBytes) {
            outputMemory.shrink(coveredBytes - unsentBytes);
            coveredBytes = unsentBytes;
        }
        notIdle();
        if (getWriteFlusher().isPending()) {
            continueWrite();
        }
    }

    private void stop() {
        closed = true;
        input.clear();
        inputMemory.close();
        outputMemory.close();
        carrier.run(onStop);
        continueWrite();
        continueRead();
    }

    private void continueRead() {
        carrier.run(() -> {
            if (isFillInterested()) {
                invoke(getFillInterest().getCallbackInvocationType(), getFillInterest()::fillable);
            }
        });
    }

    private void continueWrite() {
        carrier.run(() -> {
            if (getWriteFlusher().isPending()) {
                invoke(getWriteFlusher().getCallbackInvocationType(), getWriteFlusher()::completeWrite);
            }
        });
    }

    private void invoke(InvocationType type, Runnable task) {
        if (type == InvocationType.NON_BLOCKING) {
            task.run();
        } else {
            carrier.connector.getServer().getThreadPool().execute(task);
        }
    }
}
