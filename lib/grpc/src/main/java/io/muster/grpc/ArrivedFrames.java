package io.muster.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The DATA frames of one call, until the messages in them are read. Not thread-safe.
final class ArrivedFrames {
    /// The objects around a frame. A client chooses how small its frames are.
    static final int OVERHEAD_BYTES = 128;

    private static final int UNKNOWN = -1;

    private final Queue<ByteBuf> frames = new ArrayDeque<>(1);
    private long unreadBytes;
    private long heapBytes;
    // The prefix of the next message, once it has been read.
    private int format;
    private int length = UNKNOWN;

    /// @param format 0 for plain, and 1 for compressed
    record Message(int format, ByteString bytes) {}

    /// Adds a copy of a frame. A slice of one byte would keep the whole read buffer in memory.
    void add(ByteBuf data, boolean outsideHeap) {
        if (data.isReadable()) {
            ByteBuf frame = outsideHeap
                    ? FrameAllocator.copyOfArriving(data)
                    : Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data));
            frames.add(frame);
            unreadBytes += frame.readableBytes();
            heapBytes += heapBytes(frame);
        }
    }

    /// The next message; null until it is complete. The caller must have checked the length that it declares.
    @Nullable
    Message poll() {
        if (length == UNKNOWN && unreadBytes >= SliceSender.PREFIX_BYTES) {
            format = octet();
            length = octet() << 24 | octet() << 16 | octet() << 8 | octet();
        }
        if (length == UNKNOWN || unreadBytes < length) {
            return null;
        }
        Message message = new Message(format, length == 0 ? ByteString.EMPTY : read(length));
        length = UNKNOWN;
        return message;
    }

    /// Whether no part of a message is left.
    boolean isEmpty() {
        return unreadBytes == 0 && length == UNKNOWN;
    }

    long unreadBytes() {
        return unreadBytes;
    }

    long heapBytes() {
        return heapBytes;
    }

    void clear() {
        while (!frames.isEmpty()) {
            skip(frames.element().readableBytes());
        }
        length = UNKNOWN;
    }

    private int octet() {
        ByteBuf first = frames.element();
        int octet = first.getUnsignedByte(first.readerIndex());
        skip(1);
        return octet;
    }

    private ByteString read(int count) {
        ByteBuf first = frames.element();
        if (first.hasArray() && first.readableBytes() >= count) {
            ByteString shared =
                    UnsafeByteOperations.unsafeWrap(first.array(), first.arrayOffset() + first.readerIndex(), count);
            skip(count);
            return shared;
        }
        byte[] joined = new byte[count];
        for (int at = 0; at < count; ) {
            ByteBuf frame = frames.element();
            int step = Math.min(count - at, frame.readableBytes());
            frame.getBytes(frame.readerIndex(), joined, at, step);
            skip(step);
            at += step;
        }
        return UnsafeByteOperations.unsafeWrap(joined);
    }

    private void skip(int count) {
        unreadBytes -= count;
        if (!frames.element().skipBytes(count).isReadable()) {
            ByteBuf read = frames.remove();
            heapBytes -= heapBytes(read);
            read.release();
        }
    }

    private static long heapBytes(ByteBuf frame) {
        return OVERHEAD_BYTES + (frame.isDirect() ? 0L : frame.capacity());
    }
}
