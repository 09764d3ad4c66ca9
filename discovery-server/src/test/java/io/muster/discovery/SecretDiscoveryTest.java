package io.muster.discovery;

import static io.muster.discovery.LocalNodes.awaitVoters;
import static io.muster.discovery.LocalNodes.founded;
import static io.muster.discovery.LocalNodes.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsFiles;
import io.muster.discovery.LocalNodes.Place;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.fixture.DnsResponder;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.StandbyServer;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.storage.AgreementFile;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Machines with a cluster secret, and a discovery service that they do not trust.
@Tag("integration")
class SecretDiscoveryTest {
    private static final String AUTO = "--join=auto";
    private static final String OTHER_SECRET = "different cluster secret";
    private static final String OTHER_LIST = "different list of initial members";

    @TempDir
    private Path directory;

    private final LyingService liar = new LyingService();
    private LocalService service;
    private LocalNodes nodes;
    private Path secret;
    private Place a;
    private Place b;
    private Place c;
    private Place d;

    @BeforeEach
    void start() throws Exception {
        service = LocalService.start("--data-dir", directory.resolve("service").toString());
        nodes = new LocalNodes(directory);
        secret = newSecret("secret");
        a = nodes.place("a").secured();
        b = nodes.place("b").secured();
        c = nodes.place("c").secured();
        d = nodes.place("d").secured();
    }

    @AfterEach
    void stop() throws Exception {
        nodes.interruptWaiting();
        nodes.close();
        service.close();
        liar.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"URL", "V3"})
    void aWrongSecretIsNamedAndCanBeCorrected(TokenKind kind) throws Exception {
        TokenKind.Issued token = kind.issue(service, nodes, 3);
        assertContains("size is 3, but --cluster-size is 5", refusal(run(d, token.flags("--cluster-size=5"))));
        assertContains("use https", refusal(run(nodes.place("plain"), token.flags("--cluster-secret-transition"))));
        assertFalse(token.listing().call().contains("127.0.0.1"));

        var first = run(a, token.flags(AUTO));
        var second = run(b, token.flags(AUTO));
        var stranger = run(c, newSecret("other"), token.flags(AUTO));
        nodes.awaitProgress(c, OTHER_SECRET);
        assertContains("c at " + c.peerUrl(), nodes.awaitProgress(a, OTHER_SECRET));
        nodes.awaitProgress(b, OTHER_SECRET);
        RunningServer proxy =
                run(d, token.flags(AUTO, "--discovery-fallback=proxy")).get();
        assertContains("reaches no member", proxy.condition().text());

        nodes.interrupt(second);
        nodes.interrupt(stranger);
        var _ = run(b, token.flags(AUTO));
        KeyspaceServer third = founded(run(c, token.flags(AUTO)));
        awaitVoters(founded(first), "a", "b", "c");
        assertFalse(new AgreementFile(c.dataDir()).exists());
        awaitVoters(third, "a", "b", "c");
    }

    @Test
    void aNewMachineTakesOverTheRegistrationOfALostOne() throws Exception {
        TokenKind.Issued token = TokenKind.V3.issue(service, nodes, 3);
        var lost = run(a, token.flags());
        Eventually.await("its registration", () -> token.listing().call().contains(a.registration()));
        nodes.interrupt(lost);
        var second = run(b, token.flags());
        var third = run(c, token.flags());
        nodes.awaitProgress(b, "1 of 3");

        KeyspaceServer replacement = founded(run(d, token.flags()));

        founded(third);
        awaitVoters(founded(second), "b", "c", "d");
        Eventually.await("the publication", () -> token.published()
                .filter(found -> found.clusterId() == replacement.clusterId())
                .isPresent());
        LocalNodes.standing(run(a, token.flags("--discovery-fallback=proxy")));
    }

    @Test
    void theClusterHealsItself() throws Exception {
        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 3);
        List<KeyspaceServer> members = bootstrap(() -> token.flags(AUTO));
        KeyspaceServer first = members.getFirst();
        Eventually.await("the publication", () -> token.published().isPresent());
        assertInstanceOf(StandbyServer.class, run(d, token.flags(AUTO)).get());

        long removed = members.get(1).self().id();
        LocalNodes.awaitRemoval(first, removed, view -> view.change(new MemberChange.Remove(removed)));
        awaitVoters(first, "a", "c", "d");
        Eventually.await(
                "the new address",
                () -> token.published().orElseThrow().peerUrls().contains(d.peerUrl()));

        members.getLast().close();
        Directories.delete(c.dataDir());
        long successor = founded(run(c, token.flags(AUTO))).self().id();
        assertNotEquals(members.getLast().self().id(), successor);
        Eventually.await("its vote", () -> first.view().voters().contains(successor));
    }

    @Test
    void aLaterMachineWithAWrongSecretIsNamedOnBothSides() throws Exception {
        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 1);
        awaitVoters(founded(run(a, token.flags("--cluster-size=1"))), "a");
        Path other = newSecret("other");
        try (CapturedOutput log = CapturedOutput.ofLog()) {
            var _ = run(b, other, List.of("--join=" + a.clientUrl()));
            assertFalse(nodes.awaitProgress(b, OTHER_SECRET).contains("--join-c"));
            Eventually.await("the member's log", Duration.ofSeconds(30), log::text, text -> text.lines()
                    .anyMatch(line -> line.contains("TLS handshake error from") && line.contains(OTHER_SECRET)));
        }
        assertContains(OTHER_SECRET, refusal(run(c, other, token.flags(AUTO, "--discovery-fallback=exit"))));
        assertContains(
                OTHER_SECRET, run(c, other, token.flags()).get().condition().text());
        assertContains(
                OTHER_SECRET, run(d, other, token.flags(AUTO)).get().condition().text());
    }

    @Test
    void differingListsFormNoCluster() throws Exception {
        var _ = run(a, listing(a, b, c));
        var _ = run(b, listing(a, b, c));
        var _ = run(c, listing(b, c, d));
        var _ = run(d, listing(b, c, d));
        for (Place place : List.of(a, b, c, d)) {
            nodes.awaitProgress(place, OTHER_LIST);
        }
        assertUnbound(a, b, c, d);
    }

    @Test
    void differingNamesAreDifferingLists() throws Exception {
        var _ = run(a, listing(a, b, c));
        var _ = run(b, liar.showing(a.registration(), b.registration(), "x=" + c.peerUrl()));
        nodes.awaitProgress(a, OTHER_LIST);
    }

    @Test
    void aWaitingMemberRespondsOnlyToItsPeers() throws Exception {
        var _ = run(a, listing(a, b, c), "--cluster-secret-transition");
        nodes.awaitProgress(a, "2 of 3");
        WebRequest request = WebRequest.get(URI.create(a.peerUrl() + "/muster/agreement"));
        var certificate = SecretTls.ofPort(new SecretSettings(secret, false), DerivedCa.Port.PEER, List.of());
        try (WebClient peer = BootstrapHttp.toPeers(ClientTls.of(certificate));
                WebClient anonymous =
                        BootstrapHttp.toPeers(ClientTls.believingAnybody(new TlsFiles(null, null, List.of())))) {
            assertEquals(200, peer.send(request).status());
            assertEquals(
                    503,
                    peer.send(WebRequest.get(URI.create(a.peerUrl() + "/members")))
                            .status());
            assertThrows(RequestFailure.class, () -> anonymous.send(request));
        }
    }

    @Test
    void unusableListsBindNobody() throws Exception {
        assertContains("its size is 1, but --cluster-size is 3", refusal(run(a, listing(a))));
        Place plain = nodes.place("plain");
        assertContains(
                plain.peerUrl() + " cannot prove",
                refusal(run(a, listing(a, b, plain), "--cluster-secret-transition", AUTO)));

        String[] aliased = {a.registration(), b.registration(), "alias=https://localhost:" + b.peer()};
        var _ = run(a, liar.showing(aliased));
        var _ = run(b, liar.showing(aliased));
        nodes.awaitProgress(a, "another address of member");
        nodes.awaitProgress(b, "another address of member");
        assertUnbound(a, b);

        var _ = run(a, listing(a, b, d));
        var _ = run(b, listing(a, b, d));
        nodes.awaitProgress(a, "1 of 3 initial members. d at " + d.peerUrl() + ": connection refused");
        assertUnbound(a, b);

        TokenKind.Issued token = TokenKind.URL.issue(service, nodes, 3);
        bootstrap(token::flags);
    }

    @Test
    void aReplayedListDoesNotRestartWipedMembers() throws Exception {
        List<KeyspaceServer> members = bootstrap(() -> listing(a, b, c));
        Eventually.await("a publication", () -> liar.requests.toString().contains("signature"));
        assertFalse(liar.requests
                .toString()
                .contains(Files.readString(secret).strip().substring(8, 28)));
        members.forEach(KeyspaceServer::close);
        Directories.delete(a.dataDir());
        Directories.delete(b.dataDir().resolve("member"));

        var first = run(a, listing(a, b, c));
        var second = run(b, listing(a, b, c));
        nodes.awaitProgress(a, "1 of 3 initial members. c at");
        founded(run(c, listing(a, b, c)));

        assertContains("has already been bootstrapped", refusal(first));
        assertContains("has already been bootstrapped", refusal(second));
        assertUnbound(a, b);
    }

    @Test
    void aBoundMemberKeepsItsListAndStartsAfterTheOthers() throws Exception {
        // An unusable log directory ends each start right after the agreement.
        String crash = "--wal-dir=" + secret.resolve("wal");
        var starts = List.of(
                run(a, listing(a, b, c), crash), run(b, listing(a, b, c), crash), run(c, listing(a, b, c), crash));
        Eventually.await("an agreement", () -> starts.stream().anyMatch(CompletableFuture::isDone));
        nodes.interruptWaiting();
        assertContains("has agreed to other initial members", refusal(run(c, listing(a, c, d))));

        // The same cluster, as if a had got further. b stays down.
        founded(run(
                a,
                List.of(
                        "--initial-cluster-token=" + liar.url,
                        "--initial-cluster="
                                + String.join(",", a.registration(), b.registration(), c.registration()))));
        awaitVoters(founded(run(c, listing(c, b, a), AUTO)), "", "a", "c");
    }

    @Test
    void srvRecordsNeedTheSameAgreement() throws Exception {
        String name = "_etcd-server-ssl._tcp.example.com";
        List<String> flags = List.of("--discovery-srv=example.com");
        try (DnsResponder dns = new DnsResponder()) {
            dns.with(name, 0, "127.0.0.1", a.peer());
            assertContains("its size is 1, but --cluster-size is 3", refusal(run(a, flags)));
            dns.with(name, 0, "127.0.0.1", b.peer()).with(name, 0, "127.0.0.1", c.peer());
            var stranger = run(c, newSecret("other"), flags);
            nodes.awaitProgress(c, "2 of 3");
            var first = run(a, flags, AUTO);
            nodes.awaitProgress(a, OTHER_SECRET);

            nodes.interrupt(stranger);
            var second = run(b, flags, AUTO);
            founded(run(c, flags, AUTO));
            founded(second);
            awaitVoters(founded(first), "a", "b", "c");
        }
    }

    private Path newSecret(String name) throws IOException {
        return Files.writeString(
                directory.resolve(name), new SecretRing(List.of(ClusterSecret.generate(new SecureRandom()))).reveal());
    }

    private List<String> listing(Place... places) throws IOException {
        return liar.showing(Stream.of(places).map(Place::registration).toArray(String[]::new));
    }

    private CompletableFuture<RunningServer> run(Place place, List<String> flags, String... more) {
        return run(place, secret, Stream.concat(flags.stream(), Stream.of(more)).toList());
    }

    private CompletableFuture<RunningServer> run(Place place, Path secretFile, List<String> flags) {
        return nodes.run(
                place,
                Stream.concat(
                                flags.stream(),
                                Stream.of(
                                        "--cluster-secret-file=" + secretFile,
                                        "--local-tls-dir=" + place.dataDir() + ".tls"))
                        .toList());
    }

    private List<KeyspaceServer> bootstrap(Callable<List<String>> flags) throws Exception {
        List<KeyspaceServer> members = new ArrayList<>();
        for (var node : List.of(run(a, flags.call()), run(b, flags.call()), run(c, flags.call()))) {
            members.add(founded(node));
        }
        awaitVoters(members.getFirst(), "a", "b", "c");
        return members;
    }

    /// Stops the nodes that wait.
    private void assertUnbound(Place... places) throws InterruptedException {
        nodes.interruptWaiting();
        for (Place place : places) {
            assertFalse(new AgreementFile(place.dataDir()).exists() || DataDir.isOurs(place.dataDir()), place.name());
        }
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
