package io.muster.member.peer;

import io.muster.common.etcd.SecretFlags;
import io.muster.host.process.ProductVersion;
import io.muster.http.server.ClientLimits;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.membership.ClusterMode;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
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
        Duration clientTimeout,
        Supplier<Mode> mode) {
    /// What the port tells of the etcd that the cluster behaves as.
    ///
    /// @param inherited the mode for a member that joins
    /// @param serverVersion for `/version`
    public record Mode(ClusterMode inherited, String serverVersion, String clusterVersion) {
        private static final Mode UNSET =
                new Mode(ClusterMode.UNSET, ProductVersion.ETCD_SERVER, ProductVersion.ETCD_CLUSTER);
    }

    /// One address.
    ///
    /// @param tls the TLS of its connections; null for plain ones
    public record Listen(SocketAddress address, @Nullable ServerTls tls) {}

    public PeerPort {
        listen = List.copyOf(listen);
    }

    /// A port of a cluster without a mode.
    public PeerPort(
            List<Listen> listen,
            @Nullable ClientTls calling,
            @Nullable Function<ClusterView, PeerApi> api,
            Duration clientTimeout) {
        this(listen, calling, api, clientTimeout, () -> Mode.UNSET);
    }

    /// Why the member would refuse to connect to these peer URLs.
    public Optional<String> objectionTo(List<String> peerUrls) {
        return SecretFlags.plainUrl(String.join(",", peerUrls))
                .filter(_ -> calling != null && !calling.allowsPlain())
                .map(url -> "the peer URL " + url + " has no TLS, which the cluster secret needs; use https");
    }

    /// The TLS of the addresses that demand a certificate of their callers.
    List<ServerTls> guarded() {
        return listen.stream()
                .map(Listen::tls)
                .filter(Objects::nonNull)
                .filter(ServerTls::requiresCertificate)
                .distinct()
                .toList();
    }

    /// A port for members only.
    public static PeerPort of(List<Listen> listen, @Nullable ClientTls calling) {
        return new PeerPort(listen, calling, null, ClientLimits.DEFAULT.patience());
    }
}
