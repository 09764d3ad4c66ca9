package io.muster.http.server;

import io.muster.common.admission.Reservation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// The reader of a request's body as it arrives. It needs no thread, and has a limit of its own and one for
/// all bodies together.
public final class RequestBody implements Runnable {
    static final int SMALL_BYTES = 8 << 10;
    private static final int TURN_BYTES = 32 << 10;

    private final Exchange exchange;
    private final Request request;
    private final int maxBytes;
    private final PortUsage usage;
    private final boolean keep;
    private final @Nullable Reservation taken;
    private final Bytes bytes;
    private long received;

    private RequestBody(Exchange exchange, boolean keep) {
        this.exchange = exchange;
        this.request = exchange.request();
        this.maxBytes = exchange.route().body().maxBytes();
        this.usage = exchange.usage();
        this.keep = keep;
        // Small bodies are limited by the number of connections.
        boolean counted = keep && (request.getLength() < 0 || request.getLength() > SMALL_BYTES);
        this.taken = counted ? exchange.bodyBudget().reserve() : null;
        this.bytes = new Bytes(request.getComponents().getByteBufferPool());
    }

    public static boolean isPresent(Request request) {
        return request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
    }

    /// Starts to read. The body's size counts until the request is answered.
    ///
    /// @param keep false to discard the bytes
    static void read(Exchange exchange, boolean keep) {
        RequestBody body = new RequestBody(exchange, keep);
        if (body.request.getLength() > body.maxBytes) {
            body.usage.bodyWasTooLarge();
            body.giveUp(Rejection.TOO_LARGE);
            return;
        }
        Reservation taken = body.taken;
        if (taken != null) {
            Request.addCompletionListener(body.request, _ -> taken.close());
        }
        body.run();
    }

    /// Reads the bytes that have arrived; called again when there are more. When a client sends faster than
    /// this reads, other clients of the same thread get a turn after a while.
    @Override
    public void run() {
        long turn = received;
        while (received - turn < TURN_BYTES) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                giveUp(Rejection.BROKEN);
                return;
            }
            boolean room = take(chunk.getByteBuffer());
            boolean last = chunk.isLast();
            chunk.release();
            if (!room) {
                giveUp(Rejection.NO_ROOM);
                return;
            }
            if (received > maxBytes) {
                usage.bodyWasTooLarge();
                giveUp(Rejection.TOO_LARGE);
                return;
            }
            if (last) {
                exchange.bodyArrived(bytes.take());
                return;
            }
        }
        ClientConnector.runWhereServed(request, this);
    }

    // Unread bytes would be taken for the next request.
    private void giveUp(Rejection rejection) {
        bytes.close();
        exchange.response().getHeaders().put(HttpHeader.CONNECTION, "close");
        exchange.reject(rejection);
    }

    private boolean take(ByteBuffer buffer) {
        // A chunked body may turn out to be small.
        long counted = received > SMALL_BYTES ? received : 0;
        received += buffer.remaining();
        if (taken != null && received > SMALL_BYTES && !taken.grow(received - counted)) {
            return false;
        }
        if (keep) {
            bytes.add(buffer);
        }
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
