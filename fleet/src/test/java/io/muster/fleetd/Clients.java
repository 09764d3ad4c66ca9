package io.muster.fleetd;

import io.muster.client.TlsContexts;
import io.muster.client.TlsOptions;
import io.muster.embedded.MusterCluster;
import io.muster.fleetd.store.EtcdConnections;
import io.muster.fleetd.store.KeyspaceClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// fleetd's etcd client, with the settings of the tests.
public final class Clients {
    private Clients() {}

    public static KeyspaceClient of(URI member) {
        return new KeyspaceClient(List.of(member), Duration.ofSeconds(5), Optional.empty(), connections());
    }

    public static EtcdConnections connections() {
        return connections(HttpClient.newHttpClient());
    }

    public static EtcdConnections connections(HttpClient http) {
        return new EtcdConnections(http, new TlsContexts(new TlsOptions("", "", "")), () -> "");
    }

    static KeyspaceClient of(MusterCluster cluster) {
        return of(cluster.clientUrls().getFirst());
    }
}
