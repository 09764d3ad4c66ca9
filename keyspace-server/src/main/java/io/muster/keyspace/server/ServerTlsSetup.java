package io.muster.keyspace.server;

import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.config.ServerUrl;
import io.muster.keyspace.server.process.OffsetClock;
import io.muster.keyspace.server.process.StartFailure;
import io.muster.keyspace.server.tls.ClientTls;
import io.muster.keyspace.server.tls.SelfSigned;
import io.muster.keyspace.server.tls.ServerTls;
import io.muster.keyspace.server.tls.TlsFiles;
import io.muster.keyspace.server.tls.TlsSettings;
import io.muster.keyspace.server.tls.UnusableTls;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The TLS of a server: of its ports, and of its connections to members.
///
/// @param clients null when no client port uses TLS
/// @param peers null when no peer port uses TLS
record ServerTlsSetup(@Nullable ServerTls clients, @Nullable ServerTls peers, ClientTls toPeers) {
    private static final TlsFiles NO_FILES = new TlsFiles(null, null, List.of());

    /// Reads the files, or creates self-signed ones if configured.
    ///
    /// @throws StartFailure naming the file, and the certificate if there is one
    static ServerTlsSetup of(ServerConfig config) throws StartFailure {
        try {
            ServerTls clients = listening(
                    config.clientTls(),
                    config.addresses().listenOutside(),
                    config.dataDir().resolve("fixtures/client"));
            Path own = config.dataDir().resolve("fixtures/peer");
            ServerTls peers = listening(
                    config.peerTls(),
                    config.mode() == ServerMode.PROXY
                            ? List.of()
                            : config.addresses().listenPeers(),
                    own);
            TlsFiles files = config.peerTls().files();
            ClientTls toPeers = config.peerTls().selfSigned()
                    ? ClientTls.believingAnybody(NO_FILES)
                    : ClientTls.of(files == null ? NO_FILES : files);
            return new ServerTlsSetup(clients, peers, toPeers);
        } catch (UnusableTls e) {
            throw new StartFailure("cannot speak TLS: " + e.line(), e);
        }
    }

    private static @Nullable ServerTls listening(TlsSettings settings, List<ServerUrl> endpoints, Path own)
            throws UnusableTls {
        if (endpoints.stream().noneMatch(ServerUrl::secure)) {
            return null;
        }
        TlsFiles files = settings.selfSigned() ? selfSigned(endpoints, own, settings.files()) : settings.files();
        if (files == null) {
            throw new IllegalStateException("TLS without files for " + endpoints);
        }
        return ServerTls.of(files, settings.clientsShowCertificates());
    }

    private static TlsFiles selfSigned(List<ServerUrl> endpoints, Path own, @Nullable TlsFiles given)
            throws UnusableTls {
        List<String> hosts = endpoints.stream()
                .map(ServerUrl::host)
                .flatMap(host -> host.isEmpty() ? Stream.of("localhost", "127.0.0.1") : Stream.of(host))
                .distinct()
                .toList();
        TlsFiles made = SelfSigned.in(own, hosts, OffsetClock.ofProcess());
        return new TlsFiles(made.certificate(), made.key(), given == null ? List.of() : given.authorities());
    }
}
