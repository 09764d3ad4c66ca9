package io.muster.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;

/// How much the client of one connection may send ahead. For the connection's thread; the caller flushes.
final class ReceiveWindows {
    /// The first window of a stream, and so what a request holds while it is held back.
    static final int STREAM_BYTES = 64 << 10;

    // Netty reopens it as frames arrive, so streams that wait do not block the others.
    private static final int CONNECTION_BYTES = 4 << 20;

    // Room for padding, and for the rounding in Netty's threshold.
    private static final int SPARE_BYTES = 4 << 10;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final DefaultHttp2LocalFlowController windows;

    ReceiveWindows(Http2ConnectionHandler http2, ChannelHandlerContext context) {
        this.http2 = http2;
        this.context = context;
        this.windows = (DefaultHttp2LocalFlowController) http2.decoder().flowController();
    }

    void openConnection() {
        Http2Stream all = http2.connection().connectionStream();
        increment(all, CONNECTION_BYTES - windows.initialWindowSize(all));
    }

    /// Lets the client send at least this many more bytes, once, although nothing is consumed.
    ///
    /// @return whether there is something to flush
    boolean expect(Http2Stream stream, int bytes) {
        if (!stream.state().remoteSideOpen() || bytes <= windows.windowSize(stream)) {
            return false;
        }
        int more = Math.max(0, windows.unconsumedBytes(stream) + bytes + SPARE_BYTES - STREAM_BYTES);
        increment(stream, more);
        try {
            // Otherwise Netty announces only a window that has doubled.
            windows.windowUpdateRatio(stream, Math.nextDown(1f));
            windows.windowUpdateRatio(stream, windows.windowUpdateRatio());
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
        increment(stream, -more);
        return true;
    }

    /// Returns the window of bytes that have been read.
    ///
    /// @return whether there is something to flush
    boolean consume(Http2Stream stream, int bytes) {
        try {
            // Does nothing for a closed stream.
            return windows.consumeBytes(stream, bytes);
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
            return false;
        }
    }

    private void increment(Http2Stream stream, int bytes) {
        try {
            windows.incrementWindowSize(stream, bytes);
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
    }
}
