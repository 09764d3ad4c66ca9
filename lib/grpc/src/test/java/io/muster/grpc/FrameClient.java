package io.muster.grpc;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.UnaryOperator;

/// An HTTP/2 client that sends exactly the frames that a test names, and never enlarges a window.
final class FrameClient implements AutoCloseable {
    private final Socket socket = new Socket();
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
    private final Map<Integer, String> statuses = new HashMap<>();
    private final Map<Integer, Http2Error> resets = new HashMap<>();
    private final Map<Integer, Http2Headers> trailers = new HashMap<>();
    private final Queue<GoAway> goAways = new ArrayDeque<>();
    private final Queue<byte[]> pings = new ArrayDeque<>();
    private long announcedStreams;
    private long dataBytes;
    private int lastStream = -1;

    record GoAway(int lastStream, Http2Error error, String text) {}

    FrameClient(InetSocketAddress server) throws IOException {
        socket.setReceiveBufferSize(TestPort.SOCKET_BYTES);
        socket.setSoTimeout(TestPort.TIMEOUT_SECONDS * 1000);
        socket.connect(server);
        bytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        frame(SETTINGS, 0, 0, new byte[0]);
    }

    static BytesValue value(int size) {
        return BytesValue.of(ByteString.copyFrom(new byte[size]));
    }

    /// A message with its prefix.
    static byte[] message(int size) {
        byte[] body = value(size).toByteArray();
        return ByteBuffer.allocate(5 + body.length)
                .put((byte) 0)
                .putInt(body.length)
                .put(body)
                .array();
    }

    /// Queues the headers of a call, and returns its stream.
    int open(Method<?, ?> method) throws Http2Exception {
        return open(method, UnaryOperator.identity());
    }

    /// The same with other headers than the usual ones.
    int open(Method<?, ?> method, UnaryOperator<Http2Headers> change) throws Http2Exception {
        lastStream += 2;
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(
                lastStream,
                change.apply(new DefaultHttp2Headers(false)
                        .method("POST")
                        .scheme("http")
                        .path("/" + method.name())
                        .authority("localhost")
                        .add("content-type", "application/grpc")
                        .add("te", "trailers")),
                block);
        frame(HEADERS, Http2Flags.END_HEADERS, lastStream, ByteBufUtil.getBytes(block));
        return lastStream;
    }

    void data(int stream, byte[] bytes, boolean last) {
        frame(DATA, last ? Http2Flags.END_STREAM : 0, stream, bytes);
    }

    void frame(byte type, int flags, int stream, byte[] payload) {
        bytes(ByteBuffer.allocate(9)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .array());
        bytes(payload);
    }

    void bytes(byte[] bytes) {
        unsent.writeBytes(bytes);
    }

    void flush() throws IOException {
        unsent.writeTo(socket.getOutputStream());
        unsent.reset();
    }

    /// Sends what is queued, and reads until the call has a gRPC status or is reset. Returns the name of either.
    String outcome(int stream) throws IOException, Http2Exception {
        flush();
        while (!statuses.containsKey(stream) && !resets.containsKey(stream)) {
            read();
        }
        return statuses.getOrDefault(stream, String.valueOf(resets.get(stream)));
    }

    /// Reads until the stream is reset.
    Http2Error reset(int stream) throws IOException, Http2Exception {
        while (!resets.containsKey(stream)) {
            read();
        }
        return resets.get(stream);
    }

    /// The headers that have brought a call's [#outcome].
    Http2Headers trailers(int stream) {
        return Objects.requireNonNull(trailers.get(stream));
    }

    /// Sends what is queued, and reads until the next GOAWAY.
    GoAway goAway() throws IOException, Http2Exception {
        flush();
        while (goAways.isEmpty()) {
            read();
        }
        return goAways.remove();
    }

    /// Reads until the server's next ping, and queues the response.
    void acknowledgePing() throws IOException, Http2Exception {
        flush();
        while (pings.isEmpty()) {
            read();
        }
        frame(Http2FrameTypes.PING, Http2Flags.ACK, 0, pings.remove());
    }

    /// Sends what is queued, and reads until this many bytes of DATA frames have arrived in all.
    void awaitData(long bytes) throws IOException, Http2Exception {
        flush();
        while (dataBytes < bytes) {
            read();
        }
    }

    /// Sends what is queued, and reads until the server has announced its limit of concurrent streams.
    long announcedStreams() throws IOException, Http2Exception {
        flush();
        while (announcedStreams == 0) {
            read();
        }
        return announcedStreams;
    }

    boolean isReset(int stream) {
        return resets.containsKey(stream);
    }

    /// Reads one frame.
    void read() throws IOException, Http2Exception {
        DataInputStream input = new DataInputStream(socket.getInputStream());
        int lengthAndType = input.readInt();
        int flags = input.readUnsignedByte();
        int stream = input.readInt();
        ByteBuf payload = Unpooled.wrappedBuffer(input.readNBytes(lengthAndType >>> 8));
        if ((byte) lengthAndType == RST_STREAM) {
            resets.putIfAbsent(stream, Http2Error.valueOf(payload.readInt()));
        } else if ((byte) lengthAndType == DATA) {
            dataBytes += payload.readableBytes();
        } else if ((byte) lengthAndType == SETTINGS) {
            while (payload.isReadable()) {
                boolean streams = payload.readChar() == Http2CodecUtil.SETTINGS_MAX_CONCURRENT_STREAMS;
                long value = payload.readUnsignedInt();
                announcedStreams = streams ? value : announcedStreams;
            }
        } else if ((byte) lengthAndType == Http2FrameTypes.GO_AWAY) {
            goAways.add(
                    new GoAway(payload.readInt(), Http2Error.valueOf(payload.readInt()), payload.toString(US_ASCII)));
        } else if ((byte) lengthAndType == Http2FrameTypes.PING && flags != Http2Flags.ACK) {
            pings.add(ByteBufUtil.getBytes(payload));
        } else if ((byte) lengthAndType == HEADERS) {
            Http2Headers headers = decoder.decodeHeaders(stream, payload);
            Integer status = headers.getInt("grpc-status");
            if (status != null) {
                trailers.put(stream, headers);
                statuses.put(stream, Status.fromCodeValue(status).getCode().name());
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
