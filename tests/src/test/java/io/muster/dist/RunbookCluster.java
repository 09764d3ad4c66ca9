package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.V2Client;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.testing.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Three machines with TLS and both kinds of authentication, and a client that remembers each acknowledged write.
final class RunbookCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String LOGIN = "{\"name\":\"root\",\"password\":\"secret\"}";

    final List<RunbookMachine> machines;
    private final HttpClient http;
    private final Set<String> acknowledged = new TreeSet<>();

    RunbookCluster(Path directory) throws UnusableTls {
        TestAuthority ca = new TestAuthority("ca");
        ca.write(directory.resolve("ca.crt"));
        // The certificate is in the last quarter of its lifetime, so doctor warns of its expiry.
        ca.issue("member", "EC", Instant.now().plus(Duration.ofHours(6)))
                .write(directory.resolve("member.crt"), directory.resolve("member.key"), true);
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(new TlsFiles(null, null, directory.resolve("ca.crt")).context())
                .build();
        machines = Stream.of("m1", "m2", "m3")
                .map(name -> new RunbookMachine(name, directory))
                .toList();
        machines.forEach(machine -> machine.settings.put("ETCD_INITIAL_CLUSTER", peers()));
        publishUrls();
    }

    void bootstrap(String command) {
        machines.forEach(machine -> machine.start(command));
        awaitMembers(machines);
        RunbookMachine first = machines.getFirst();
        request(first, "POST", "/v3/auth/user/add", LOGIN, "");
        request(first, "POST", "/v3/auth/role/add", "{\"name\":\"root\"}", "");
        request(first, "POST", "/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}", "");
        // v3 authentication would close an unused v2 API.
        v2(first, "PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"secret\"}");
        request(first, "POST", "/v3/auth/enable", "{}", "");
        v2(first, "PUT", "/v2/auth/enable", "");
        v2(first, "DELETE", "/v2/auth/roles/guest", "");
        write(first);
        assertIntact(machines);
    }

    String peers() {
        return machines.stream()
                .map(machine -> machine.name + "=" + machine.peerUrl())
                .collect(Collectors.joining(","));
    }

    /// Sets the runbooks' variables to the present addresses.
    void publishUrls() {
        String clients = machines.stream().map(RunbookMachine::clientUrl).collect(Collectors.joining(","));
        machines.forEach(machine -> machine.settings.putAll(Map.of("CLIENT_URLS", clients, "NEW_PEERS", peers())));
    }

    /// Writes ten keys with each API.
    void write(RunbookMachine via) {
        String token = logIn(via);
        for (int i = 0; i < 10; i++) {
            String key = "key" + acknowledged.size();
            v2(via, "PUT", "/v2/keys/load/" + key + "?value=1", "");
            request(via, "POST", "/v3/kv/put", "{\"key\":\"" + base64(key) + "\"}", token);
            acknowledged.add(key);
        }
    }

    /// Checks that exactly these machines form a cluster, and that each has exactly the acknowledged keys.
    void assertIntact(List<RunbookMachine> members) {
        awaitMembers(members);
        for (RunbookMachine machine : members) {
            JsonNode v2 =
                    v2(machine, "GET", "/v2/keys/load?quorum=true", "").json().at("/node/nodes");
            assertEquals(
                    acknowledged.stream().map(key -> "/load/" + key).collect(Collectors.toSet()),
                    Set.copyOf(v2.findValuesAsText("key")),
                    machine.name);
            JsonNode v3 = request(
                            machine,
                            "POST",
                            "/v3/kv/range",
                            "{\"key\":\"AA==\",\"range_end\":\"AA==\"}",
                            logIn(machine))
                    .json();
            assertEquals(
                    acknowledged.stream().map(RunbookCluster::base64).toList(),
                    v3.findValuesAsText("key"),
                    machine.name);
        }
    }

    /// Checks that a runbook was followed to its end, and that `doctor` warns only of expiring certificates.
    void assertDone(Runbook runbook) {
        runbook.assertAllRun();
        assertIntact(machines);
        Eventually.await(
                "no problems",
                LIMIT,
                () -> machines.getFirst().run("etcdctl --endpoints \"$CLIENT_URLS\" doctor"),
                done -> done.exitCode() == 0
                        && done.output()
                                .lines()
                                .filter(line -> line.startsWith("warning: "))
                                .allMatch(line -> line.contains("expires")));
    }

    /// The member list, with IDs and URLs.
    JsonNode members(RunbookMachine via) {
        return v2(via, "GET", "/v2/members", "").json().path("members");
    }

    V2Client.Reply v2(RunbookMachine via, String method, String path, String body) {
        return request(via, method, path, body, "Basic " + base64("root:secret"));
    }

    private void awaitMembers(List<RunbookMachine> members) {
        for (RunbookMachine machine : members) {
            Eventually.await(
                    "all members on " + machine.name,
                    LIMIT,
                    () -> {
                        members.forEach(each -> each.member().requireAlive());
                        v2(machine, "GET", "/health", "");
                        return members(machine);
                    },
                    listed -> listed.size() == members.size()
                            && members.stream()
                                    .flatMap(each -> Stream.of(each.clientUrl(), each.peerUrl()))
                                    .allMatch(listed.toString()::contains));
        }
    }

    private String logIn(RunbookMachine via) {
        return request(via, "POST", "/v3/auth/authenticate", LOGIN, "")
                .json()
                .path("token")
                .asText();
    }

    // A repeated request may find that its first attempt has succeeded.
    private V2Client.Reply request(RunbookMachine via, String method, String path, String body, String authorization) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(via.clientUrl() + path))
                .timeout(Duration.ofSeconds(20))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return Eventually.await(
                method + " " + path + " on " + via.name,
                LIMIT,
                () -> {
                    via.member().requireAlive();
                    HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                    return new V2Client.Reply(response.statusCode(), response.body());
                },
                reply -> reply.ok() || (path.contains("/auth/") && reply.body().contains("already")));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        machines.forEach(RunbookMachine::kill);
        http.shutdownNow();
    }
}
