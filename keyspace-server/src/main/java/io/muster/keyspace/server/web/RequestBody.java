package io.muster.keyspace.server.web;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/// The reader of a request's body as it arrives. It needs no thread, and has a limit of its own and one for
/// all bodies together.
public final class RequestBody implements Runnable {
    /// The reason why a body was not read completely.
    public enum Fault {
        /// It exceeds the limit of one request.
        TOO_LARGE,
        /// There is no room for it next to the bodies of other requests.
        NO_ROOM,
        /// The client disconnected or broke the protocol.
        BROKEN
    }

    /// The receiver of the outcome. Exactly one of its methods is called, once.
    public interface Reader {
        void onBody(byte[] body);

        /// Answers the request; the connection is then closed.
        void onFault(Fault fault);
    }

    private static final int SMALL_BYTES = 8 << 10;
    private static final int TURN_BYTES = 32 << 10;

    private final Request request;
    private final Response response;
    private final int maxBytes;
    private final PortUsage usage;
    private final Reader reader;
    private final AtomicLong taken = new AtomicLong();
    private final boolean counted;
    private final Bytes bytes;

    private RequestBody(Request request, Response response, int maxBytes, PortUsage usage, Reader reader) {
        this.request = request;
        this.response = response;
        this.maxBytes = maxBytes;
        this.usage = usage;
        this.reader = reader;
        // Small bodies are limited by the number of connections.
        this.counted = request.getLength() < 0 || request.getLength() > SMALL_BYTES;
        this.bytes = new Bytes(request.getComponents().getByteBufferPool());
    }

    public static boolean isPresent(Request request) {
        return request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
    }

    /// Starts to read. The body's size counts until the request is answered.
    public static void read(Request request, Response response, int maxBytes, PortUsage usage, Reader reader) {
        RequestBody body = new RequestBody(request, response, maxBytes, usage, reader);
        if (request.getLength() > maxBytes) {
            usage.bodyWasTooLarge();
            body.giveUp(Fault.TOO_LARGE);
            return;
        }
        if (body.counted) {
            Request.addCompletionListener(request, _ -> usage.bodyBytes.leave(body.taken.getAndSet(0)));
        }
        body.run();
    }

    /// Reads the bytes that have arrived; called again when there are more. When a client sends faster than
    /// this reads, other clients of the same thread get a turn after a while.
    @Override
    public void run() {
        int turn = bytes.size();
        while (bytes.size() - turn < TURN_BYTES) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                giveUp(Fault.BROKEN);
                return;
            }
            boolean room = take(chunk.getByteBuffer());
            boolean last = chunk.isLast();
            chunk.release();
            if (!room) {
                giveUp(Fault.NO_ROOM);
                return;
            }
            if (bytes.size() > maxBytes) {
                usage.bodyWasTooLarge();
                giveUp(Fault.TOO_LARGE);
                return;
            }
            if (last) {
                reader.onBody(bytes.take());
                return;
            }
        }
        ClientConnector.runWhereServed(request, this);
    }

    // Unread bytes would be taken for the next request.
    private void giveUp(Fault fault) {
        bytes.close();
        response.getHeaders().put(HttpHeader.CONNECTION, "close");
        reader.onFault(fault);
    }

    private boolean take(ByteBuffer buffer) {
        if (counted) {
            if (!usage.bodyBytes.enter(buffer.remaining())) {
                return false;
            }
            taken.addAndGet(buffer.remaining());
        }
        bytes.add(buffer);
        return true;
    }

    /// The received bytes, in ever larger blocks from the connections' buffer pool. So a large body that is
    /// rejected leaves nothing for the garbage collector, and a slow one takes little memory.
    private static final class Bytes {
        private static final int FIRST_BLOCK_BYTES = 4 << 10;
        private static final int BLOCK_BYTES_MAX = 64 << 10;

        private final ByteBufferPool pool;
        private final List<RetainableByteBuffer> blocks = new ArrayList<>(1);
        private int size;

        Bytes(ByteBufferPool pool) {
            this.pool = pool;
        }

        int size() {
            return size;
        }

        void add(ByteBuffer part) {
            size += part.remaining();
            while (part.hasRemaining()) {
                if (blocks.isEmpty() || blocks.getLast().asMutable().isFull()) {
                    blocks.add(pool.acquire(Math.clamp(size, FIRST_BLOCK_BYTES, BLOCK_BYTES_MAX), true));
                }
                blocks.getLast().asMutable().append(part);
            }
        }

        /// All bytes; can be taken once.
        byte[] take() {
            byte[] all = new byte[size];
            int at = 0;
            for (RetainableByteBuffer block : blocks) {
                at += block.get(all, at, size - at);
            }
            close();
            return all;
        }

        void close() {
            blocks.forEach(RetainableByteBuffer::release);
            blocks.clear();
        }
    }
}
