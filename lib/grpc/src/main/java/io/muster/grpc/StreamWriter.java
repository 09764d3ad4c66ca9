package io.muster.grpc;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/// Writes the messages of one connection's streaming calls, many at once. gRPC's library would take a buffer, a
/// command and a promise for each message, which costs several times as much as everything else about a watch event.
final class StreamWriter {
    // What the slices of all streams may have waiting for the socket or for a window.
    private static final int SLICE_BYTES = 256 << 10;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;

    // For the connection's thread.
    private long pendingBytes;
    // Guarded by this.
    private List<Runnable> turns = new ArrayList<>();

    StreamWriter(Http2ConnectionHandler http2, ChannelHandlerContext context) {
        this.http2 = http2;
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
            context.executor().execute(this::runTurns);
        } catch (RejectedExecutionException e) {
            // The server has stopped.
        }
    }

    /// Whether a stream is open and its response headers are not written yet. For a task of [#schedule].
    boolean awaitsHeaders(int id) {
        Http2Stream stream = http2.connection().stream(id);
        return stream != null && !stream.isHeadersSent() && !stream.isResetSent();
    }

    /// Writes messages, and the gRPC prefix of each. For a task of [#schedule].
    ///
    /// @param done runs when the socket has accepted them, or the stream has ended
    void write(int id, List<ByteString> messages, Runnable done) {
        int bytes = 0;
        for (ByteString message : messages) {
            bytes += SliceSender.PREFIX_BYTES + message.size();
        }
        ByteBuf data = buffer(bytes);
        ByteBuffer free = data.internalNioBuffer(0, bytes);
        for (ByteString message : messages) {
            message.copyTo(free.put((byte) 0).putInt(message.size()));
        }
        write(id, data.writerIndex(bytes), done);
    }

    /// Like the other `write`, for any bytes of a message.
    void write(int id, ByteBuf data, Runnable done) {
        int bytes = data.readableBytes();
        pendingBytes += bytes;
        var _ = http2.encoder()
                .writeData(context, id, data, 0, false, context.newPromise())
                .addListener(_ -> {
                    pendingBytes -= bytes;
                    done.run();
                });
    }

    ByteBuf buffer(int bytes) {
        return context.alloc().ioBuffer(bytes);
    }

    /// Whether a stream can take more data.
    boolean isOpen(int id) {
        Http2Stream stream = http2.connection().stream(id);
        return stream != null && stream.state().localSideOpen() && !stream.isResetSent();
    }

    /// How many bytes of an open stream would soon leave this process.
    long room(int id) {
        Http2Connection connection = http2.connection();
        Http2RemoteFlowController windows = connection.remote().flowController();
        int window =
                Math.min(windows.windowSize(connection.stream(id)), windows.windowSize(connection.connectionStream()));
        // Streams that stall must not slow down the others of their connection.
        long share = context.channel().isWritable() ? Math.max(SLICE_BYTES - pendingBytes, SLICE_BYTES / 4) : 0;
        return Math.min(window, share);
    }

    /// The bytes that were written here, and that their calls count until the socket has accepted them.
    long pendingBytes() {
        return pendingBytes;
    }

    private void runTurns() {
        List<Runnable> due;
        synchronized (this) {
            due = turns;
            turns = new ArrayList<>();
        }
        due.forEach(Runnable::run);
        context.channel().flush();
    }
}
