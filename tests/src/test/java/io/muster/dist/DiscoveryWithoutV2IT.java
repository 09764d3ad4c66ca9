package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Our discovery server keeps its tokens in a real etcd that has no v2 API.
@Tag("programs")
class DiscoveryWithoutV2IT {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    private StaticCluster store;
    private ServerProcess server;
    private V2Client discovery;

    @TempDir
    private Path directory;

    @BeforeEach
    void start() throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), SECRET);
        store = StaticCluster.start(Tool.requireEtcd().withoutV2(), directory, 1);
        String address = "127.0.0.1:" + Ports.free(1);
        server = ServerProcess.start(
                "discovery",
                directory,
                Map.of(),
                List.of(
                        Image.current().program("discovery-server").toString(),
                        "--addr",
                        address,
                        "--admin-secret-file",
                        secret.toString(),
                        "--etcd",
                        store.clientUrl(0)));
        discovery = new V2Client("http://" + address);
        Eventually.await("the discovery server", LIMIT, () -> {
            server.requireAlive();
            return discovery.get("/health").ok();
        });
    }

    @AfterEach
    void stop() {
        server.close();
        store.close();
    }

    @Test
    void registrationsFollowTheSameRulesAsAtHome() throws IOException {
        String path = token(2);
        String size = discovery.get(path + "/_config/size").body();
        assertTrue(size.contains("\"value\":\"2\""), size);

        assertEquals(201, register(path, "a1", "n1=http://10.0.0.1:2380").status());
        assertEquals(412, register(path, "a1", "n1=http://10.0.0.1:2380").status());
        V2Client.Reply sameName = register(path, "a2", "n1=http://10.0.0.2:2380");
        assertEquals(400, sameName.status());
        assertTrue(sameName.body().contains("the name n1 is taken"), sameName.body());
        assertEquals(401, discovery.delete(path + "/a1"));
        assertEquals(
                1, discovery.get(path + "/_status").json().path("waitingFor").asInt());
        assertEquals(404, discovery.get("/" + "0".repeat(32)).status());
        assertEquals(
                "n1=http://10.0.0.1:2380",
                discovery
                        .get(path)
                        .json()
                        .path("node")
                        .path("nodes")
                        .path(0)
                        .path("value")
                        .asText());
    }

    /// Members of etcd 3.6 ask the etcd itself, and register there.
    @Test
    void membersOfBothApisFindEachOther() throws Exception {
        String path = token(3);
        register(path, "a1", "n1=http://10.0.0.1:2380");
        String registry = "/_etcd/registry" + path;
        assertEquals("n1=http://10.0.0.1:2380", read(registry + "/members/a1"));
        assertEquals("3", read(registry + "/_config/size"));

        long next = discovery
                        .get(path)
                        .json()
                        .path("node")
                        .path("nodes")
                        .path(0)
                        .path("modifiedIndex")
                        .asLong()
                + 1;
        URI wait = URI.create(discovery.base() + path + "?recursive=true&wait=true&waitIndex=" + next);
        try (HttpClient http = HttpClient.newHttpClient();
                // the head comes when the wait has begun
                InputStream told = http.send(HttpRequest.newBuilder(wait).build(), BodyHandlers.ofInputStream())
                        .body()) {
            store.process(0).kill();
            store.restart(0);
            store.awaitHealthy();
            call(
                    "kv/put",
                    "{\"key\":\"" + base64(registry + "/members/b2") + "\",\"value\":\""
                            + base64("n2=http://10.0.0.2:2380") + "\"}");

            String event = new String(told.readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(event.contains("\"key\":\"/_etcd/registry" + path + "/b2\""), event);
        }
        assertTrue(discovery.get(path).body().contains("n2=http://10.0.0.2:2380"));
    }

    @Test
    void expiredTokenLeavesNothingBehind() throws Exception {
        String path = token(1);
        register(path, "a1", "n1=http://10.0.0.1:2380");
        HttpRequest expire = HttpRequest.newBuilder(URI.create(discovery.base() + "/admin/tokens" + path + "/expire"))
                .header("Authorization", "Bearer " + SECRET)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertEquals(2, http.send(expire, BodyHandlers.ofString()).statusCode() / 100);
        }

        assertEquals(404, discovery.get(path).status());
        assertEquals("", read("/_etcd/registry" + path + "/members/a1"));
        assertEquals("", read("/_etcd/registry" + path + "/_config/size"));
    }

    @Test
    void threeNodesMeet() throws IOException {
        List<String> ours = List.of(Image.current().program("keyspace-server").toString());
        String url = discovery.get("/new?size=3").body();
        List<BornMember> nodes = new ArrayList<>();
        try {
            for (String name : List.of("zeta", "10", "core")) {
                nodes.add(BornMember.start(ours, directory, name, url));
            }
            nodes.forEach(BornMember::awaitHealthy);
        } finally {
            nodes.forEach(BornMember::close);
        }
    }

    private String token(int size) throws IOException {
        String url = discovery.get("/new?size=" + size).body();
        return url.substring(url.lastIndexOf('/'));
    }

    private V2Client.Reply register(String path, String id, String value) throws IOException {
        return discovery.put(path + "/" + id + "?prevExist=false", value);
    }

    private String read(String key) throws IOException {
        String value = call("kv/range", "{\"key\":\"" + base64(key) + "\"}")
                .json()
                .path("kvs")
                .path(0)
                .path("value")
                .asText();
        return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    }

    private V2Client.Reply call(String method, String json) throws IOException {
        return store.client(0).postJson("/v3/" + method, json);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
