package io.muster.discovery;

import static io.muster.discovery.LocalNodes.founded;
import static io.muster.discovery.LocalNodes.standing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.discovery.LocalNodes.Place;
import io.muster.keyspace.fixture.ManualClock;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.member.token.TokenHold;
import io.muster.testing.Eventually;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `/new/ID`, as tools and whole members use it. The service's clock moves only when a test moves it.
@Tag("integration")
class ChosenTokenTest {
    private static final String ID = "9f3c1b7e52d04a86b1e47c09d8f2635a";
    private static final String OTHER = "c27a90e4f1b83d56087e5ca9341fd6b2";
    private static final String HELD = "the token opens for registrations in 90 s";

    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));

    @TempDir
    private Path directory;

    private LocalService service;
    private LocalNodes nodes;

    @BeforeEach
    void start() throws Exception {
        service = serve("--addr=127.0.0.1:0", "--data-dir=" + directory.resolve("service"));
        nodes = new LocalNodes(directory);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        service.close();
    }

    @Test
    void everyRequestGetsTheSameTokenAndOnlyTheFirstCounts() throws Exception {
        rebuildService("--max-new-tokens=1");
        List<CompletableFuture<HttpResponse<String>>> atOnce = Stream.generate(() -> service.begin(
                        service.request("GET", "/new/" + ID + "?size=5", "").build()))
                .limit(12)
                .toList();
        for (var response : atOnce) {
            assertResponse(200, service.url() + "/" + ID, response.get());
        }

        assertEquals(
                service.url() + "/" + ID,
                service.send("POST", "/new/9F3C1B7E-52D0-4A86-B1E4-7C09D8F2635A", "size=5")
                        .body());
        assertResponse(200, "", service.send("HEAD", "/new/" + ID + "?size=5", ""));
        assertResponse(409, "size 5, not 3", service.get("/new/" + ID));
        HttpResponse<String> refused = service.get("/new/" + OTHER);
        assertResponse(429, "--max-new-tokens", refused);
        assertTrue(refused.headers().firstValue("Retry-After").isPresent());
        assertEquals(429, service.get("/new").statusCode());
        assertEquals(404, service.get("/" + OTHER).statusCode());
    }

    @Test
    void otherLimitsOfNewApply() throws Exception {
        rebuildService("--max-tokens=1");

        assertResponse(400, "can be guessed", service.get("/new/" + "ab".repeat(16)));
        assertResponse(400, "1 to 100 members", service.get("/new/" + ID + "?size=101"));
        assertResponse(200, ID, service.get("/new/" + ID));
        assertResponse(503, "--max-tokens=1", service.get("/new/" + OTHER));
        assertResponse(200, ID, service.get("/new/" + ID));
    }

    @Test
    void etcdIsHeldAtTheRequestThatItRetries() throws Exception {
        var _ = service.get("/new/" + ID);
        String size = "/" + ID + "/_config/size";
        String asEtcd = size + "?quorum=false&recursive=false&sorted=false";

        assertResponse(500, HELD, service.get(asEtcd));
        assertResponse(500, HELD, service.send("PUT", "/" + ID + "/1f", "value=a=http://10.0.0.1:2380"));
        assertResponse(200, "\"value\":\"3\"", service.get(size));
        assertResponse(200, "\"opens\":\"2026-01-01T00:01:30Z\"", service.get("/" + ID + "/_status"));

        clock.advance(TokenHold.LENGTH);
        assertEquals(200, service.get(asEtcd).statusCode());
        assertFalse(service.get("/" + ID + "/_status").body().contains("opens"));
    }

    @ParameterizedTest
    @EnumSource(names = {"URL", "V3"})
    void machineWaitsAndBootstrapsOnlyIfNoClusterClaimsTheToken(TokenKind kind) throws Exception {
        String url = service.get("/new/" + ID + "?size=1").body();
        List<String> flags = kind == TokenKind.URL
                ? List.of("--discovery=" + url)
                : List.of("--discovery-token=" + ID, "--discovery-endpoints=" + service.url());
        Place first = nodes.place("first");
        var starting = nodes.run(first, flags);
        var _ = nodes.awaitProgress(first, HELD);
        clock.advance(TokenHold.LENGTH);
        KeyspaceServer member = founded(starting);
        String published = "\"cluster\":{\"id\":\"" + Long.toHexString(member.clusterId());
        awaitStatus(published);
        member.close();

        rebuildService();
        assertEquals(url, service.get("/new/" + ID + "?size=1").body());
        Place late = nodes.place("late");
        var waiting = nodes.run(
                late,
                Stream.concat(flags.stream(), Stream.of("--discovery-fallback=proxy"))
                        .toList());
        var _ = nodes.awaitProgress(late, HELD);
        founded(nodes.run(first, flags));

        awaitStatus(published);
        standing(waiting);
    }

    private void awaitStatus(String text) {
        var _ = Eventually.await(
                "the cluster at the token",
                Duration.ofMinutes(1),
                () -> service.get("/" + ID + "/_status").body(),
                status -> status.contains(text));
    }

    private static void assertResponse(int status, String text, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.body().contains(text), response::body);
    }

    private void rebuildService(String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--addr=127.0.0.1:" + service.server().port());
        all.add("--data-dir=" + directory.resolve("rebuilt"));
        service.close();
        service = serve(all.toArray(String[]::new));
    }

    private LocalService serve(String... flags) throws Exception {
        return new LocalService(
                DiscoveryServer.start(DiscoveryConfig.parse(List.of(flags), Map.of()), clock),
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
    }
}
