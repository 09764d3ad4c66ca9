package io.muster.grpc;

import io.muster.common.net.RequestStream;
import io.muster.common.net.RequestStream.Field;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Passes the streams of one connection that are not gRPC calls to the port's routes, which apply their own limits.
/// For the connection's thread.
final class RequestStreams extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler http2;
    private final GrpcConnection connection;
    private final StreamGuard calls;
    private final Map<Integer, RequestStream.Receiver> open = new HashMap<>();

    private RequestStreams(ChannelHandlerContext context, GrpcConnection connection, StreamGuard calls) {
        super(calls);
        this.http2 = (Http2ConnectionHandler) context.handler();
        this.connection = connection;
        this.calls = calls;
    }

    /// @param context of the HTTP/2 handler, which has read nothing yet
    /// @param calls gets all other frames
    static void install(ChannelHandlerContext context, GrpcConnection connection, StreamGuard calls) {
        RequestStreams streams = new RequestStreams(context, connection, calls);
        streams.http2.decoder().frameListener(streams);
        streams.http2.connection().addListener(streams.new Endings());
    }

    // Netty's decoder turns the other overload into this one.
    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        RequestStream.Receiver receiver = open.isEmpty() ? null : open.get(id);
        if (receiver != null) {
            receiver.receive(new byte[0], last); // no route reads trailers
        } else if (isCall(headers) || calls.has(id)) {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
        } else {
            List<Field> fields = new ArrayList<>();
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                fields.add(
                        new Field(header.getKey().toString(), header.getValue().toString()));
            }
            Output output = new Output(http2.connection().stream(id));
            open.put(id, connection.requests().open(new RequestStream.Head(fields, last), output));
            connection.callBegins();
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        RequestStream.Receiver receiver = open.isEmpty() ? null : open.get(id);
        if (receiver == null) {
            return super.onDataRead(ctx, id, data, padding, last);
        }
        receiver.receive(ByteBufUtil.getBytes(data), last);
        return padding;
    }

    private boolean isCall(Http2Headers headers) {
        return CallHeaders.isCall(headers) && !connection.requests().takesGrpc();
    }

    private final class Endings extends Http2ConnectionAdapter {
        @Override
        public void onStreamClosed(Http2Stream stream) {
            RequestStream.Receiver receiver = open.isEmpty() ? null : open.remove(stream.id());
            if (receiver != null) {
                connection.callEnds();
                receiver.closed();
            }
        }
    }

    private final class Output implements RequestStream {
        private final Http2Stream stream;

        Output(Http2Stream stream) {
            this.stream = stream;
        }

        @Override
        public void sendHead(int status, List<Field> fields) {
            Http2Headers headers = new DefaultHttp2Headers(false).status(Integer.toString(status));
            fields.forEach(field -> headers.add(field.name(), field.value()));
            calls.writer().schedule(() -> {
                if (isWritable()) {
                    var _ = calls.writer().writeHeaders(stream, headers, false);
                }
            });
        }

        @Override
        public void sendBody(byte[] part, boolean last, Runnable sent) {
            calls.writer().schedule(() -> {
                if (isWritable()) {
                    var _ = calls.writer()
                            .writeData(stream, Unpooled.wrappedBuffer(part), last)
                            .addListener(_ -> sent.run());
                } else {
                    sent.run();
                }
            });
        }

        @Override
        public void consumed(int bytes) {
            calls.writer().schedule(() -> calls.windows().consume(stream, bytes));
        }

        @Override
        public void reset() {
            calls.writer().schedule(() -> {
                if (isWritable()) {
                    calls.writer().reset(stream, Http2Error.INTERNAL_ERROR);
                }
            });
        }

        private boolean isWritable() {
            return StreamWriter.isOpen(stream);
        }
    }
}
