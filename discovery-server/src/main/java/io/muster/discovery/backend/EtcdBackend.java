package io.muster.discovery.backend;

import io.muster.consensus.RaftStatus;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.EtcdClient;
import io.muster.http.client.ProxyRules;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.Keyspace;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// The keyspace of an external etcd of any version. The first request opens the first connection.
final class EtcdBackend implements Backend {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    // An etcd reports a failed write after 7 s.
    private static final EtcdAccess.Limits LIMITS =
            new EtcdAccess.Limits(CONNECT_LIMIT, Duration.ofSeconds(8), Duration.ofSeconds(10), Duration.ofSeconds(5));

    private final List<URI> urls;
    private final WebClient http;
    private final SpokenApi keyspace;

    /// @param urls scheme, host and port of its members; they are tried in turn
    /// @param tls secures connections to `https` URLs
    EtcdBackend(List<URI> urls, ClientTls tls) {
        this.urls = List.copyOf(urls);
        this.http = new WebClient(tls, ProxyRules.NONE, CONNECT_LIMIT);
        EtcdAccess access = new EtcdAccess(urls, tls::context, null, LIMITS);
        this.keyspace = new SpokenApi(new EtcdKeyspace(urls, http), () -> new V3Keyspace(new EtcdClient(access)));
    }

    @Override
    public Keyspace keyspace() {
        return keyspace;
    }

    @Override
    public long clusterId() {
        return keyspace.clusterId();
    }

    @Override
    public RaftStatus status() {
        return keyspace.status();
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public boolean runsMaintenance() {
        return true;
    }

    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public String description() {
        return "etcd \"" + urls.stream().map(URI::toString).collect(Collectors.joining(",")) + "\"";
    }

    @Override
    public void close() {
        keyspace.close();
        http.close();
    }
}
