package io.muster.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A running server of gRPC's library.
///
/// @param door where it gets its connections
record GrpcServer(Server server, EventLoopGroup loops, HandOver door) {
    private static final int RESETS_MAX = 200;
    private static final int RESETS_SECONDS = 10;

    /// Starts a server, which takes a moment.
    static GrpcServer start(Supplier<Services> services, GrpcPort.Limits limits, Entrance entrance) {
        // Otherwise the log has a stack trace for each fault of a client. What remains are faults of ours.
        Logger library = Logger.getLogger("io.grpc");
        library.setLevel(Level.SEVERE);
        EventLoopGroup loops = SharedLoop.group();
        LazyCalls calls = new LazyCalls(() -> {
            Calls started = new Calls(services.get(), limits, entrance);
            // Not earlier, because the first call blocks.
            loops.forEach(loop -> ((SharedLoop) loop).owner().lend());
            return started;
        });
        HandOver door = new HandOver(channel -> new ConnectionGuard(channel, limits, calls));
        ClientPolicy policy = limits.policy();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(HandOver.ADDRESS)
                .channelFactory(() -> door)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .withChildOption(ChannelOption.ALLOCATOR, FrameAllocator.INSTANCE)
                .directExecutor()
                .fallbackHandlerRegistry(calls)
                .permitKeepAliveTime(policy.minPingInterval().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(Long.MAX_VALUE, TimeUnit.SECONDS)
                .maxConcurrentCallsPerConnection(limits.calls())
                .maxInboundMetadataSize(limits.headerBytes())
                .maxInboundMessageSize(limits.messageBytes())
                .flowControlWindow(ReceiveWindows.STREAM_BYTES);
        if (policy.strict()) {
            builder.maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS);
        }
        if (policy.pingInterval().isPositive() && policy.pingTimeout().isPositive()) {
            builder.keepAliveTime(policy.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
                    .keepAliveTimeout(policy.pingTimeout().toNanos(), TimeUnit.NANOSECONDS);
        }
        try {
            return new GrpcServer(builder.build().start(), loops, door);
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

    void drain() {
        server.shutdown();
    }

    void stop() {
        server.shutdownNow();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
