package io.muster.member.peer;

import io.muster.http.server.ClientLimits;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.ServerTls;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The addresses at which a member listens for peers, and the services there.
///
/// @param listen empty for a single member
/// @param calling the TLS of connections to `https` addresses; null when there are none
/// @param api serves additional HTTP paths; null for none
/// @param clientTimeout the timeout for slow HTTP clients
public record PeerPort(
        List<Listen> listen,
        @Nullable ClientTls calling,
        @Nullable Function<ClusterView, PeerApi> api,
        Duration clientTimeout) {
    /// One address.
    ///
    /// @param tls the TLS of its connections; null for plain ones
    public record Listen(SocketAddress address, @Nullable ServerTls tls) {}

    public PeerPort {
        listen = List.copyOf(listen);
    }

    /// A port for members only.
    public static PeerPort of(List<Listen> listen, @Nullable ClientTls calling) {
        return new PeerPort(listen, calling, null, ClientLimits.DEFAULT.patience());
    }
}
