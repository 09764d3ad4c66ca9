package io.muster.discovery;

import static io.muster.discovery.LocalNodes.founded;
import static io.muster.discovery.LocalNodes.standing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.discovery.LocalNodes.Place;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.member.cluster.PublishedCluster;
import io.muster.testing.Eventually;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Whole members keep their token current.
@Tag("integration")
class CurrentAddressesTest {
    @TempDir
    private Path directory;

    private LocalService service;
    private LocalNodes nodes;

    @BeforeEach
    void start() throws Exception {
        service = LocalService.start("--data-dir", directory.resolve("service").toString());
        nodes = new LocalNodes(directory);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        service.close();
    }

    @ParameterizedTest
    @EnumSource
    void proxiesFindTheClusterAfterItsInitialMemberIsGone(TokenKind kind) throws Exception {
        TokenKind.Issued token = kind.issue(service, nodes, 1);
        Place first = nodes.place("first");
        KeyspaceServer initial = founded(nodes.run(first, token.flags()));
        awaitPublished(token, first);
        Place early = nodes.place("early");
        standing(nodes.run(early, token.flags("--proxy=on"))).close();

        Place second = nodes.place("second");
        founded(nodes.run(second, token.flags("--join=" + first.clientUrl())));
        awaitPublished(token, first, second);
        Eventually.await("the removal", () -> {
            int status = status(
                    "DELETE",
                    second.clientUrl() + "/v2/members/" + initial.self().hexId());
            return status == 204 || status == 410;
        });
        initial.close();

        assertEquals(initial.clusterId(), awaitPublished(token, second).clusterId());
        for (Place proxy : List.of(early, nodes.place("late"))) {
            standing(nodes.run(proxy, token.flags("--discovery-fallback=proxy")));
            Eventually.await("a write", () -> status("PUT", proxy.clientUrl() + "/v2/keys/a?value=1") < 300);
            assertTrue(
                    Files.readString(proxy.dataDir().resolve("proxy/cluster")).contains(second.peerUrl()));
        }
    }

    @Test
    void proxyDoesNotFollowAnotherClusterAtAFormerAddress() throws Exception {
        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 1);
        Place first = nodes.place("first");
        KeyspaceServer initial = founded(nodes.run(first, token.flags()));
        awaitPublished(token, first);
        Place proxy = nodes.place("proxy");
        standing(nodes.run(proxy, token.flags())).close();
        Place second = nodes.place("second");
        KeyspaceServer successor = founded(nodes.run(second, token.flags("--join=" + first.clientUrl())));
        Eventually.await("its vote", () -> successor.view().voters().size() == 2);
        long leaving = initial.self().id();
        LocalNodes.awaitRemoval(successor, leaving, view -> view.leave(leaving));
        awaitPublished(token, second);
        initial.close();
        Place stranger = new Place("stranger", directory.resolve("stranger"), first.client(), first.peer());
        founded(nodes.run(stranger, TokenKind.URL.issue(service, nodes, 1).flags()));
        Eventually.await("a leader", () -> status("PUT", stranger.clientUrl() + "/v2/keys/b?value=1") < 300);

        standing(nodes.run(proxy, token.flags()));

        Eventually.await("a write", () -> status("PUT", proxy.clientUrl() + "/v2/keys/a?value=1") < 300);
        assertEquals(200, status("GET", second.clientUrl() + "/v2/keys/a"));
    }

    @Test
    void forcedStartKeepsTheCredential() throws Exception {
        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 2);
        Place a = nodes.place("a");
        Place b = nodes.place("b");
        var starting = nodes.run(a, token.flags());
        KeyspaceServer lost = founded(nodes.run(b, token.flags()));
        PublishedCluster before = awaitPublished(token, a, b);
        KeyspaceServer survivor = founded(starting);
        Eventually.await(
                "the credential",
                () -> !survivor.view().cluster().tokenCredential().isEmpty());
        lost.close();
        survivor.close();

        founded(nodes.run(a, token.flags("--force-new-cluster")));

        assertEquals(before.key(), awaitPublished(token, a).key());
    }

    @Test
    void memberDoesNotPublishAtTheTokenOfAnotherCluster() throws Exception {
        TokenKind.Issued own = TokenKind.ETCD_V2.issue(service, nodes, 1);
        Place a = nodes.place("a");
        founded(nodes.run(a, own.flags())).close();
        TokenKind.Issued other = TokenKind.ETCD_V2.issue(service, nodes, 1);
        Place b = nodes.place("b");
        KeyspaceServer owner = founded(nodes.run(b, other.flags()));
        PublishedCluster before = awaitPublished(other, b);
        owner.close();

        try (CapturedOutput log = CapturedOutput.ofLog()) {
            KeyspaceServer excluded = founded(nodes.run(a, other.flags()));
            Eventually.await("the warning", () -> log.text()
                    .contains("it has bootstrapped cluster " + Long.toHexString(owner.clusterId()) + ", not this one"));
            assertFalse(log.text().contains("published the members' addresses [" + a.peerUrl()));
            assertEquals("discovery-token", excluded.warnings().getFirst().check());
            String diagnosis = service.send(HttpRequest.newBuilder(URI.create(a.clientUrl() + Diagnosis.PATH))
                            .build())
                    .body();
            assertTrue(diagnosis.contains("cannot publish at its discovery token"), diagnosis);
            assertEquals(Optional.of(before), other.published());

            String token = other.discovery().getFirst().substring("--discovery=".length());
            assertEquals(200, status("PUT", token + "/_cluster?value=" + PublishedCluster.RESET));
            Eventually.await("the end of the warning", () -> excluded.warnings().isEmpty());
        }
    }

    private static PublishedCluster awaitPublished(TokenKind.Issued token, Place... members) {
        Set<String> urls =
                Set.copyOf(List.of(members).stream().map(Place::peerUrl).toList());
        return Eventually.await(
                        "the addresses " + urls,
                        Duration.ofSeconds(60),
                        () -> token.published()
                                .filter(found -> Set.copyOf(found.peerUrls()).equals(urls)
                                        && found.members().stream().noneMatch(member -> member.name()
                                                .isEmpty())),
                        Optional::isPresent)
                .orElseThrow();
    }

    private int status(String method, String url) throws Exception {
        return service.send(HttpRequest.newBuilder(URI.create(url))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build())
                .statusCode();
    }
}
