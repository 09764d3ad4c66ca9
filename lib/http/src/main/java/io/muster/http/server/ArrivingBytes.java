package io.muster.http.server;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.RetainableByteBuffer;

/// The received bytes of a body or message, outside the heap, in ever larger blocks from the connections' buffer pool.
/// So a large one that is rejected leaves nothing for the garbage collector, and a slow one takes little memory.
final class ArrivingBytes implements AutoCloseable {
    private static final int FIRST_BLOCK_BYTES = 4 << 10;
    private static final int BLOCK_BYTES_MAX = 64 << 10;

    private final ByteBufferPool pool;
    private final List<RetainableByteBuffer> blocks = new ArrayList<>(1);
    private int size;

    ArrivingBytes(ByteBufferPool pool) {
        this.pool = pool;
    }

    /// Appends a copy of a part.
    ///
    /// @param wholeBytes the most that all parts will have, which the last block should not exceed
    void add(ByteBuffer part, long wholeBytes) {
        size += part.remaining();
        while (part.hasRemaining()) {
            if (blocks.isEmpty() || blocks.getLast().asMutable().isFull()) {
                long wanted = Math.min(size, wholeBytes - size + part.remaining());
                blocks.add(pool.acquire(Math.clamp(wanted, FIRST_BLOCK_BYTES, BLOCK_BYTES_MAX), true));
            }
            blocks.getLast().asMutable().append(part);
        }
    }

    int size() {
        return size;
    }

    /// All bytes, on the heap; can be taken once.
    byte[] take() {
        byte[] all = new byte[size];
        int at = 0;
        for (RetainableByteBuffer block : blocks) {
            at += block.get(all, at, size - at);
        }
        close();
        return all;
    }

    @Override
    public void close() {
        blocks.forEach(RetainableByteBuffer::release);
        blocks.clear();
    }
}
