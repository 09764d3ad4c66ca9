package io.muster.grpc;

import io.muster.common.thread.Borrower;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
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
    private static final long JOINED_BYTES = 32 << 10;
    private static final long WRITE_BYTES = 256 << 10;

    private static final ThreadLocal<ByteBuffer> SELECTOR_INPUT =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(READ_BYTES));

    private final GrpcConnection connection;
    private final EndPoint endPoint;
    private final ChannelConfig config = new DefaultChannelConfig(this) {
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            // The port has done that.
            return option.equals(ChannelOption.SO_KEEPALIVE) || super.setOption(option, value);
        }
    };
    private final Function<EndPointChannel, ConnectionGuard> guards;
    private @Nullable ConnectionGuard guard;
    private @Nullable ByteBuf first;
    private boolean awaitsInput;
    private boolean writes;
    private volatile boolean open = true;
    // Whether input waits for Netty's thread. That thread then reads the rest, which slows down a flood.
    private volatile boolean delivering;

    /// @param first what the client has sent already
    EndPointChannel(
            Channel parent,
            GrpcConnection connection,
            byte[] first,
            Function<EndPointChannel, ConnectionGuard> guards) {
        super(parent, ChannelNumber.next());
        this.connection = connection;
        this.guards = guards;
        this.endPoint = connection.getEndPoint();
        this.first = Unpooled.wrappedBuffer(first);
    }

    /// Reads what has arrived, on Jetty's selector, which also decodes a small input if the event loop is idle. To
    /// await further input from Netty's thread would wake the selector again for each request.
    void read(Runnable orElse) {
        ByteBuffer input = SELECTOR_INPUT.get().limit(0);
        int filled = delivering ? 0 : fill(input);
        if (filled < 0) {
            connectionIsClosed();
            return;
        }
        if (filled == 0) {
            onEventLoop(this::readAll, orElse);
            return;
        }
        ByteBuf copy = alloc().heapBuffer(filled).writeBytes(input);
        Runnable delivery = () -> onEventLoop(() -> deliverOne(copy), orElse);
        delivering = true;
        if (filled < READ_BYTES) {
            Borrower.run(delivery, () -> true);
            connection.awaitInput();
        } else {
            delivery.run();
            onEventLoop(this::readAll, orElse);
        }
    }

    /// Closes this channel after its connection. May be called on any thread.
    void connectionIsClosed() {
        onEventLoop(() -> unsafe().close(voidPromise()), () -> {});
    }

    GrpcConnection connection() {
        return connection;
    }

    /// The streams of a connection that has had input.
    StreamGuard streams() {
        return Objects.requireNonNull(guard).streams();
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
            // Netty uses the array again
            ByteBuffer[] buffers = Arrays.copyOf(out.nioBuffers(BUFFERS_AT_ONCE, WRITE_BYTES), out.nioBufferCount());
            if (buffers.length == 0) {
                out.removeBytes(0);
                continue;
            }
            writes = true;
            // Not nioBufferSize(), which also counts the parts of a composite buffer that did not fit in the array.
            long bytes = BufferUtil.remaining(buffers);
            if (bytes > JOINED_BYTES) {
                connection.lingering.sending(endPoint);
                endPoint.write(new Written(out, bytes, Unpooled.EMPTY_BUFFER), buffers);
            } else {
                writeJoined(out, buffers, (int) bytes);
            }
        }
    }

    // The socket and TLS have a cost for each buffer, and most hold a few bytes.
    private void writeJoined(ChannelOutboundBuffer out, ByteBuffer[] buffers, int bytes) {
        ByteBuf joined = alloc().buffer(bytes);
        ByteBuffer all = joined.internalNioBuffer(0, bytes);
        int start = all.position();
        for (ByteBuffer buffer : buffers) {
            all.put(buffer);
        }
        endPoint.write(new Written(out, bytes, joined), all.position(start));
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
    protected SocketAddress remoteAddress0() {
        return connection.address();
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
            int filled = fill(input.nioBuffer(0, READ_BYTES).limit(0));
            if (filled > 0) {
                deliver(input.writerIndex(filled));
                continue;
            }
            input.release();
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
        }
    }

    private void deliver(ByteBuf input) {
        if (guard == null) {
            guard = guards.apply(this);
        }
        guard.received(input);
        pipeline().fireChannelRead(input);
    }

    private void countUnsent() {
        ChannelOutboundBuffer out = unsafe().outboundBuffer();
        if (guard != null && out != null) {
            guard.unsent(writes ? out.totalPendingWriteBytes() : 0);
        }
    }

    // Jetty appends between the limit and the capacity.
    private int fill(ByteBuffer free) {
        try {
            return endPoint.fill(free);
        } catch (IOException e) {
            return -1;
        }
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
            connectionIsClosed();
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
