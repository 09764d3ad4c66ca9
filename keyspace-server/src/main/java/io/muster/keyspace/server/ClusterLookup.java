package io.muster.keyspace.server;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.DiscoveryJoin;
import io.muster.keyspace.server.bootstrap.KnownCluster;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.token.RemoteToken;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.PublishedCluster;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the configured source of a cluster's members, and changes nothing.
public final class ClusterLookup {
    /// For a decision that missing addresses would make wrong.
    static final int ATTEMPTS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterStart.class);

    private ClusterLookup() {}

    /// Empty while the discovery token is not full.
    static Optional<KnownCluster> peek(ServerConfig config) throws StartFailure, InterruptedException {
        Optional<InitialCluster> initial = initial(config, LOG::info);
        if (initial.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(published(config, ATTEMPTS)
                .map(found -> new KnownCluster(initial.get(), found.clusterId(), found.peerUrls()))
                .orElseGet(() -> new KnownCluster(initial.get())));
    }

    /// The initial members; empty while the discovery token is not full.
    static Optional<InitialCluster> initial(ServerConfig config, Consumer<String> notice)
            throws StartFailure, InterruptedException {
        return switch (config.source()) {
            case ClusterSource.Listed listed -> Optional.of(listed.cluster());
            case ClusterSource.DnsRecords recorded -> Optional.of(ClusterStart.lookUp(config, recorded));
            case ClusterSource.Token token -> TokenDiscovery.peek(config, token, notice);
            case ClusterSource.Discovery discovered -> {
                try (WebClient http = BootstrapHttp.open(Optional.ofNullable(discovered.proxy()))) {
                    yield DiscoveryJoin.peek(http, Thread::sleep, notice, discovered.url(), config.member(0));
                } catch (IllegalArgumentException e) {
                    throw new StartFailure(String.valueOf(e.getMessage()), e);
                }
            }
            case ClusterSource.Alone _, ClusterSource.V04Peers _ ->
                throw new StartFailure(
                        "cannot join: --join=auto needs --initial-cluster or the discovery of etcd 2 or 3; set one, or name client URLs in --join");
        };
    }

    static boolean hasToken(ServerConfig config) {
        return config.source() instanceof ClusterSource.Discovery || config.source() instanceof ClusterSource.Token;
    }

    /// The members that the cluster has published at its token. Empty without a token, and if they cannot be read.
    ///
    /// @param attempts how often to ask a service that does not respond
    public static Optional<PublishedCluster> published(ServerConfig config, int attempts) throws InterruptedException {
        Optional<RemoteToken> token = RemoteToken.of(config);
        if (token.isEmpty()) {
            return Optional.empty();
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return PublishedCluster.parse(
                        token.get().read(TokenKey.CLUSTER).get().text());
            } catch (ExecutionException e) {
                TokenFailure failure = TokenFailure.of(e);
                if (attempt >= attempts || failure.kind() != TokenFailure.Kind.UNAVAILABLE) {
                    LOG.info("discovery: cannot read the cluster's current addresses: {}", failure.reason());
                    return Optional.empty();
                }
            }
            Thread.sleep(Duration.ofSeconds(attempt));
        }
    }
}
