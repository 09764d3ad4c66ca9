package io.muster.grpc;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection without losing a call, with two GOAWAY frames (RFC 9113, section 6.8). The response to a ping
/// shows that the calls that crossed the first one have arrived. For the connection's thread.
final class GracefulClose extends Http2FrameListenerDecorator implements AutoCloseable {
    // Keepalive pings have another number.
    private static final long PING = 1;
    private static final int PING_SECONDS = 10;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private @Nullable Future<?> timer;

    private GracefulClose(ChannelHandlerContext context) {
        super(((Http2ConnectionHandler) context.handler()).decoder().frameListener());
        this.http2 = (Http2ConnectionHandler) context.handler();
        this.context = context;
    }

    /// @param context of the HTTP/2 handler, which has read nothing yet
    static GracefulClose install(ChannelHandlerContext context) {
        GracefulClose closer = new GracefulClose(context);
        closer.http2.decoder().frameListener(closer);
        return closer;
    }

    /// Tells the client to start no more calls. The connection closes after its last one.
    void begin() {
        if (!http2.connection().goAwaySent()) {
            timer = context.executor().schedule(this::finish, PING_SECONDS, TimeUnit.SECONDS);
            goAway(Integer.MAX_VALUE);
            var _ = http2.encoder().writePing(context, false, PING, context.newPromise());
            context.channel().flush();
        }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long data) {
        if (data == PING && timer != null && timer.cancel(false)) {
            finish();
        }
    }

    @Override
    public void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void finish() {
        timer = null;
        goAway(http2.connection().remote().lastStreamCreated());
        var _ = context.channel().close();
    }

    private void goAway(int lastStream) {
        var _ = http2.goAway(
                context, lastStream, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, context.newPromise());
    }
}
