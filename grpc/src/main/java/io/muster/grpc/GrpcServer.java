package io.muster.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A running server of gRPC's library.
///
/// @param door where it gets its connections
record GrpcServer(Server server, EventLoopGroup loops, HandOver door) {
    // Clients of etcd ping every 2 seconds, also when they have nothing to ask.
    private static final int PING_SECONDS_MIN = 1;
    private static final int RESETS_MAX = 200;
    private static final int RESETS_SECONDS = 10;
    private static final int WINDOW_BYTES = 64 << 10;

    /// Starts a server, which takes a moment.
    static GrpcServer start(Services services, GrpcPort.Limits limits, Entrance entrance) {
        // Otherwise the log has a stack trace for each fault of a client. What remains are faults of ours.
        Logger library = Logger.getLogger("io.grpc");
        library.setLevel(Level.SEVERE);
        Calls calls = new Calls(services, limits, entrance);
        HandOver door = new HandOver(channel -> new ConnectionGuard(channel, limits, calls::isUnary));
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
                Runtime.getRuntime().availableProcessors(),
                new DefaultThreadFactory("grpc", true),
                LocalIoHandler.newFactory());
        Server server = NettyServerBuilder.forAddress(HandOver.ADDRESS)
                .channelFactory(() -> door)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .directExecutor()
                .fallbackHandlerRegistry(calls)
                .permitKeepAliveTime(PING_SECONDS_MIN, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                // Jetty and TCP notice who is gone; each timer here would take memory.
                .keepAliveTime(Long.MAX_VALUE, TimeUnit.SECONDS)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .maxConcurrentCallsPerConnection(limits.calls())
                .maxInboundMetadataSize(limits.headerBytes())
                .maxInboundMessageSize(limits.messageBytes())
                .flowControlWindow(WINDOW_BYTES)
                .build();
        try {
            return new GrpcServer(server.start(), loops, door);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Serves a connection.
    ///
    /// @param first what the client has sent already
    void accept(GrpcConnection connection, byte[] first) {
        door.accept(connection, first);
    }

    void stop() {
        server.shutdownNow();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
