package io.muster.api.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.member.health.DiskReport;
import io.muster.member.health.Divergence;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HealthTest {
    private static final Failure NO_SPACE = new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: no space \"left\"", 0);

    private LocalServer server;

    @BeforeEach
    void start() throws IOException {
        server = LocalServer.start(new ManualClock());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aHealthyMemberAnswersInTheOriginalsBytes() throws Exception {
        HttpResponse<String> answer = get("/health");
        assertEquals(200, answer.statusCode());
        assertEquals("{\"health\": \"true\"}", answer.body());
    }

    @Test
    void aSlowDiskIsNamedAndStillHealthy() throws Exception {
        server.serveFrom(new DiskReport(Duration.ofMillis(2100), 5, null));
        HttpResponse<String> answer = get("/health");
        assertEquals(200, answer.statusCode());
        assertEquals(
                "{\"health\":\"true\",\"reason\":\"the disk is slow: writing to the log took 2100 ms\"}",
                answer.body());
    }

    @Test
    void aMemberWithoutSpaceIsUnhealthyForThatReason() throws Exception {
        server.serveFrom(new DiskReport(Duration.ZERO, 0, NO_SPACE));
        HttpResponse<String> answer = get("/health");
        assertEquals(503, answer.statusCode());
        assertEquals("{\"health\":\"false\",\"reason\":\"etcdserver: no space \\\"left\\\"\"}", answer.body());
        assertEquals(200, get("/health?exclude=NOSPACE").statusCode());
    }

    @Test
    void aMemberWithoutLeaderLivesAndIsNotReady() throws Exception {
        assertEquals("ok\n", get("/livez").body());
        assertEquals("ok\n", get("/readyz").body());
        assertEquals(
                "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n",
                get("/readyz?verbose").body());

        server.loseLeader();

        assertEquals(503, get("/health").statusCode());
        assertEquals(200, get("/health?serializable=true").statusCode());
        assertEquals("[+]serializable_read ok\nok\n", get("/livez?verbose").body());
        HttpResponse<String> ready = get("/readyz");
        assertEquals(503, ready.statusCode());
        assertEquals("""
                [+]data_corruption ok
                [+]serializable_read ok
                [-]linearizable_read failed: RAFT NO LEADER
                [+]non_learner ok
                """, ready.body());
        assertEquals(503, get("/readyz/linearizable_read").statusCode());
        assertEquals(200, get("/readyz?exclude=linearizable_read").statusCode());
        assertEquals(200, get("/readyz?allowlist=data_corruption").statusCode());
        assertEquals(404, get("/readyz/anything").statusCode());
    }

    @Test
    void undecidedDivergenceFailsHealthAndReadiness() throws Exception {
        server.diverge(new Divergence(Set.of(0xb2L), Set.of(), true));

        HttpResponse<String> health = get("/health");
        assertEquals(503, health.statusCode());
        assertEquals(
                "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\",\"divergence\":\"member b2 has different data, and no"
                        + " quorum shows which is right; remove the member with the wrong data, and start it with --join and an"
                        + " empty data directory\"}",
                health.body());
        assertEquals(503, get("/readyz/data_corruption").statusCode());
        assertEquals(200, get("/health?exclude=CORRUPT").statusCode());
        assertEquals(200, get("/livez").statusCode());
    }

    @Test
    void stalledClusterFailsReadinessAlthoughReadsSucceed() throws Exception {
        server.serveFrom(new DiskReport(Duration.ZERO, 0, NO_SPACE, "", false, true));

        HttpResponse<String> response = get("/readyz");
        assertEquals(503, response.statusCode());
        assertTrue(response.body().contains(NO_SPACE.cause()), response::body);
        assertEquals(503, get("/health?exclude=NOSPACE").statusCode());
        assertEquals(200, get("/livez").statusCode());
    }

    @Test
    void fenceFailsHealthAndReadinessWithItsCauseAndRemedy() throws Exception {
        server.diverge(Divergence.NONE.withFence("the cause", 0));

        for (String path : new String[] {"/health", "/health?serializable=true&exclude=CORRUPT", "/readyz?verbose"}) {
            HttpResponse<String> response = get(path);
            assertEquals(503, response.statusCode(), path);
            assertTrue(response.body().contains(Divergence.describeFence("the cause")), response::body);
        }
        assertEquals(200, get("/livez").statusCode());
    }

    @Test
    void confirmedMemberStaysHealthyAndNamesTheOthers() throws Exception {
        server.diverge(new Divergence(Set.of(0xb2L), Set.of(0xc3L), false));

        HttpResponse<String> health = get("/health");
        assertEquals(200, health.statusCode());
        assertEquals(
                "{\"health\":\"true\",\"divergence\":\"member b2 has data that a quorum contradicts; run etcdctl member"
                        + " remove b2, then start it with --join and an empty data directory. member c3 belongs to another history"
                        + " and may hold the only copy of its data; if that data is not needed, run etcdctl member remove"
                        + " c3, then start it with --join and an empty data directory; otherwise follow the steps in its log\"}",
                health.body());
        assertEquals(200, get("/readyz").statusCode());
    }

    @Test
    void hungEngineFailsTheLivenessChecks() throws Exception {
        server.stallEngine(Duration.ofSeconds(29));
        assertEquals(200, get("/livez").statusCode());

        server.stallEngine(Duration.ofSeconds(31));

        HttpResponse<String> live = get("/livez");
        assertEquals(503, live.statusCode());
        assertEquals("[-]serializable_read failed: the Raft engine has made no progress for 31 s\n", live.body());
        assertEquals(503, get("/readyz").statusCode());
        assertEquals(503, get("/health?serializable=true").statusCode());
    }

    @Test
    void memberWithoutSpaceStaysReadyForDeletes() throws Exception {
        server.serveFrom(new DiskReport(Duration.ofMinutes(5), 0, NO_SPACE));

        assertEquals(200, get("/livez").statusCode());
        assertEquals(200, get("/readyz").statusCode());
    }

    @Test
    void aPortForMonitoringServesNoKeys() throws Exception {
        ServerSocketChannel socket = ServerSocketChannel.open();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        URI port = URI.create("http://127.0.0.1:" + socket.socket().getLocalPort());
        try (MonitoringPort _ = server.monitor(socket)) {
            for (String path : List.of("/metrics", "/health", "/livez", "/readyz")) {
                assertEquals(200, get(port.resolve(path)).statusCode(), path);
            }
            assertEquals(404, get(port.resolve("/v2/keys")).statusCode());
        }
        assertEquals(200, get("/health").statusCode());
    }

    private HttpResponse<String> get(String path) throws Exception {
        return get(server.uri(path));
    }

    private static HttpResponse<String> get(URI uri) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        }
    }
}
