package io.muster.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the responses of one connection. Unless a method says otherwise, it is for the connection's thread, and
/// its caller flushes.
final class StreamWriter {
    private static final Logger LOG = LoggerFactory.getLogger(StreamWriter.class);

    // What the slices of all streams may have waiting for the socket or for a window.
    private static final int SLICE_BYTES = 256 << 10;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final Runnable runTurns = this::runTurns;

    // For the connection's thread.
    private long pendingBytes;
    private long headerBlocks;
    private List<Runnable> spareTurns = new ArrayList<>();
    // Guarded by this.
    private List<Runnable> turns = new ArrayList<>();

    /// @param context of the HTTP/2 handler
    StreamWriter(ChannelHandlerContext context) {
        this.http2 = (Http2ConnectionHandler) context.handler();
        this.context = context;
    }

    /// Runs a task on the connection's thread. All tasks that wait together share one flush. For any thread.
    void schedule(Runnable turn) {
        synchronized (this) {
            turns.add(turn);
            if (turns.size() > 1) {
                return;
            }
        }
        try {
            context.executor().execute(runTurns);
        } catch (RejectedExecutionException e) {
            // The server has stopped.
        }
    }

    /// Runs a task on the connection's thread: at once, if this is that thread. For any thread.
    void run(Runnable task) {
        if (context.executor().inEventLoop()) {
            task.run();
        } else {
            schedule(task);
        }
    }

    void flushSoon() {
        schedule(() -> {});
    }

    /// Writes the headers or trailers of an open stream.
    ChannelFuture writeHeaders(Http2Stream stream, Http2Headers headers, boolean last) {
        headerBlocks++;
        return http2.encoder().writeHeaders(context, stream.id(), headers, 0, last, context.newPromise());
    }

    ChannelFuture writeData(Http2Stream stream, ByteBuf data, boolean last) {
        return http2.encoder().writeData(context, stream.id(), data, 0, last, context.newPromise());
    }

    /// Resets a stream, unless it is closed.
    void reset(Http2Stream stream, Http2Error error) {
        if (stream.state() != Http2Stream.State.CLOSED) {
            var _ = http2.resetStream(context, stream.id(), error.code(), context.newPromise());
        }
    }

    /// Encodes a message straight into its frame.
    void write(Http2Stream stream, MessageLite message) {
        int size = message.getSerializedSize();
        ByteBuf data = buffer(SliceSender.PREFIX_BYTES + size).writeByte(0).writeInt(size);
        try {
            CodedOutputStream out = data.hasArray()
                    ? CodedOutputStream.newInstance(data.array(), data.arrayOffset() + data.writerIndex(), size)
                    : CodedOutputStream.newInstance(data.internalNioBuffer(data.writerIndex(), size));
            message.writeTo(out);
            out.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new AssertionError("a message is larger than its computed size", e);
        }
        write(stream, data.writerIndex(SliceSender.PREFIX_BYTES + size), () -> {});
    }

    /// Writes messages in one frame, and the gRPC prefix of each.
    ///
    /// @param done runs when the socket has accepted them, or the stream has ended
    void write(Http2Stream stream, List<ByteString> messages, Runnable done) {
        int bytes = 0;
        for (ByteString message : messages) {
            bytes += SliceSender.PREFIX_BYTES + message.size();
        }
        ByteBuf data = buffer(bytes);
        ByteBuffer free = data.internalNioBuffer(0, bytes);
        for (ByteString message : messages) {
            message.copyTo(free.put((byte) 0).putInt(message.size()));
        }
        write(stream, data.writerIndex(bytes), done);
    }

    /// Like the other `write`, for any bytes of a message.
    void write(Http2Stream stream, ByteBuf data, Runnable done) {
        int bytes = data.readableBytes();
        pendingBytes += bytes;
        var _ = writeData(stream, data, false).addListener(_ -> {
            pendingBytes -= bytes;
            done.run();
        });
    }

    ByteBuf buffer(int bytes) {
        return context.alloc().buffer(bytes);
    }

    /// Whether a stream can take more data.
    static boolean isOpen(Http2Stream stream) {
        return stream.state().localSideOpen() && !stream.isResetSent();
    }

    /// How many bytes of an open stream would soon leave this process.
    long room(Http2Stream stream) {
        Http2Connection connection = http2.connection();
        Http2RemoteFlowController windows = connection.remote().flowController();
        int window = Math.min(windows.windowSize(stream), windows.windowSize(connection.connectionStream()));
        // Streams that stall must not slow down the others of their connection.
        long share = context.channel().isWritable() ? Math.max(SLICE_BYTES - pendingBytes, SLICE_BYTES / 4) : 0;
        return Math.min(window, share);
    }

    /// The bytes that were written here, and that their calls count until the socket has accepted them.
    long pendingBytes() {
        return pendingBytes;
    }

    /// The number of headers and trailers so far.
    long headerBlocks() {
        return headerBlocks;
    }

    private void runTurns() {
        List<Runnable> due;
        synchronized (this) {
            due = turns;
            turns = spareTurns;
        }
        for (int i = 0; i < due.size(); i++) {
            try {
                due.get(i).run();
            } catch (RuntimeException e) {
                LOG.error("a gRPC call has failed", e);
            }
        }
        due.clear();
        spareTurns = due;
        context.channel().flush();
    }
}
