package io.muster.keyspace.server.bootstrap;

import static io.muster.keyspace.server.bootstrap.ScriptedService.endlessSilence;
import static io.muster.keyspace.server.bootstrap.ScriptedService.silence;
import static io.muster.keyspace.server.bootstrap.ScriptedService.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.http.client.WebClient;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.testing.Eventually;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DiscoveryClientTest {
    private final ScriptedService service = new ScriptedService();
    private final WebClient http = BootstrapHttp.open(Optional.empty());
    private final DiscoveryClient client = new DiscoveryClient(http, Duration.ofSeconds(20));

    @AfterEach
    void close() {
        http.close();
        service.close();
    }

    @Test
    void serviceThatKeepsSilentIsGivenUp() throws Exception {
        service.on("GET /a", endlessSilence()).on("PUT /a", endlessSilence());
        DiscoveryClient impatient = new DiscoveryClient(http, Duration.ofMillis(200));
        var late = new DiscoveryAnswer.TimedOut("no answer within 200 ms");

        // On a busy machine, the time may end before the request is sent.
        Eventually.await("a late read", () -> late.equals(impatient.get(service.uri("/a"))));
        Eventually.await("a late write", () -> late.equals(impatient.put(service.uri("/a"), "x")));
    }

    @Test
    void closedConnectionAndEmptyAnswerAreBroken() throws Exception {
        service.on("GET /a", silence()).on("GET /b", text(200, ""));

        assertInstanceOf(DiscoveryAnswer.Broken.class, client.get(service.uri("/a")));
        assertInstanceOf(DiscoveryAnswer.Broken.class, client.await(service.uri("/a"), Optional.empty()));
        assertEquals(
                new DiscoveryAnswer.Broken("it ended its answer before the first byte"),
                client.await(service.uri("/b"), Optional.empty()));
    }

    @Test
    void unknownHostIsNamedAsSuch() throws Exception {
        assertEquals(
                new DiscoveryAnswer.Broken("no such host"),
                client.await(URI.create("http://nowhere.invalid:1/a"), Optional.empty()));
    }

    @Test
    void proxyIsAskedForTheWholeUrl() throws Exception {
        service.on("GET http://nowhere.invalid:1/a", text(502, ""));
        try (WebClient proxied = BootstrapHttp.open(Optional.of("127.0.0.1:" + service.port()))) {
            assertEquals(
                    new DiscoveryAnswer.Broken("it answered 502"),
                    new DiscoveryClient(proxied, Duration.ofSeconds(5)).get(URI.create("http://nowhere.invalid:1/a")));
        }
    }
}
