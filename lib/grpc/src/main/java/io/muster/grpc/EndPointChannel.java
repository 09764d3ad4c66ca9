package io.muster.grpc;

import io.muster.common.thread.Borrower;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// Netty's view of a connection that Jetty accepted. It reads and writes by Jetty's end point, so TLS, limits and
/// the search for slow clients stay in force.
///
/// Its methods run in its [SharedLoop], except where they say otherwise.
final class EndPointChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final int READ_BYTES = 8 << 10;
    private static final int READS_AT_ONCE = 16;
    private static final int BUFFERS_AT_ONCE = 256;
    private static final int JOINED_BYTES = 32 << 10;
    private static final long WRITE_BYTES = 256 << 10;

    private final GrpcConnection connection;
    private final EndPoint endPoint;
    private final ChannelConfig config = new DefaultChannelConfig(this).setAllocator(FrameAllocator.INSTANCE);
    private final Function<EndPointChannel, ConnectionGuard> guards;
    private @Nullable ConnectionGuard guard;
    private @Nullable ByteBuf first;
    private boolean awaitsInput;
    private boolean writes;
    private volatile boolean open = true;
    // Whether input waits for Netty's thread. That thread then reads the rest, which slows down a flood.
    private volatile boolean delivering;

    /// @param first what the client has sent already
    EndPointChannel(GrpcConnection connection, byte[] first, Function<EndPointChannel, ConnectionGuard> guards) {
        super(null, ChannelNumber.next());
        this.connection = connection;
        this.guards = guards;
        this.endPoint = connection.getEndPoint();
        this.first = Unpooled.wrappedBuffer(first);
    }

    /// Reads what has arrived, on Jetty's selector, which also decodes a small input if the event loop is idle. To
    /// await further input from Netty's thread would wake the selector again for each request.
    void read(Runnable orElse) {
        if (delivering) {
            onEventLoop(this::readAll, orElse);
            return;
        }
        ByteBuf input = alloc().ioBuffer(READ_BYTES);
        int filled = fill(input);
        if (filled < 0) {
            closeNow();
            return;
        }
        if (filled == 0) {
            onEventLoop(this::readAll, orElse);
            return;
        }
        Runnable delivery = () -> onEventLoop(() -> deliverOne(input), () -> {
            input.release();
            orElse.run();
        });
        delivering = true;
        if (filled < READ_BYTES) {
            Borrower.run(delivery, () -> true);
            connection.awaitInput();
        } else {
            delivery.run();
            onEventLoop(this::readAll, orElse);
        }
    }

    /// Closes this channel, and ends its calls. May be called on any thread.
    void closeNow() {
        onEventLoop(() -> unsafe().close(voidPromise()), () -> {});
    }

    /// Sends GOAWAY, and closes this channel when its calls have ended. May be called on any thread.
    void shutDown() {
        onEventLoop(
                () -> {
                    if (open) {
                        guard().shutDown();
                    }
                },
                () -> {});
    }

    GrpcConnection connection() {
        return connection;
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        connection.serveBy(this);
        super.doRegister(promise);
    }

    @Override
    protected void doBeginRead() {
        if (awaitsInput) {
            return;
        }
        awaitsInput = true;
        if (first == null) {
            connection.awaitInput();
        } else {
            eventLoop().execute(this::readAll);
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) {
        while (!writes && !out.isEmpty()) {
            int bytes = joinedBytes(out);
            if (bytes == 0) {
                out.removeBytes(0);
            } else if (bytes > JOINED_BYTES) {
                writeSeparately(out);
            } else {
                writeJoined(out, bytes);
            }
        }
    }

    /// The size of the flushed buffers, or more than `JOINED_BYTES`.
    private static int joinedBytes(ChannelOutboundBuffer out) {
        int[] bytes = {0};
        forEachFlushed(out, buffer -> {
            bytes[0] += Math.min(((ByteBuf) buffer).readableBytes(), JOINED_BYTES + 1);
            return bytes[0] <= JOINED_BYTES;
        });
        return bytes[0];
    }

    private void writeSeparately(ChannelOutboundBuffer out) {
        // Netty uses the array again
        ByteBuffer[] buffers = Arrays.copyOf(out.nioBuffers(BUFFERS_AT_ONCE, WRITE_BYTES), out.nioBufferCount());
        writes = true;
        connection.lingering.sending(endPoint);
        // Not nioBufferSize(), which also counts the parts of a composite buffer that did not fit in the array.
        endPoint.write(new Written(out, BufferUtil.remaining(buffers), Unpooled.EMPTY_BUFFER), buffers);
    }

    // The socket and TLS have a cost for each buffer, and most hold a few bytes.
    private void writeJoined(ChannelOutboundBuffer out, int bytes) {
        ByteBuf joined = alloc().buffer(bytes);
        forEachFlushed(out, flushed -> {
            ByteBuf buffer = (ByteBuf) flushed;
            joined.writeBytes(buffer, buffer.readerIndex(), buffer.readableBytes());
            return true;
        });
        writes = true;
        endPoint.write(new Written(out, bytes, joined), joined.internalNioBuffer(0, bytes));
    }

    private static void forEachFlushed(ChannelOutboundBuffer out, ChannelOutboundBuffer.MessageProcessor visitor) {
        try {
            out.forEachFlushedMessage(visitor);
        } catch (Exception e) {
            throw new IllegalStateException("a frame cannot be written", e);
        }
    }

    @Override
    protected void doClose() {
        open = false;
        if (guard != null) {
            guard.close();
        }
        if (first != null) {
            first.release();
            first = null;
        }
        connection.lingering.close(endPoint);
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("this connection is bound already");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new Accepted();
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return endPoint.getLocalSocketAddress();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return endPoint.getRemoteSocketAddress();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    private void readAll() {
        if (!open) {
            return;
        }
        awaitsInput = false;
        boolean ended = false;
        if (first != null) {
            ByteBuf head = first;
            first = null;
            deliver(head);
        }
        for (int i = 0; i < READS_AT_ONCE && open && !ended; i++) {
            ByteBuf input = alloc().ioBuffer(READ_BYTES);
            int filled = fill(input);
            if (filled > 0) {
                deliver(input);
                continue;
            }
            ended = filled < 0;
            break;
        }
        pipeline().fireChannelReadComplete();
        countUnsent();
        if (ended) {
            unsafe().close(voidPromise());
        }
    }

    private void deliverOne(ByteBuf input) {
        delivering = false;
        if (open) {
            deliver(input);
            pipeline().fireChannelReadComplete();
            countUnsent();
        } else {
            input.release();
        }
    }

    private void deliver(ByteBuf input) {
        guard().received(input, writes);
        pipeline().fireChannelRead(input);
    }

    private ConnectionGuard guard() {
        if (guard == null) {
            guard = guards.apply(this);
        }
        return guard;
    }

    private void countUnsent() {
        ChannelOutboundBuffer out = unsafe().outboundBuffer();
        if (guard != null && out != null) {
            guard.unsent(writes ? out.totalPendingWriteBytes() : 0);
        }
    }

    /// Reads into an empty buffer, and releases it unless the result is positive.
    private int fill(ByteBuf input) {
        int filled;
        try {
            // Jetty appends between the limit and the capacity.
            filled = endPoint.fill(input.nioBuffer(0, READ_BYTES).limit(0));
        } catch (IOException e) {
            filled = -1;
        }
        if (filled > 0) {
            input.writerIndex(filled);
        } else {
            input.release();
        }
        return filled;
    }

    private void onEventLoop(Runnable task, Runnable orElse) {
        try {
            eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            orElse.run(); // the server has stopped
        }
    }

    private final class Accepted extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            promise.setFailure(new UnsupportedOperationException("this connection was accepted"));
        }

        void goOn() {
            flush0();
        }
    }

    /// The end of a write, on any thread.
    private final class Written implements Callback {
        private final ChannelOutboundBuffer out;
        private final long bytes;
        private final ByteBuf copy;

        Written(ChannelOutboundBuffer out, long bytes, ByteBuf copy) {
            this.copy = copy;
            this.out = out;
            this.bytes = bytes;
        }

        @Override
        public void succeeded() {
            copy.release();
            if (eventLoop().inEventLoop()) {
                done();
            } else {
                onEventLoop(this::done, endPoint::close);
            }
        }

        @Override
        public void failed(Throwable cause) {
            copy.release();
            closeNow();
        }

        @Override
        public InvocationType getInvocationType() {
            return InvocationType.NON_BLOCKING;
        }

        private void done() {
            // Removing bytes makes Netty flush, and a write from there would send the removed buffers again.
            if (open) {
                out.removeBytes(bytes);
            }
            writes = false;
            // Does nothing within doWrite, which continues by itself.
            if (unsafe() instanceof Accepted accepted) {
                accepted.goOn();
            }
            countUnsent();
        }
    }
}
