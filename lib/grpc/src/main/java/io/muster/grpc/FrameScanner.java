package io.muster.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Finds the boundaries of length-prefixed frames in a stream of bytes, without storing them. Netty does not
/// report whether it holds an incomplete frame, and a message needs its memory before it is read.
final class FrameScanner {
    private static final int MESSAGE_PREFIX_BYTES = 5;
    private static final int PREFACE_BYTES = 24;

    private final ByteBuffer prefix;
    private final ToLongFunction<ByteBuffer> length;
    private final Predicate<ByteBuffer> isContinued;
    private long remaining;
    private boolean continued;
    private long scanned;
    private long completed;
    private long boundary;
    private long longest;

    private FrameScanner(int prefixBytes, ToLongFunction<ByteBuffer> length, Predicate<ByteBuffer> isContinued) {
        this.prefix = ByteBuffer.allocate(prefixBytes);
        this.length = length;
        this.isContinued = isContinued;
    }

    /// Learns of a message when its prefix is complete.
    interface MessageListener {
        void declared(long length, boolean compressed);
    }

    /// For the gRPC messages of one call.
    static FrameScanner ofMessages(MessageListener listener) {
        ToLongFunction<ByteBuffer> length = prefix -> {
            long bytes = Integer.toUnsignedLong(prefix.getInt(1));
            listener.declared(bytes, prefix.get(0) != 0);
            return bytes;
        };
        return new FrameScanner(MESSAGE_PREFIX_BYTES, length, _ -> false);
    }

    /// For the HTTP/2 frames of a client. The preface is part of the first frame, and a header block is one frame.
    static FrameScanner ofConnection() {
        FrameScanner scanner = new FrameScanner(
                Http2CodecUtil.FRAME_HEADER_LENGTH, prefix -> prefix.getInt(0) >>> 8, FrameScanner::hasMoreHeaders);
        scanner.remaining = PREFACE_BYTES;
        scanner.continued = true;
        return scanner;
    }

    /// Scans the next bytes, without consuming them.
    void scan(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            int step = 1;
            if (remaining > 0) {
                step = (int) Math.min(remaining, bytes.writerIndex() - at);
                remaining -= step;
            } else if (!prefix.put(bytes.getByte(at)).hasRemaining()) {
                remaining = length.applyAsLong(prefix);
                longest = Math.max(longest, remaining);
                continued = isContinued.test(prefix);
                prefix.clear();
            }
            at += step;
            scanned += step;
            if (remaining == 0 && prefix.position() == 0 && !continued) {
                completed++;
                boundary = scanned;
            }
        }
    }

    /// The number of bytes so far.
    long scanned() {
        return scanned;
    }

    /// The number of complete frames so far.
    long completed() {
        return completed;
    }

    /// The offset at which the last complete frame ends.
    long boundary() {
        return boundary;
    }

    /// The greatest length that a frame has declared.
    long longest() {
        return longest;
    }

    boolean isWithinFrame() {
        return scanned > boundary;
    }

    private static boolean hasMoreHeaders(ByteBuffer prefix) {
        byte type = prefix.get(3);
        return (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION)
                && (prefix.get(4) & Http2Flags.END_HEADERS) == 0;
    }
}
