package io.muster.grpc;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.ProgressCheck;
import io.muster.common.admission.ProgressCheck.Awaiting;
import io.muster.common.admission.ProgressCheck.Sample;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Applies the client timeout to one connection's frames, and the response budget to the frames that wait for its
/// socket. [StreamGuard] does the same for its streams. For the connection's thread.
final class ConnectionGuard implements AutoCloseable {
    private final Channel channel;
    private final Http2Connection connection;
    private final GrpcPort.Limits limits;
    private final PingRules pings;
    private final GracefulClose graceful;
    private final StreamGuard streams;
    private final Allowance output;
    private final FrameScanner frames = FrameScanner.ofConnection();
    private final ProgressCheck progress = new ProgressCheck();
    private final Future<?> timer;
    private long unsentBytes;

    /// Adds HTTP/2 to a channel that has read nothing yet.
    ConnectionGuard(EndPointChannel channel, GrpcPort.Limits limits, LazyCalls calls) {
        this.channel = channel;
        this.limits = limits;
        Http2ConnectionHandler handler = Http2Codec.newHandler(limits);
        this.connection = handler.connection();
        ChannelHandlerContext http2 = channel.pipeline().addLast(handler).context(handler);
        StreamWriter writer = new StreamWriter(http2);
        this.pings = PingRules.install(http2, limits.policy(), writer, this::disconnect);
        this.graceful = GracefulClose.install(http2);
        this.streams = StreamGuard.install(http2, channel.connection(), writer, limits, calls);
        RequestStreams.install(http2, channel.connection(), streams);
        this.output = new Allowance(limits.responseBytes());
        long millis = limits.timeout().toMillis();
        this.timer = channel.eventLoop().scheduleWithFixedDelay(this::check, millis, millis, TimeUnit.MILLISECONDS);
    }

    /// Sends GOAWAY, and closes the connection when its calls have ended.
    void shutDown() {
        graceful.begin();
    }

    /// @param writing whether the socket has accepted only a part of the last write
    void received(ByteBuf bytes, boolean writing) {
        // Netty closes a stream after the whole write, but the client may have read its end and opened the next.
        connection.remote().maxActiveStreams(Math.clamp(limits.calls() * (writing ? 2L : 1L), 1, Integer.MAX_VALUE));
        frames.scan(bytes);
        pings.received();
    }

    /// Counts what the socket has not accepted. HTTP/2 acknowledges frames also for a client that does not read.
    void unsent(long all) {
        long bytes = Math.max(0, all - streams.writer().pendingBytes());
        if (bytes <= unsentBytes) {
            output.shrink(unsentBytes - bytes);
        } else if (!output.grow(bytes - unsentBytes)) {
            disconnect();
            return;
        }
        unsentBytes = bytes;
    }

    @Override
    public void close() {
        timer.cancel(false);
        pings.close();
        graceful.close();
        output.close();
    }

    // The port's connector checks that the client reads from the socket.
    private void check() {
        Awaiting awaiting = frames.isWithinFrame() ? Awaiting.HEAD : Awaiting.NOTHING;
        if (progress.isTooSlow(
                new Sample(awaiting, frames.completed(), frames.scanned(), false, 0), limits.timeout())) {
            limits.onTimeout().run();
            disconnect();
        } else {
            streams.resetSlowStreams();
        }
    }

    // Channel.close() would wait for the client's calls.
    private void disconnect() {
        channel.unsafe().close(channel.voidPromise());
    }
}
