package io.muster.discovery.backend;

import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.ServerTls;
import io.muster.http.tls.TlsSettings;
import io.muster.member.peer.PeerPort;
import java.net.InetAddress;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The port at which a server replicates its tokens with the others.
final class ReplicationPort {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicationPort.class);
    private static final TlsFiles NO_FILES = new TlsFiles(null, null, List.of());

    private ReplicationPort() {}

    /// Reads the files, and warns of unencrypted traffic over a network.
    ///
    /// @throws StartFailure naming the file that cannot be used
    static PeerPort of(BackendConfig.Replicated replicated) throws StartFailure {
        warnOfClearText(replicated);
        TlsSettings settings = replicated.tls();
        TlsFiles files = settings.files() == null ? NO_FILES : settings.files();
        try {
            ServerTls tls = replicated.listen().stream().anyMatch(ServerUrl::secure)
                    ? ServerTls.of(files, settings.clientsShowCertificates())
                    : null;
            return PeerPort.of(
                    replicated.listen().stream()
                            .map(url -> new PeerPort.Listen(url.socketAddress(), url.secure() ? tls : null))
                            .toList(),
                    ClientTls.of(files));
        } catch (UnusableTls e) {
            throw new StartFailure("cannot speak TLS with the other servers: " + e.line(), e);
        }
    }

    private static void warnOfClearText(BackendConfig.Replicated replicated) {
        List<String> clear = replicated.cluster().members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .map(ServerUrl::parse)
                .filter(url -> !url.secure() && !isLoopback(url.host()))
                .map(ServerUrl::text)
                .toList();
        if (!clear.isEmpty()) {
            LOG.warn(
                    "the traffic between discovery servers to {} is not encrypted: the network can read every token,"
                            + " and every host that reaches these addresses can change them; use https:// in --initial-cluster,"
                            + " with --peer-cert-file, --peer-key-file, --peer-trusted-ca-file and"
                            + " --peer-client-cert-auth",
                    String.join(", ", clear));
        }
    }

    // This must look up no name.
    private static boolean isLoopback(String host) {
        try {
            return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
