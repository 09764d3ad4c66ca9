package io.muster.keyspace.server;

import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.DiscoveryJoin;
import io.muster.keyspace.server.bootstrap.KnownCluster;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.cluster.BootstrapHttp;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the configured source of a cluster's members, and changes nothing.
final class ClusterLookup {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterStart.class);

    private ClusterLookup() {}

    /// Empty while the discovery token is not full.
    static Optional<KnownCluster> peek(ServerConfig config) throws StartFailure, InterruptedException {
        return switch (config.source()) {
            case ClusterSource.Listed listed -> Optional.of(new KnownCluster(listed.cluster()));
            case ClusterSource.DnsRecords recorded ->
                Optional.of(new KnownCluster(ClusterStart.lookUp(config, recorded)));
            case ClusterSource.Token token -> TokenDiscovery.peek(config, token).map(KnownCluster::new);
            case ClusterSource.Discovery discovered -> {
                try (WebClient http = BootstrapHttp.open(Optional.ofNullable(discovered.proxy()))) {
                    yield DiscoveryJoin.peek(http, Thread::sleep, LOG::info, discovered.url(), config.member(0))
                            .map(KnownCluster::new);
                } catch (IllegalArgumentException e) {
                    throw new StartFailure(String.valueOf(e.getMessage()), e);
                }
            }
            case ClusterSource.Alone _, ClusterSource.V04Peers _ ->
                throw new StartFailure(
                        "cannot join: --join=auto needs --initial-cluster or the discovery of etcd 2 or 3; set one, or name client URLs in --join");
        };
    }
}
