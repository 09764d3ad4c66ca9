package io.muster.grpc;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// gRPC's keepalive rules for one connection: it pings a silent client, and disconnects one that does not respond or
/// pings too often. For the connection's thread.
final class PingRules extends Http2FrameListenerDecorator implements AutoCloseable {
    private static final int EARLY_PINGS_MAX = 2;
    // Keeps the arithmetic in nanoseconds from overflowing.
    private static final Duration LONGEST = Duration.ofDays(3650);

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final ClientPolicy policy;
    private final StreamWriter writer;
    private final Runnable disconnect;
    private @Nullable Future<?> timer;
    private long lastInputNanos = System.nanoTime();
    private long lastPingNanos;
    private long grantedBytes;
    private long outputAtLastPing = Long.MIN_VALUE;
    private int earlyPings;

    private PingRules(ChannelHandlerContext context, ClientPolicy policy, StreamWriter writer, Runnable disconnect) {
        super(((Http2ConnectionHandler) context.handler()).decoder().frameListener());
        this.http2 = (Http2ConnectionHandler) context.handler();
        this.context = context;
        this.policy = policy;
        this.writer = writer;
        this.disconnect = disconnect;
    }

    /// @param context of the HTTP/2 handler, which has read nothing yet
    static PingRules install(
            ChannelHandlerContext context, ClientPolicy policy, StreamWriter writer, Runnable disconnect) {
        PingRules pings = new PingRules(context, policy, writer, disconnect);
        pings.http2.decoder().frameListener(pings);
        if (policy.pingInterval().isPositive() && policy.pingTimeout().isPositive()) {
            pings.pingIfSilent();
        }
        return pings;
    }

    /// Notes that the client has sent something.
    void received() {
        lastInputNanos = System.nanoTime();
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) {
        if (id == Http2CodecUtil.CONNECTION_STREAM_ID) {
            grantedBytes += increment;
        }
    }

    // As in etcd, any frame of a response excuses the early pings. Go's client pings all through a large response.
    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) {
        long now = System.nanoTime();
        long output = output();
        if (output != outputAtLastPing) {
            earlyPings = 0;
        } else if (now - lastPingNanos < nanos(policy.minPingInterval()) && ++earlyPings > EARLY_PINGS_MAX) {
            // Netty closes the connection after a GOAWAY with an error.
            var _ = http2.goAway(
                    context,
                    http2.connection().remote().lastStreamCreated(),
                    Http2Error.ENHANCE_YOUR_CALM.code(),
                    ByteBufUtil.writeAscii(context.alloc(), "too_many_pings"),
                    context.newPromise());
        }
        outputAtLastPing = output;
        lastPingNanos = now;
    }

    @Override
    public void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /// A number that grows with each frame of a response, and with nothing else.
    private long output() {
        Http2Connection connection = http2.connection();
        int window = connection.remote().flowController().windowSize(connection.connectionStream());
        return writer.headerBlocks() + grantedBytes - window;
    }

    private void pingIfSilent() {
        long left = lastInputNanos + nanos(policy.pingInterval()) - System.nanoTime();
        if (left > 0) {
            after(left, this::pingIfSilent);
            return;
        }
        long before = lastInputNanos;
        after(nanos(policy.pingTimeout()), () -> {
            if (lastInputNanos == before) {
                disconnect.run();
            } else {
                pingIfSilent();
            }
        });
        var _ = http2.encoder().writePing(context, false, 0, context.newPromise());
        context.channel().flush();
    }

    private void after(long nanos, Runnable task) {
        timer = context.executor().schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    private static long nanos(Duration time) {
        return (time.compareTo(LONGEST) < 0 ? time : LONGEST).toNanos();
    }
}
