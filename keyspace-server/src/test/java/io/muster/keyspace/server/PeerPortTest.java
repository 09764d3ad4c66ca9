package io.muster.keyspace.server;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.v04.MachineChanges;
import io.muster.member.cluster.MachineConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who may change the members by way of the peer port.
class PeerPortTest {
    private static final String JSON = "application/json";

    private final HttpClient http = HttpClient.newHttpClient();
    private Servers servers;
    private Place place;

    @BeforeEach
    void begin(@TempDir Path root) {
        servers = new Servers(root);
        place = servers.place("m");
    }

    @AfterEach
    void stopAll() {
        servers.close();
        http.close();
    }

    @Test
    void nobodyUnlessTheMemberTalksLikeTheFirstGeneration() throws Exception {
        start();
        for (HttpRequest.Builder change : new HttpRequest.Builder[] {
            join("POST", JSON), request("DELETE", "/v2/admin/machines/m", ""), request("PUT", "/v2/admin/config", "{}")
        }) {
            HttpResponse<String> refused = send(change);
            assertEquals(403, refused.statusCode(), refused.body());
            assertTrue(
                    refused.body().contains("--compat 0.4") && refused.body().contains("/v2/members"), refused.body());
        }
        assertEquals(200, send(request("GET", "/v2/admin/machines", "")).statusCode());
        assertEquals(1, servers.members(place).size());
    }

    @Test
    void machinesOfThatGenerationButNoWebPage() throws Exception {
        start("--compat=0.4");
        assertEquals(405, send(join("GET", JSON)).statusCode());
        assertEquals(415, send(join("POST", "text/plain")).statusCode());
        // Browsers can send that, too, without asking first.
        assertEquals(415, send(request("POST", "/join", machine())).statusCode());
        for (HttpRequest.Builder change : new HttpRequest.Builder[] {
            join("POST", JSON), request("DELETE", "/v2/admin/machines/m", ""), request("PUT", "/v2/admin/config", "{}")
        }) {
            HttpResponse<String> refused = send(change.header("Origin", "http://evil.example"));
            assertEquals(403, refused.statusCode(), refused.body());
            assertTrue(refused.body().contains("http://evil.example"), refused.body());
        }
        assertEquals(1, servers.members(place).size());

        // As the original's machines ask, without a type.
        assertEquals(200, send(request("PUT", "/join", machine())).statusCode());
        assertEquals(2, servers.members(place).size());
    }

    @Test
    void onlyRootWhereAccessIsControlled() throws Exception {
        start("--compat=0.4");
        servers.send("PUT", place, "/v2/auth/users/root", JSON, "{\"user\":\"root\",\"password\":\"secret\"}");
        servers.send("PUT", place, "/v2/auth/users/ann", JSON, "{\"user\":\"ann\",\"password\":\"known\"}");
        assertEquals(
                200, servers.send("PUT", place, "/v2/auth/enable", JSON, "").statusCode());

        HttpResponse<String> refused = send(join("POST", JSON));
        assertEquals(401, refused.statusCode(), refused.body());
        assertTrue(refused.body().contains("root"), refused.body());
        assertEquals(401, send(as("ann:known", join("POST", JSON))).statusCode());
        assertEquals(401, send(as("root:guessed", join("POST", JSON))).statusCode());
        assertEquals(401, send(request("DELETE", "/v2/admin/machines/m", "")).statusCode());
        assertEquals(200, send(as("root:secret", join("POST", JSON))).statusCode());
    }

    @Test
    void addressesOfEtcd04OpenOnlyTheAdminApiAndOnlyWithoutAuthentication() throws Exception {
        servers.start(
                place.v04Flags().stream()
                        .filter(flag -> !flag.startsWith("--compat"))
                        .toList(),
                Map.of());
        awaitLeader();
        String config = "{\"activeSize\":5,\"removeDelay\":600,\"syncInterval\":5}";

        assertEquals(config, send(request("PUT", "/v2/admin/config", config)).body());
        assertEquals(config, send(request("GET", "/v2/admin/config", "")).body());
        String stored = new ObjectMapper()
                .readTree(servers.send("GET", place, "/v2/keys/_etcd/config", JSON, "")
                        .body())
                .at("/node/value")
                .asText();
        assertEquals(new MachineConfig(5, 600, 5), MachineConfig.requested(stored));
        assertEquals(
                404, send(request("DELETE", "/v2/admin/machines/other", "")).statusCode());
        assertEquals(403, send(join("POST", JSON)).statusCode());

        servers.send("PUT", place, "/v2/auth/users/root", JSON, "{\"user\":\"root\",\"password\":\"secret\"}");
        servers.send("PUT", place, "/v2/auth/enable", JSON, "");
        assertEquals(403, send(request("PUT", "/v2/admin/config", config)).statusCode());
        assertEquals(403, send(request("DELETE", "/v2/admin/machines/m", "")).statusCode());
    }

    @Test
    void clientTlsKeepsTheAdminApiClosed() throws Exception {
        List<String> flags =
                List.of("--addr=127.0.0.1:4001", "--peer-addr=127.0.0.1:7001", "--cert-file=c", "--key-file=k");

        assertEquals(MachineChanges.REQUESTED, MachineChanges.of(ServerConfig.parse(flags.subList(0, 2), Map.of())));
        assertEquals(MachineChanges.NONE, MachineChanges.of(ServerConfig.parse(flags, Map.of())));
    }

    private void start(String... flags) throws Exception {
        servers.start(place, flags);
        awaitLeader();
    }

    private void awaitLeader() {
        eventually("a leader", () -> {
            try {
                return servers.put(place, "/a", "1") < 300;
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static String machine() {
        return "{\"name\":\"n\",\"raftURL\":\"http://127.0.0.1:1\",\"etcdURL\":\"http://127.0.0.1:2\"}";
    }

    private HttpRequest.Builder join(String method, String type) {
        return request(method, "/join", machine()).header("Content-Type", type);
    }

    private HttpRequest.Builder request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(place.peerUrl() + path)).method(method, BodyPublishers.ofString(body));
    }

    private static HttpRequest.Builder as(String user, HttpRequest.Builder request) {
        String pair = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        return request.header("Authorization", "Basic " + pair);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
