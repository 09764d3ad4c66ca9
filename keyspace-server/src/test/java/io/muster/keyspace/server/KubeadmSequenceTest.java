package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.wire.MembersJson;
import io.muster.testing.Eventually;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The calls and probes of `kubeadm join` and `kubeadm reset`, against whole servers.
@Tag("integration")
class KubeadmSequenceTest {
    private static final String PATIENT = "--election-timeout=2000";
    private static final ObjectMapper JSON = new ObjectMapper();

    private Servers servers;
    private Place one;
    private Place two;
    private KeyspaceServer first;

    @BeforeEach
    void startFirstMember(@TempDir Path root) throws Exception {
        servers = new Servers(root);
        one = servers.place("one");
        two = servers.place("two");
        first = servers.start(one, "--initial-cluster=" + one.listed(), "--fleet-lock", PATIENT);
        Eventually.await(
                "a write", () -> post(one, "kv/put", "{\"key\":\"YQ==\"}").statusCode() == 200);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void memberJoinsAsLearnerIsPromotedAndRemovesItself() throws Exception {
        String id = joinAsLearner();
        String member = "{\"ID\":\"" + id + "\"}";

        assertTrue(call(two, "maintenance/status", "{}").path("isLearner").asBoolean());
        assertEquals(200, get(two, "/livez").statusCode());
        assertEquals(
                "[-]non_learner failed: not supported for learner\n",
                get(two, "/readyz/non_learner").body());
        assertEquals(503, get(two, "/readyz").statusCode());
        assertTrue(get(two, "/metrics").body().contains("\netcd_server_is_learner 1"));
        HttpResponse<String> v2 = get(one, "/v2/members");
        assertTrue(v2.body().contains(two.peerUrl()) && !v2.body().contains("earner"), v2.body());
        assertEquals(
                Optional.of(Long.toHexString(Long.parseUnsignedLong(id))),
                v2.headers().firstValue(MembersJson.LEARNERS_HEADER));
        String page = servers.send(HttpRequest.newBuilder(URI.create(one.clientUrl() + "/"))
                        .header("Accept", "text/html")
                        .build())
                .body();
        assertTrue(page.contains(">Learner<"), page);

        Eventually.await(
                "the promotion",
                () -> post(one, "cluster/member/promote", member).statusCode() == 200);

        Eventually.await("readiness", () -> get(two, "/readyz").statusCode() == 200);
        assertFalse(call(two, "maintenance/status", "{}").has("isLearner"));
        assertEquals(
                1, call(two, "kv/range", "{\"key\":\"YQ==\"}").path("count").asInt());

        assertEquals(List.of("one"), call(two, "cluster/member/remove", member).findValuesAsText("name"));
        Eventually.await(
                "a write", () -> post(one, "kv/put", "{\"key\":\"YQ==\"}").statusCode() == 200);
    }

    @Test
    void runningLearnerDoesNotPreventAForcedStart() throws Exception {
        joinAsLearner();
        first.close();

        servers.start(one, "--force-new-cluster", PATIENT);

        Eventually.await("a single member", () -> servers.members(one).size() == 1);
    }

    @Test
    void absentLearnerBlocksNoReboot() throws Exception {
        call(one, "cluster/member/add", "{\"peerURLs\":[\"" + two.peerUrl() + "\"],\"isLearner\":true}");

        HttpResponse<String> lock = servers.send(HttpRequest.newBuilder(URI.create(one.clientUrl() + "/v1/pre-reboot"))
                .header("fleet-lock-protocol", "true")
                .POST(HttpRequest.BodyPublishers.ofString("{\"client_params\":{\"id\":\"a\",\"group\":\"default\"}}"))
                .build());

        assertEquals(200, lock.statusCode(), lock.body());
    }

    @Test
    void alarmsFailTheProbesAsInEtcd() throws Exception {
        call(one, "maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":\"1\"}");

        assertEquals(
                "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}",
                get(one, "/health").body());
        assertEquals(503, get(one, "/health?serializable=true").statusCode());
        assertEquals(200, get(one, "/health?exclude=NOSPACE&serializable=true").statusCode());
        assertEquals(200, get(one, "/readyz?exclude=linearizable_read").statusCode());

        call(one, "maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":\"1\"}");

        assertTrue(get(one, "/health?exclude=NOSPACE").body().contains("ALARM CORRUPT"));
        assertTrue(get(one, "/readyz").body().contains("[-]data_corruption failed: alarm activated: CORRUPT"));
        assertEquals(200, get(one, "/livez").statusCode());
        String metrics = get(one, "/metrics").body();
        for (String sample : List.of(
                "muster_alarms{alarm=\"CORRUPT\"} 1",
                "etcd_debugging_mvcc_keys_total 1",
                "etcd_debugging_mvcc_compact_revision 0")) {
            assertTrue(metrics.contains("\n" + sample), sample);
        }
    }

    private String joinAsLearner() throws Exception {
        JsonNode added =
                call(one, "cluster/member/add", "{\"peerURLs\":[\"" + two.peerUrl() + "\"],\"isLearner\":true}");
        assertFalse(added.path("member").has("name"));
        servers.start(
                two,
                "--initial-cluster=" + one.listed() + "," + two.listed(),
                "--initial-cluster-state=existing",
                PATIENT);
        Eventually.await("the learner's name", () -> servers.members(two).stream()
                .anyMatch(member -> member.name().equals("two")));
        return added.path("member").path("ID").asText();
    }

    private JsonNode call(Place place, String method, String body) throws Exception {
        HttpResponse<String> response = post(place, method, body);
        assertEquals(200, response.statusCode(), response.body());
        return JSON.readTree(response.body());
    }

    private HttpResponse<String> post(Place place, String method, String body) throws Exception {
        return servers.send("POST", place, "/v3/" + method, "application/json", body);
    }

    private HttpResponse<String> get(Place place, String path) throws Exception {
        return servers.get(place.clientUrl() + path);
    }
}
