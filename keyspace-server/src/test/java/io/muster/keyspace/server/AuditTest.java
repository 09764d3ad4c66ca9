package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import io.muster.traffic.audit.AuditQuery;
import io.muster.traffic.audit.AuditReader;
import io.muster.traffic.audit.AuditSearch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The lines that requests to a member cause. Every value and password here contains `SECRET`.
@Tag("integration")
class AuditTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path root;

    private Servers servers;
    private Place place;
    private Path file;

    @BeforeEach
    void prepare() {
        servers = new Servers(root);
        place = servers.place("m");
        file = root.resolve("audit.log");
    }

    @AfterEach
    void stop() throws IOException {
        servers.close();
        if (Files.isRegularFile(file)) {
            assertFalse(Files.readString(file).matches("(?s).*(SECRET|U0VDUkVU).*"), Files.readString(file));
        }
    }

    @Test
    void v2WritesAdministrationAndDenials() throws Exception {
        start("--fleet-lock");
        send("PUT", "/v2/keys/d/a?value=SECRET&ttl=500", "");
        send("PUT", "/v2/keys/d/a?value=SECRET&prevValue=SECRET2", "");
        String created = JSON.readTree(
                        send("POST", "/v2/keys/d?value=SECRET", "").body())
                .at("/node/key")
                .asText();
        send("GET", "/v2/keys/d/a", "");
        send("DELETE", "/v2/keys/d?recursive=true", "");
        send(
                "POST",
                "/v1/pre-reboot",
                "{'client_params':{'id':'box','group':'default'}}",
                "fleet-lock-protocol",
                "true");
        send("PUT", "/v2/auth/users/root", "{'user':'root','password':'SECRET'}");
        send("PUT", "/v2/auth/enable", "");
        send("PUT", "/v2/auth/roles/guest", "{'role':'guest','revoke':{'kv':{'read':['/*']}}}", basic("root:SECRET"));
        send("GET", "/v2/keys/d?wait=true&recursive=true", "", basic("eve:SECRET"));
        String[] form = {"Accept", "text/html", "Content-Type", "application/x-www-form-urlencoded"};
        send("POST", "/log-in", "name=root&password=SECRET2", form);
        String cookie = send("POST", "/log-in", "name=root&password=SECRET", form)
                .headers()
                .firstValue("Set-Cookie")
                .orElseThrow()
                .split(";", -1)[0];
        send(
                "POST",
                "/keys",
                "action=create&name=page&value=SECRET",
                form[0],
                form[1],
                form[2],
                form[3],
                "Cookie",
                cookie);

        assertLines(
                "PUT /v2/keys ok [{action:put,key:/d/a,ttl:500}]",
                "PUT /v2/keys failed [{action:put,key:/d/a}] Compare failed",
                "POST /v2/keys ok [{action:put,key:" + created + "}]",
                "DELETE /v2/keys ok [{action:delete,key:/d,recursive:true,deleted:2}]",
                // The first request creates the semaphore, and then takes a slot.
                "POST /v1/pre-reboot ok [{action:put,key:/coreos.com/updateengine/rebootlock/semaphore}] {holder:box}",
                "POST /v1/pre-reboot ok [{action:put,key:/coreos.com/updateengine/rebootlock/semaphore}] {holder:box}",
                "POST /v1/pre-reboot ok [{action:put,key:/coreos.com/updateengine/rebootlock/_members/box,ttl:604800}] {holder:box}",
                "PUT /v2/auth/users/root ok {user:root}",
                "PUT /v2/auth/enable ok",
                "root PUT /v2/auth/roles/guest ok {role:guest,revoke.kv.read:/*}",
                "GET /v2/keys denied [{action:read,key:/d,recursive:true}] {wait:true,claimedUser:eve} HTTP 401",
                "POST /log-in denied {claimedUser:root} HTTP 403",
                "root POST /log-in ok {claimedUser:root}",
                "root POST /keys ok [{action:put,key:/page}]");
        JsonNode first = lines().getFirst();
        assertEquals("127.0.0.1", first.path("address").asText());
        assertEquals("m", first.path("member").asText());
        assertTrue(first.path("index").asLong() > 0, first::toString);
    }

    @Test
    void v3WritesWithTheBranchThatRanAndTheEndOfLeases() throws Exception {
        start();
        v3("kv/put", "{'key':<a/1>,'value':<SECRET>}");
        v3("kv/put", "{'key':<a/2>,'value':<" + "SECRET".repeat(150_000) + ">}");
        v3(
                "kv/txn",
                "{'compare':[{'key':<a/1>,'target':'VALUE','value':<SECRET2>}],"
                        + "'success':[{'request_put':{'key':<no>}}],"
                        + "'failure':[{'request_txn':{'success':[{'request_delete_range':"
                        + "{'key':<a/>,'range_end':<a0>,'prev_kv':true}}],'failure':[{'request_put':{'key':<no>}}]}}]}");
        v3("kv/txn", "{'success':[{'request_txn':{'success':[{'request_delete_range':{'key':<a/1>}}]}}]}");
        v3("maintenance/alarm", "{'action':'DEACTIVATE','alarm':'NOSPACE','memberID':255}");
        v3("lease/grant", "{'ID':17,'TTL':600}");
        v3("lock/lock", "{'name':<l>,'lease':17}");
        v3("lease/revoke", "{'ID':17}");
        v3("lease/grant", "{'ID':18,'TTL':2}");

        assertLines(
                "KV/Put ok [{action:put,key:a/1}]",
                "KV/Put ok [{action:put,key:a/2}]",
                "KV/Txn ok [{action:delete,key:a/,rangeEnd:a0,deleted:2}] {branch:failure}",
                "KV/Txn ok [{action:delete,key:a/1,deleted:0}] {branch:success}",
                "Maintenance/Alarm ok {action:DEACTIVATE,memberID:ff,alarm:NOSPACE}",
                "Lease/LeaseGrant ok {lease:0000000000000011,ttl:600}",
                "Lock/Lock ok [{action:put,key:l/11,lease:0000000000000011}]",
                "Lease/LeaseRevoke ok [{action:delete,key:l/11,deleted:1}] {lease:0000000000000011}",
                "Lease/LeaseGrant ok {lease:0000000000000012,ttl:2}",
                "Lease/LeaseExpire ok {lease:0000000000000012}");
        assertEquals(4, lines().get(2).path("revision").asLong());
        assertEquals(6, lines().getLast().path("revision").asLong());
    }

    @Test
    void aMemberNamesTheKeysOfLeasesAndTtlsThatEndElsewhere() throws Exception {
        Place other = servers.place("other");
        String cluster = SecureServers.initialCluster(place, other);
        servers.start(other, cluster);
        start(cluster);
        place = other;
        Eventually.await("v3", () -> v3("kv/range", "{'key':<a>}").contains("revision"));
        v3("lease/grant", "{'ID':17,'TTL':600}");
        for (int i = 0; i < 300; i += 100) {
            String puts = IntStream.range(i, i + 100)
                    .mapToObj(n -> "{'request_put':{'key':<l/%03d>,'lease':17}}".formatted(n))
                    .collect(Collectors.joining(","));
            v3("kv/txn", "{'success':[" + puts + "]}");
        }
        v3("lease/revoke", "{'ID':17}");
        send("PUT", "/v2/keys/d/e/f?value=SECRET", "");
        send("PUT", "/v2/keys/d?dir=true&prevExist=true&ttl=1", "");

        Eventually.await("the lines", () -> lines().size() == 2);
        List<JsonNode> lines = lines().stream()
                .sorted(Comparator.comparing(line -> line.path("api").asText()))
                .toList();
        assertEquals(
                "TTL/Expire ok [{action:delete,key:/d},{action:delete,key:/d/e},{action:delete,key:/d/e/f}]",
                brief(lines.getFirst()));
        assertEquals("l/255", lines.getLast().at("/keys/255/key").asText());
        JsonNode rest = lines.getLast().at("/keys/256");
        assertEquals(
                "l/256 true 44", rest.path("key").asText() + " " + rest.path("inexact") + " " + rest.path("deleted"));

        Eventually.await("the other member", () -> Files.readString(file).contains("\"name\":\"other\""));
        assertTrue(gaps().contains("no file has the log of member other"), gaps());
    }

    @Test
    void onlyARunWithoutTheLogIsAGap() throws Exception {
        for (boolean logs : List.of(true, true, false, true)) {
            assertEquals("", Files.exists(file) ? gaps() : "");
            KeyspaceServer server = logs ? servers.start(place, "--audit-log=" + file) : servers.start(place);
            Eventually.await("a write", () -> servers.put(place, "/a", "1") < 300);
            // The log lists only members that have published their names.
            Eventually.await(
                    "the name", () -> send("GET", "/v2/members", "").body().contains("\"name\":\"m\""));
            server.close();
        }

        assertTrue(gaps().contains("it ran without --audit-log"), gaps());
    }

    @Test
    void v3DenialsNameTheUser() throws Exception {
        start("--bcrypt-cost=4");
        v3("auth/user/add", "{'name':'root','password':'SECRET'}");
        v3("auth/user/add", "{'name':'eve','password':'SECRET'}");
        v3("auth/user/grant", "{'user':'root','role':'root'}");
        v3("auth/enable", "{}");
        v3("auth/authenticate", "{'name':'eve','password':'SECRET2'}");
        String token = JSON.readTree(v3("auth/authenticate", "{'name':'eve','password':'SECRET'}"))
                .path("token")
                .asText();
        v3("kv/range", "{'key':<a>}", "Authorization", token);
        v3("auth/user/delete", "{'name':'root'}", "Authorization", token);
        try (var socket = new GatewaySocket("ws://127.0.0.1:" + place.client() + "/v3/watch")) {
            assertTrue(socket.ask(encode("{'create_request':{'key':<w>}}")).contains("user name is empty"));
        }

        assertLines(
                "Auth/UserAdd ok {name:root,no_password:false}",
                "Auth/UserAdd ok {name:eve,no_password:false}",
                "Auth/UserGrantRole ok {user:root,role:root}",
                "Auth/AuthEnable ok",
                "Auth/Authenticate denied {claimedUser:eve} etcdserver: authentication failed, invalid user ID or password",
                "eve Auth/Authenticate ok {name:eve}",
                "eve KV/Range denied [{action:read,key:a}] etcdserver: permission denied",
                "eve Auth/UserDelete denied {name:root} etcdserver: permission denied",
                "Watch/Watch denied [{action:read,key:w}] etcdserver: user name is empty");
        assertFalse(Files.readString(file).contains(token));
    }

    @Test
    void readsAreOptionalAndTheFileMayBeInANewDataDirectory() throws Exception {
        file = place.dataDir().resolve("audit.log");
        servers.start(place, "--audit-log=" + file, "--audit-log-reads");
        send("GET", "/version", "");
        send("GET", "/v2/keys/?quorum=true", "");
        v3("kv/range", "{'key':<a>}");

        assertLines("GET /v2/keys ok [{action:read,key:/}]", "KV/Range ok [{action:read,key:a}]");
    }

    @Test
    void aWriteWithoutQuorumIsLoggedAlthoughItsClientHasGone() throws Exception {
        Place other = servers.place("other");
        String cluster = SecureServers.initialCluster(place, other);
        KeyspaceServer peer = servers.start(other, cluster);
        start(cluster);
        assertEquals(201, servers.put(place, "/a", "1"));
        peer.close();

        String put = encode("{'key':<v3>}");
        for (String request : List.of(
                "PUT /v2/keys/v2 HTTP/1.1\r\nHost: localhost\r\n\r\n",
                "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + put.length() + "\r\n\r\n" + put)) {
            try (Socket client = new Socket(InetAddress.getLoopbackAddress(), place.client())) {
                client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            }
        }

        Eventually.await("both lines", () -> lines().size() == 3);
        assertEquals(
                List.of("/v2 unknown", "v3 unknown"),
                lines().stream()
                        .skip(1)
                        .map(line -> line.at("/keys/0/key").asText() + " "
                                + line.path("result").asText())
                        .sorted()
                        .toList());
    }

    @Test
    void aBadPathStopsTheStartButAFullDiskOnlyWarns() throws Exception {
        Path missing = root.resolve("missing/audit.log");
        StartFailure failure = assertThrows(StartFailure.class, () -> servers.start(place, "--audit-log=" + missing));
        assertTrue(String.valueOf(failure.getMessage()).contains(missing.toString()), failure.getMessage());

        KeyspaceServer server = servers.start(place, "--audit-log=/dev/full");
        assertEquals(201, servers.put(place, "/a", "1"));
        Eventually.await(
                "the metric", () -> send("GET", "/metrics", "").body().contains("muster_audit_lost_lines_total 3"));
        assertTrue(
                server.warnings().stream().anyMatch(problem -> problem.check().equals("audit")));
    }

    private void start(String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--audit-log=" + file);
        servers.start(place, all.toArray(String[]::new));
        Eventually.await("v3", () -> v3("kv/range", "{'key':<a>}").contains("revision"));
    }

    // Each line is written when its response has been sent, so the next request may overtake it.
    private void assertLines(String... expected) throws IOException {
        Eventually.await("the lines", () -> lines().size() >= expected.length);
        List<String> found = lines().stream().map(AuditTest::brief).sorted().toList();
        assertEquals(String.join("\n", List.of(expected).stream().sorted().toList()), String.join("\n", found));
    }

    private String gaps() throws IOException {
        List<String> warnings = new ArrayList<>();
        try (var reader = new AuditReader("m", Files.newInputStream(file))) {
            var query = new AuditQuery(null, "nobody", Instant.MIN, Instant.MAX, false);
            assertNull(new AuditSearch(List.of(reader), query, warnings::add).next());
        }
        return String.join("\n", warnings);
    }

    private static String brief(JsonNode line) {
        List<String> parts = new ArrayList<>();
        for (String field : List.of("user", "operation", "result", "keys", "details", "error")) {
            if (line.has(field)) {
                parts.add(line.get(field).toString().replace("\"", ""));
            }
        }
        return String.join(" ", parts);
    }

    private List<JsonNode> lines() throws IOException {
        String text = Files.readString(file);
        List<JsonNode> lines = new ArrayList<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            if (!line.contains("Audit/")) {
                lines.add(JSON.readTree(line));
            }
        }
        return lines;
    }

    private String v3(String path, String json, String... headers) throws Exception {
        return send("POST", "/v3/" + path, json, headers).body();
    }

    private HttpResponse<String> send(String method, String target, String body, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(place.clientUrl() + target))
                .method(method, HttpRequest.BodyPublishers.ofString(encode(body)));
        return servers.send((headers.length == 0 ? request : request.headers(headers)).build());
    }

    // `<text>` stands for a string in Base64.
    private static String encode(String json) {
        return Pattern.compile("<([^>]*)>")
                .matcher(json.replace('\'', '"'))
                .replaceAll(text -> '"' + base64(text.group(1)) + '"');
    }

    private static String[] basic(String credentials) {
        return new String[] {"Authorization", "Basic " + base64(credentials)};
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
