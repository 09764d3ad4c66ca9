package io.muster.discovery;

import static io.muster.discovery.LocalNodes.founded;
import static io.muster.discovery.LocalNodes.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.discovery.LocalNodes.Place;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.storage.RegistrationFile;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whole members that are stopped during discovery, or lose their data after it.
@Tag("integration")
class ResumedDiscoveryTest {
    private static final String AUTO = "--join=auto";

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
        service.close();
        nodes.close();
    }

    @ParameterizedTest
    @EnumSource
    void membersResumeBeforeAndAfterTheClusterHasFormed(TokenKind kind) throws Exception {
        TokenKind.Issued token = kind.issue(service, nodes, 3);
        Place a = nodes.place("a");
        Place b = nodes.place("b");
        registerAndStop(a, token);
        Set<String> registered = registerAndStop(b, token);

        var resumed = nodes.run(new Place("renamed", a.dataDir(), a.client(), a.peer()), token.flags());
        KeyspaceServer c = founded(nodes.run(nodes.place("c"), token.flags()));
        founded(resumed);
        awaitNames(c, "", "c", "renamed");
        KeyspaceServer late = founded(nodes.run(b, token.flags(AUTO)));

        assertEquals(registered, Set.of(late.self().hexId()));
        awaitNames(c, "b", "c", "renamed");
        assertEquals(Set.of(), new RegistrationFile(b.dataDir()).ids());
    }

    @ParameterizedTest
    @EnumSource
    void fullTokenBootstrapsNoSecondCluster(TokenKind kind) throws Exception {
        TokenKind.Issued token = kind.issue(service, nodes, 2);
        Place a = nodes.place("a");
        Place b = nodes.place("b");
        Set<String> registered = registerAndStop(a, token);
        KeyspaceServer second = founded(nodes.run(b, token.flags()));
        KeyspaceServer first = founded(nodes.run(a, token.flags()));
        Eventually.await("the publication", () -> token.published().stream()
                .flatMap(cluster -> cluster.members().stream())
                .anyMatch(member -> member.name().equals("a")));
        first.close();
        second.close();

        Place wiped = new Place("b", directory.resolve("wiped"), b.client(), b.peer());
        Place rolledBack = new Place("a", directory.resolve("copy"), a.client(), a.peer());
        registered.forEach(new RegistrationFile(rolledBack.dataDir())::add);
        for (Place place : List.of(wiped, rolledBack)) {
            for (List<String> flags : List.of(token.flags(), token.flags(AUTO))) {
                String message = refusal(nodes.run(place, flags));
                assertTrue(message.contains("restore a backup"), message);
            }
        }
    }

    @Test
    void clusterThatCouldNotPublishIsNotBootstrappedAgain() throws Exception {
        TokenKind.Issued token = TokenKind.V3.issue(service, nodes, 1);
        Place a = nodes.place("a");
        founded(nodes.run(a, token.flags("--max-cluster-version=3"))).close();

        String message =
                refusal(nodes.run(new Place("a", directory.resolve("wiped"), a.client(), a.peer()), token.flags()));

        assertTrue(message.contains("has previously registered with the full token"), message);
    }

    @Test
    void memberWithoutDataCannotConfirmThatAnotherNeverStarted() throws Exception {
        TokenKind.Issued token = TokenKind.V3.issue(service, nodes, 3);
        Place late = nodes.place("late");
        registerAndStop(late, token);
        Place a = nodes.place("a");
        var first = nodes.run(a, token.flags());
        KeyspaceServer second = founded(nodes.run(nodes.place("b"), token.flags()));
        awaitNames(second, "", "a", "b");
        founded(first).close();
        second.close();
        founded(nodes.run(late, token.flags()));

        String message =
                refusal(nodes.run(new Place("a", directory.resolve("wiped"), a.client(), a.peer()), token.flags()));

        assertTrue(message.contains("has previously registered with the full token"), message);
    }

    @Test
    void registrationSurvivesAStartWithAnotherToken() throws Exception {
        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 2);
        Place a = nodes.place("a");
        registerAndStop(a, token);
        registerAndStop(a, TokenKind.URL.issue(service, nodes, 2));

        var resumed = nodes.run(a, token.flags());

        awaitNames(founded(nodes.run(nodes.place("b"), token.flags())), "a", "b");
        founded(resumed);
    }

    @Test
    void memberWithANewAddressKeepsItsRegistration() throws Exception {
        TokenKind.Issued token = TokenKind.ETCD_V2.issue(service, nodes, 2);
        Set<String> registered = registerAndStop(nodes.place("a"), token);
        Place moved = nodes.place("a");

        var resumed = nodes.run(moved, token.flags());
        founded(nodes.run(nodes.place("b"), token.flags()));

        assertEquals(registered, Set.of(founded(resumed).self().hexId()));
        assertFalse(token.listing().call().contains(moved.peerUrl()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--enable-v2=true", "--enable-v2=false"})
    void memberWithANewAddressUpdatesItOnceTheOthersRun(String api) throws Exception {
        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 3);
        registerAndStop(nodes.place("a"), token);

        var moved = nodes.run(nodes.place("a"), token.flags(api));
        var _ = nodes.run(nodes.place("b"), token.flags(api));
        KeyspaceServer c = founded(nodes.run(nodes.place("c"), token.flags(api)));

        awaitNames(c, "a", "b", "c");
        founded(moved);
    }

    private Set<String> registerAndStop(Place place, TokenKind.Issued token) throws Exception {
        var node = nodes.run(place, token.flags());
        Eventually.await(place.registration(), () -> token.listing().call().contains(place.registration()));
        nodes.interrupt(node);
        return new RegistrationFile(place.dataDir()).ids();
    }

    private static void awaitNames(KeyspaceServer server, String... names) {
        Eventually.await(
                "the members",
                Duration.ofSeconds(90),
                () -> server.view().members().stream()
                        .map(member -> member.name())
                        .sorted()
                        .toList(),
                List.of(names)::equals);
    }
}
