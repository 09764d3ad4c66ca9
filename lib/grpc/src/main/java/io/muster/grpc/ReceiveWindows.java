package io.muster.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/// How much the client of one connection may send ahead. For the connection's thread; the caller flushes.
final class ReceiveWindows {
    /// The first window of a stream, and so what a request holds while it waits for memory.
    static final int FIRST_BYTES = 8 << 10;

    /// The window of a call with many messages, and of every stream on a strict port.
    static final int STREAM_BYTES = 64 << 10;

    // Netty reopens it as frames arrive, so streams that wait do not block the others.
    private static final int CONNECTION_BYTES = 4 << 20;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final Http2LocalFlowController windows;

    ReceiveWindows(Http2ConnectionHandler http2, ChannelHandlerContext context) {
        this.http2 = http2;
        this.context = context;
        this.windows = http2.decoder().flowController();
    }

    void openConnection() {
        Http2Stream all = http2.connection().connectionStream();
        increment(all, CONNECTION_BYTES - windows.initialWindowSize(all));
    }

    /// Gives a stream [#STREAM_BYTES] for as long as it lasts.
    void widen(Http2Stream stream) {
        increment(stream, STREAM_BYTES - FIRST_BYTES);
    }

    /// Lets the client send at least this many more bytes, once.
    void expect(Http2Stream stream, int bytes) {
        if (stream.state().remoteSideOpen() && bytes > windows.windowSize(stream)) {
            // Netty announces only a window that has doubled. The first settings may still shrink it.
            int more = Math.max(bytes, Math.max(windows.initialWindowSize(stream), Http2CodecUtil.DEFAULT_WINDOW_SIZE));
            increment(stream, more);
            increment(stream, -more);
        }
    }

    /// Reopens the windows that the first settings have closed. Netty would wait for input that cannot come.
    void settingsApplied() throws Http2Exception {
        var _ = http2.connection().forEachActiveStream(stream -> {
            if (stream.state().remoteSideOpen() && windows.unconsumedBytes(stream) == 0) {
                increment(stream, 0);
            }
            return true;
        });
    }

    private void increment(Http2Stream stream, int bytes) {
        try {
            windows.incrementWindowSize(stream, bytes);
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
    }
}
