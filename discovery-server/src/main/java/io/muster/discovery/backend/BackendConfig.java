package io.muster.discovery.backend;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.TlsSettings;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The configured place for tokens.
public sealed interface BackendConfig {
    /// An embedded keyspace of this server alone.
    record Standalone(Path dataDir) implements BackendConfig {}

    /// A keyspace that this server replicates with others.
    ///
    /// @param self this server, one of `cluster`
    /// @param cluster all the servers
    /// @param listen the addresses for the other servers
    /// @param tls the files for addresses with TLS
    /// @param maxClusterVersion the highest cluster version that this server supports
    record Replicated(
            Path dataDir,
            MemberInfo self,
            InitialCluster cluster,
            List<ServerUrl> listen,
            TlsSettings tls,
            int maxClusterVersion)
            implements BackendConfig {
        public Replicated {
            listen = List.copyOf(listen);
        }
    }

    /// The keyspace of an external etcd.
    ///
    /// @param urls scheme, host and port of its members
    /// @param tls the files for members with TLS; empty for the runtime's authorities
    record External(List<URI> urls, Optional<TlsFiles> tls) implements BackendConfig {
        public External {
            urls = List.copyOf(urls);
        }
    }

    /// Opens the keyspace.
    ///
    /// @param meters collects the figures of log and disk, if any, under etcd's names
    /// @throws StartFailure when the keyspace cannot be used
    default Backend open(MeterRegistry meters) throws StartFailure, InterruptedException {
        return switch (this) {
            case Standalone standalone -> EmbeddedBackend.standalone(standalone.dataDir(), meters);
            case Replicated replicated -> EmbeddedBackend.replicated(replicated, meters);
            case External external -> new EtcdBackend(external.urls(), tls(external.tls()));
        };
    }

    private static ClientTls tls(Optional<TlsFiles> files) throws StartFailure {
        try {
            return ClientTls.of(files.orElse(new TlsFiles(null, null, List.of())));
        } catch (UnusableTls e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }
}
