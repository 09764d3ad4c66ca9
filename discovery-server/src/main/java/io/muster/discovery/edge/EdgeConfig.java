package io.muster.discovery.edge;

import io.muster.common.tls.TlsFiles;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.util.InetAddressSet;

/// The configuration of ports and limits, complete and checked.
///
/// @param listen the listen addresses; may be empty if systemd passed a socket
/// @param inheritsSocket whether systemd passed a listening socket
/// @param tls the files for addresses with TLS
/// @param clientCertAuth reject TLS clients without a certificate
/// @param trustedProxies the proxies whose headers identify clients
/// @param limits the limits of each client
/// @param port the limits of all clients together
public record EdgeConfig(
        List<ListenAddress> listen,
        boolean inheritsSocket,
        Optional<TlsFiles> tls,
        boolean clientCertAuth,
        InetAddressSet trustedProxies,
        RequestLimits limits,
        ConnectionLimits port,
        AccessLog accessLog) {
    public EdgeConfig {
        listen = List.copyOf(listen);
    }
}
