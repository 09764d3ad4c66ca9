package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpRequest;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers that start from settings of etcd 3.
@Tag("integration")
class EtcdSettingsTest {
    @TempDir
    Path dir;

    private Servers servers;

    @BeforeEach
    void open() {
        servers = new Servers(dir);
    }

    @AfterEach
    void close() {
        servers.close();
    }

    @Test
    void configFileVariableDoesNotAbandonDataThatWasWrittenWithoutIt() throws Exception {
        Place before = servers.place("a");
        KeyspaceServer earlier = servers.start(before, "--auto-compaction-retention=1", "--metrics=basic");
        Eventually.await("a write", () -> servers.put(before, "/k", "kept") / 100 == 2);
        earlier.close();
        Map<String, String> elsewhere = Map.of("ETCD_CONFIG_FILE", file(before.withData(dir.resolve("other"))));

        StartFailure refusal = assertThrows(StartFailure.class, () -> servers.start(before.flags(), elsewhere));

        assertTrue(refusal.toString().contains("'data-dir: " + before.dataDir() + "'"), refusal.toString());
        assertFalse(Files.exists(dir.resolve("other")));
        servers.start(before.flags(), Map.of("ETCD_CONFIG_FILE", file(before)));
        Eventually.await(
                "the key",
                () -> servers.get(before.clientUrl() + "/v2/keys/k").body().contains("kept"));
    }

    @Test
    void disabledV2LeavesOnlyMonitoring() throws Exception {
        Place member = servers.place("a");
        Place proxy = servers.place("p");
        servers.start(member, "--enable-v2=false", "--fleet-lock");
        servers.startProxy(proxy, "--proxy=on", "--enable-v2=false", "--initial-cluster=" + member.listed());

        for (Place place : List.of(member, proxy)) {
            for (String path : List.of("/health", "/version", "/metrics", "/readyz")) {
                Eventually.await(
                        path, () -> servers.get(place.clientUrl() + path).statusCode() == 200);
            }
            assertEquals(404, servers.put(place, "/k", "v"));
            for (String path : List.of("/v2/members", "/v1/pre-reboot", "/config/local/log")) {
                assertEquals(
                        404,
                        servers.send("POST", place, path, "application/json", "{}")
                                .statusCode(),
                        path);
            }
            for (String path : List.of(
                    "/keys",
                    "/log-in",
                    "/v2/keys/",
                    "/%762/keys/",
                    "/v2/members",
                    "/v2/machines",
                    "/v2/auth/enable",
                    "/v2/stats/self",
                    "/v2/snapshot",
                    "/v2/config/local/proxy")) {
                HttpRequest request = HttpRequest.newBuilder(URI.create(place.clientUrl() + path))
                        .header("Accept", "text/html")
                        .build();
                assertEquals(404, servers.send(request).statusCode(), path);
            }
        }
        assertEquals(404, servers.get(member.peerUrl() + "/v2/admin/machines").statusCode());
    }

    @Test
    void membersAndProxyTalkOverUnixSockets() throws Exception {
        Place a = servers.place("a");
        Place b = servers.place("b");
        Place proxy = servers.place("p");
        String cluster = "--initial-cluster=a=unixs://" + peerSocket(a) + ",b=unixs://" + peerSocket(b);
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(clientSocket(a)));
        }
        for (Place member : List.of(a, b)) {
            servers.start(member, onSockets(member, cluster));
        }
        servers.startProxy(proxy, "--proxy=on", "--peer-auto-tls", cluster);

        Eventually.await("a write", () -> servers.put(proxy, "/k", "through") / 100 == 2);
        for (Place member : List.of(a, b)) {
            Eventually.await(
                    "the key",
                    Duration.ofMinutes(1),
                    () -> get(clientSocket(member), "/v2/keys/k"),
                    response -> response.contains("through"));
        }
        StartFailure inUse = assertThrows(
                StartFailure.class, () -> servers.start(a.withData(dir.resolve("second")), onSockets(a, cluster)));
        assertTrue(inUse.toString().contains("cannot listen on unix://"), inUse.toString());
        servers.close();
        assertFalse(Files.exists(clientSocket(a)) || Files.exists(peerSocket(a)));
    }

    @Test
    void socketNeverReplacesAnotherFile() throws Exception {
        Place place = servers.place("a");
        Path file = Files.writeString(dir.resolve("notes"), "kept");
        ServerConfig config = ServerConfig.parse(place.flags("--listen-client-urls=unix://" + file), Map.of());

        StartFailure refusal = assertThrows(StartFailure.class, () -> RunningServer.start(config));

        assertTrue(refusal.toString().contains("is not a socket"), refusal.toString());
        assertEquals("kept", Files.readString(file));
    }

    private String[] onSockets(Place member, String cluster) {
        return new String[] {
            "--listen-client-urls=unix://" + clientSocket(member),
            "--advertise-client-urls=unix://" + clientSocket(member),
            "--listen-peer-urls=unixs://" + peerSocket(member),
            "--initial-advertise-peer-urls=unixs://" + peerSocket(member),
            "--peer-auto-tls",
            cluster
        };
    }

    private Path clientSocket(Place member) {
        return dir.resolve(member.name() + ".sock");
    }

    // etcd's form of a peer URL is a file in the working directory.
    private static Path peerSocket(Place member) {
        return Path.of("localhost:" + member.peer());
    }

    private static String get(Path socket, String path) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(StandardCharsets.UTF_8.encode("GET " + path + " HTTP/1.0\r\n\r\n"));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String file(Place place) throws IOException {
        String text = place.flags().stream()
                .map(flag -> flag.substring(2).replaceFirst("=", ": "))
                .collect(Collectors.joining("\n"));
        return Files.writeString(dir.resolve("etcd.yml"), text).toString();
    }
}
