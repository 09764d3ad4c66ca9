package io.muster.grpc;

import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;

/// Configures Netty's HTTP/2 handler for one connection.
final class Http2Codec extends AbstractHttp2ConnectionHandlerBuilder<Http2ConnectionHandler, Http2Codec> {
    private static final int RESETS_MAX = 200;
    private static final int RESETS_SECONDS = 10;
    // What a stream sends in one turn, while others wait.
    private static final int TURN_BYTES = 16 << 10;

    private final GrpcPort.Limits limits;

    private Http2Codec(GrpcPort.Limits limits) {
        this.limits = limits;
    }

    static Http2ConnectionHandler newHandler(GrpcPort.Limits limits) {
        int resets = limits.policy().strict() ? RESETS_MAX : 0;
        return new Http2Codec(limits)
                .connection(newConnection())
                .initialSettings(new Http2Settings()
                        .initialWindowSize(ReceiveWindows.STREAM_BYTES)
                        .maxConcurrentStreams(limits.calls())
                        .maxHeaderListSize(limits.headerBytes()))
                .frameListener(new Http2FrameAdapter())
                // Netty would close the whole connection for headers that etcd accepts, such as an empty :authority.
                .validateHeaders(false)
                .decoderEnforceMaxConsecutiveEmptyDataFrames(0)
                .decoderEnforceMaxRstFramesPerWindow(resets, RESETS_SECONDS)
                .encoderEnforceMaxRstFramesPerWindow(resets, RESETS_SECONDS)
                .gracefulShutdownTimeoutMillis(-1)
                .build();
    }

    @Override
    protected Http2ConnectionHandler build(
            Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
        // Only the builder's own decoder can limit the rate of resets.
        return new Http2ConnectionHandler(
                limits.policy().strict() ? decoder : lenientDecoder(encoder), encoder, settings) {};
    }

    private Http2ConnectionDecoder lenientDecoder(Http2ConnectionEncoder encoder) {
        Http2Connection connection = encoder.connection();
        return new DefaultHttp2ConnectionDecoder(
                connection,
                encoder,
                new LenientFrameReader(
                        connection, new DefaultHttp2HeadersDecoder(isValidateHeaders(), limits.headerBytes())),
                promisedRequestVerifier(),
                isAutoAckSettingsFrame(),
                isAutoAckPingFrame(),
                isValidateHeaders());
    }

    private static Http2Connection newConnection() {
        Http2Connection connection = new DefaultHttp2Connection(true);
        UniformStreamByteDistributor turns = new UniformStreamByteDistributor(connection);
        turns.minAllocationChunk(TURN_BYTES);
        connection.remote().flowController(new DefaultHttp2RemoteFlowController(connection, turns));
        connection
                .local()
                .flowController(new DefaultHttp2LocalFlowController(
                        connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        return connection;
    }
}
