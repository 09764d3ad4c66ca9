package io.muster.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2HeadersDecoder;

/// Ignores resets and window updates of streams that were never opened, as etcd does. Netty would close the connection,
/// but gRPC's C library sends such a reset when a deadline passes before the call's headers are written.
final class LenientFrameReader extends DefaultHttp2FrameReader {
    private final Http2Connection connection;

    LenientFrameReader(Http2Connection connection, Http2HeadersDecoder headers) {
        super(headers);
        this.connection = connection;
    }

    @Override
    public void readFrame(ChannelHandlerContext context, ByteBuf input, Http2FrameListener listener)
            throws Http2Exception {
        super.readFrame(context, input, new Http2FrameListenerDecorator(listener) {
            @Override
            public void onRstStreamRead(ChannelHandlerContext ctx, int id, long error) throws Http2Exception {
                if (connection.stream(id) != null) {
                    super.onRstStreamRead(ctx, id, error);
                }
            }

            @Override
            public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) throws Http2Exception {
                if (connection.stream(id) != null) {
                    super.onWindowUpdateRead(ctx, id, increment);
                }
            }
        });
    }
}
