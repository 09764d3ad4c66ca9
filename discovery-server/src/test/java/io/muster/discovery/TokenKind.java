package io.muster.discovery;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RangeRequest;
import io.muster.member.cluster.PublishedCluster;
import io.muster.testing.Eventually;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Both discovery protocols, each at our service and in an ordinary keyspace, which stands for an etcd.
enum TokenKind {
    URL,
    V3,
    ETCD_V2,
    ETCD_V3;

    /// @param listing reads the registrations
    /// @param publication reads the key with the current members
    record Issued(List<String> discovery, Callable<String> listing, Callable<String> publication) {
        List<String> flags(String... more) {
            return Stream.concat(discovery.stream(), Stream.of(more)).toList();
        }

        Optional<PublishedCluster> published() throws Exception {
            return PublishedCluster.parse(publication.call());
        }
    }

    Issued issue(LocalService service, LocalNodes nodes, int size) throws Exception {
        if (this == URL || this == V3) {
            String url = service.newToken(size);
            return this == URL
                    ? ofUrl(service, url)
                    : ofToken(service.server().port(), url.substring(url.lastIndexOf('/') + 1));
        }
        String token = UUID.randomUUID().toString();
        LocalNodes.Place etcd = nodes.place(token);
        LocalNodes.founded(nodes.run(etcd, List.of()));
        if (this == ETCD_V3) {
            V3Keys.putSize(etcd.client(), token, size);
            return ofToken(etcd.client(), token);
        }
        String url = etcd.clientUrl() + "/v2/keys/discovery/" + token;
        HttpRequest put = HttpRequest.newBuilder(URI.create(url + "/_config/size?value=" + size))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        Eventually.await("the size", () -> service.send(put).statusCode() < 300);
        return ofUrl(service, url);
    }

    private static Issued ofUrl(LocalService service, String url) {
        return new Issued(List.of("--discovery=" + url), () -> get(service, url), () -> new ObjectMapper()
                .readTree(get(service, url + "/_cluster"))
                .at("/node/value")
                .asText());
    }

    private static String get(LocalService service, String url) throws Exception {
        return service.send(HttpRequest.newBuilder(URI.create(url)).build()).body();
    }

    private static Issued ofToken(int port, String token) {
        String directory = "/_etcd/registry/" + token;
        return new Issued(
                List.of("--discovery-token=" + token, "--discovery-endpoints=http://127.0.0.1:" + port),
                () -> values(port, directory + "/members/", directory + "/members0"),
                () -> values(port, directory + "/_cluster", ""));
    }

    private static String values(int port, String key, String end) {
        try (V3Keys keys = V3Keys.of(port)) {
            return keys
                    .stub()
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setRangeEnd(ByteString.copyFromUtf8(end))
                            .build())
                    .getKvsList()
                    .stream()
                    .map(found -> found.getValue().toStringUtf8())
                    .collect(Collectors.joining(","));
        }
    }
}
