package io.muster.keyspace.server;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.LocalTls;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Servers that share a cluster secret, each with its own copy of the file. Requests hold the secret too.
final class SecureServers implements AutoCloseable {
    final SecretRing ring = newRing();
    final Servers servers;

    private final Path root;

    SecureServers(Path root) throws UnusableTls {
        this.root = root;
        this.servers = new Servers(root, client(issue(new CertifiedClient.Holder())));
    }

    static SecretRing newRing() {
        return new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
    }

    static HttpClient client(TlsIdentity identity) throws UnusableTls {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(identity.context(_ -> {}))
                .build();
    }

    TlsIdentity issue(CertifiedClient client) {
        return ring.issue(client, Instant.now(), Duration.ofDays(1));
    }

    Place place(String name) throws IOException {
        Place place = servers.place(name).secured();
        Files.writeString(secretFile(place), ring.reveal());
        return place;
    }

    Path secretFile(Place place) {
        return root.resolve(place.name() + ".secret");
    }

    LocalTls localTls(Place place) {
        return new LocalTls(root.resolve(place.name() + ".tls"));
    }

    String[] flags(Place place, String... more) {
        return Stream.concat(
                        Stream.of(
                                "--cluster-secret-file=" + secretFile(place),
                                "--local-tls-dir=" + localTls(place).directory()),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    KeyspaceServer start(Place place, String... more) throws StartFailure, InterruptedException {
        return servers.start(place, flags(place, more));
    }

    /// Starts a static cluster, and waits until each member takes writes and is listed with its client URL.
    List<KeyspaceServer> startCluster(Place... places) throws StartFailure, InterruptedException {
        List<KeyspaceServer> started = new ArrayList<>();
        for (Place place : places) {
            started.add(start(place, initialCluster(places)));
        }
        for (Place place : places) {
            awaitWrite(place);
            Eventually.await("client URLs", () -> servers.members(place).stream()
                    .noneMatch(member -> member.clientUrls().isEmpty()));
        }
        return started;
    }

    ProxyServer startProxy(Place place, Place... members) throws StartFailure, InterruptedException {
        return servers.startProxy(place, flags(place, "--proxy=on", initialCluster(members)));
    }

    void awaitWrite(Place place) {
        Eventually.await("a write to " + place.name(), () -> servers.put(place, "/ready", place.name()) / 100 == 2);
    }

    static String initialCluster(Place... places) {
        return Stream.of(places).map(Place::listed).collect(Collectors.joining(",", "--initial-cluster=", ""));
    }

    @Override
    public void close() {
        servers.close();
    }
}
