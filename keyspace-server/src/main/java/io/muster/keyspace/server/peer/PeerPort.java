package io.muster.keyspace.server.peer;

import io.muster.keyspace.server.tls.ClientTls;
import io.muster.keyspace.server.tls.ServerTls;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;
import org.eclipse.jetty.server.Handler;
import org.jspecify.annotations.Nullable;

/// The addresses at which a member listens for peers, and the services there.
///
/// @param listen empty for a single member
/// @param calling the TLS of connections to `https` addresses; null when there are none
/// @param api serves additional HTTP paths; null for none
public record PeerPort(
        List<Listen> listen,
        @Nullable ClientTls calling,
        @Nullable Function<ClusterView, Handler> api) {
    /// One address.
    ///
    /// @param tls the TLS of its connections; null for plain ones
    public record Listen(
            InetSocketAddress address, @Nullable ServerTls tls) {}

    public PeerPort {
        listen = List.copyOf(listen);
    }

    /// A port for members only.
    public static PeerPort of(List<Listen> listen, @Nullable ClientTls calling) {
        return new PeerPort(listen, calling, null);
    }
}
