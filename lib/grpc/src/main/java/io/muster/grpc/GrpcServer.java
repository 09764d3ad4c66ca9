package io.muster.grpc;

import io.netty.channel.EventLoopGroup;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The event loops of a port, and the HTTP/2 connections that they serve. Thread-safe.
final class GrpcServer {
    private final EventLoopGroup loops = SharedLoop.group();
    private final Set<EndPointChannel> channels = ConcurrentHashMap.newKeySet();
    private final GrpcPort.Limits limits;
    private final LazyCalls calls;
    private volatile boolean closing;

    /// Loads Netty, which takes a moment.
    GrpcServer(Supplier<Services> services, GrpcPort.Limits limits, Entrance entrance) {
        this.limits = limits;
        this.calls = new LazyCalls(() -> {
            Calls started = new Calls(services.get(), limits, entrance);
            // Not earlier, because the first call blocks.
            loops.forEach(loop -> ((SharedLoop) loop).owner().lend());
            return started;
        });
    }

    /// Serves a connection.
    ///
    /// @param first what the client has sent already
    void accept(GrpcConnection connection, byte[] first) {
        GrpcPort.Limits own = limits.within(connection.shares);
        var channel = new EndPointChannel(connection, first, opened -> new ConnectionGuard(opened, own, calls));
        // The listener comes first, so that a drain finds every channel that has begun to serve calls.
        var registration = channel.newPromise().addListener(registered -> {
            channels.add(channel);
            var _ = channel.closeFuture().addListener(_ -> channels.remove(channel));
            if (closing || !registered.isSuccess()) {
                connection.close();
            }
        });
        var _ = loops.register(registration);
    }

    void drain() {
        closing = true;
        channels.forEach(EndPointChannel::shutDown);
    }

    void stop() {
        closing = true;
        channels.forEach(EndPointChannel::closeNow);
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
