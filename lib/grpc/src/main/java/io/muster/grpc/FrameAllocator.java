package io.muster.grpc;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/// Buffers for HTTP/2 frames. A response needs half a dozen small ones, which cost less on the heap than in a pool.
/// Large ones are pooled outside the heap, where they may wait for a slow client.
final class FrameAllocator extends AbstractByteBufAllocator {
    static final FrameAllocator INSTANCE = new FrameAllocator();

    private static final int SMALL_BYTES = 1 << 10;
    private static final int HEADER_BLOCK_BYTES = 64;

    // Chunks of 1 MiB and no caches for threads, so that the memory of a flood returns. With the default pool, a few
    // cached buffers keep all its chunks.
    private static final class Arrivals {
        static final PooledByteBufAllocator POOL = new PooledByteBufAllocator(true, 0, 1, 8 << 10, 7, 0, 0, false);

        private Arrivals() {}
    }

    // The default pool has two arenas per CPU, and each takes 4 MiB once an event loop has used it.
    private static final class Frames {
        private static final int MAX_ARENAS = 4;

        static final PooledByteBufAllocator POOL = new PooledByteBufAllocator(
                true,
                0,
                Math.min(MAX_ARENAS, PooledByteBufAllocator.defaultNumDirectArena()),
                PooledByteBufAllocator.defaultPageSize(),
                PooledByteBufAllocator.defaultMaxOrder(),
                PooledByteBufAllocator.defaultSmallCacheSize(),
                PooledByteBufAllocator.defaultNormalCacheSize(),
                false);

        private Frames() {}
    }

    private FrameAllocator() {
        super(true);
    }

    /// A copy, outside the heap, of a frame of an arriving message.
    static ByteBuf copyOfArriving(ByteBuf frame) {
        int bytes = frame.readableBytes();
        return Arrivals.POOL.directBuffer(bytes).writeBytes(frame, frame.readerIndex(), bytes);
    }

    @Override
    public ByteBuf buffer() {
        return buffer(HEADER_BLOCK_BYTES);
    }

    @Override
    public ByteBuf buffer(int initialCapacity) {
        return buffer(initialCapacity, Integer.MAX_VALUE);
    }

    @Override
    public ByteBuf buffer(int initialCapacity, int maxCapacity) {
        return initialCapacity <= SMALL_BYTES
                ? newHeapBuffer(initialCapacity, maxCapacity)
                : newDirectBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return Frames.POOL.directBuffer(initialCapacity, maxCapacity);
    }
}
