package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsRefusal;
import io.muster.common.tls.UnusableTls;
import io.muster.http.client.WebClient;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.PeerProbe;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What probes and links report of a peer that runs but cannot be used. A wrong clock here only dates certificates.
@Tag("integration")
class RefusedPeerTest {
    private static final long CLUSTER = 0xC1;

    private final List<MemberInfo> members = List.of(member(1), member(2));
    private final Path secret;
    private final Path otherSecret;

    RefusedPeerTest(@TempDir Path root) throws IOException {
        secret = newSecret(root.resolve("secret"));
        otherSecret = newSecret(root.resolve("other"));
    }

    @Test
    void clocksMayDifferByDays() throws Exception {
        try (PeerLinks behind = links(1, tls(-6));
                PeerLinks ahead = links(2, tls(6))) {
            Eventually.await("both links", () -> behind.isConnected(2) && ahead.isConnected(1));
            assertInstanceOf(PeerProbe.Responding.class, probe(tls(6)));
        }
    }

    @Test
    void bothSidesNameAClockThatIsTooFarAhead() throws Exception {
        try (PeerLinks right = links(1, tls(0));
                PeerLinks ahead = links(2, tls(12))) {
            assertEquals("its clock is about 12 to 22 days ahead of the clock of member m1", cause(right, 2));
            assertTrue(cause(ahead, 1).contains("the clock of member m2 is 7 to 30 days ahead"), cause(ahead, 1));
        }
    }

    @Test
    void aRefusalIsForgottenOnceThePeerHasStopped() throws Exception {
        try (PeerLinks right = links(1, tls(0))) {
            try (PeerLinks _ = links(2, tls(-400))) {
                assertEquals("its clock is about 390 to 400 days behind the clock of member m1", cause(right, 2));
            }
            Eventually.await(
                    "a refused connection", () -> right.caller(2).dialFailure().isEmpty());
        }
    }

    @Test
    void aProbeTellsTheCauses() throws Exception {
        assertInstanceOf(PeerProbe.Unreachable.class, probe(tls(0)));
        assertFalse(probe(tls(0)).mayRun());
        // The dates of another cluster's certificate do not matter.
        assertEquals(new TlsRefusal.UnknownCa(true), refusalBy(tls(otherSecret, 400, "127.0.0.1")));
        assertEquals(new TlsRefusal.WrongName(), refusalBy(tls(secret, 0, "elsewhere")));
        assertEquals(new TlsRefusal.PlainHttp(), refusalBy(null));
        assertInstanceOf(TlsRefusal.OutsideValidity.class, refusalBy(tls(400)));
    }

    /// With TLS 1.3, the alert races with the request.
    @Test
    void aRejectedClientCertificateIsAlwaysARefusal() throws Exception {
        try (PeerLinks _ = links(2, tls(0));
                WebClient http = BootstrapHttp.toPeers(ClientTls.of(tls(12)))) {
            for (int i = 0; i < 40; i++) {
                PeerProbe probe = PeerProbe.of(http, CLUSTER, members.get(1));
                assertEquals(
                        new TlsRefusal.OwnCertificateRejected(),
                        assertInstanceOf(PeerProbe.RefusedByTls.class, probe, probe.describe())
                                .cause());
            }
        }
    }

    @Test
    void aClosedHandshakeIsUnknown() throws Exception {
        try (ServerSocket relay = new ServerSocket(port(2), 5, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                try {
                    while (true) {
                        relay.accept().close();
                    }
                } catch (IOException _) {
                    // The test has ended.
                }
            });
            assertInstanceOf(PeerProbe.Unknown.class, probe(tls(0)));
        }
    }

    @Test
    void onlyTheExpectedMemberCounts() throws Exception {
        MemberInfo former = new MemberInfo(3, "m3", members.get(1).peerUrls(), List.of());
        try (PeerLinks _ = links(2, tls(0));
                WebClient http = BootstrapHttp.toPeers(ClientTls.of(tls(0)));
                PeerFigures figures = new PeerFigures(ClientTls.of(tls(0)))) {
            assertInstanceOf(PeerProbe.OtherMember.class, PeerProbe.of(http, CLUSTER, former));
            assertInstanceOf(PeerProbe.OtherMember.class, PeerProbe.of(http, CLUSTER + 1, members.get(1)));
            Eventually.await(
                    "its figures", () -> figures.ask(members.get(1)).join().isPresent());
            assertEquals(Optional.empty(), figures.ask(former).join());
        }
    }

    private static String cause(PeerLinks links, long peer) throws InterruptedException {
        Eventually.await("a refusal", () -> links.caller(peer).refusal().isPresent());
        return links.caller(peer).refusal().orElseThrow().advice().cause();
    }

    private TlsRefusal refusalBy(@Nullable SecretTls server) throws Exception {
        try (PeerLinks _ = links(2, server)) {
            PeerProbe probe = probe(tls(0));
            assertTrue(probe.mayRun());
            return assertInstanceOf(PeerProbe.RefusedByTls.class, probe, probe.describe())
                    .cause();
        }
    }

    private PeerProbe probe(SecretTls client) throws Exception {
        try (WebClient http = BootstrapHttp.toPeers(ClientTls.of(client))) {
            return PeerProbe.of(http, CLUSTER, members.get(1));
        }
    }

    private PeerLinks links(int id, @Nullable SecretTls tls) throws UnusableTls {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port(id));
        PeerPort port = PeerPort.of(
                List.of(new PeerPort.Listen(address, tls == null ? null : ServerTls.of(tls, true))),
                tls == null ? null : ClientTls.of(tls));
        return new SocketLinks(
                new PeerSettings(CLUSTER, id, port, new FixedCluster(members), Duration.ofSeconds(30)),
                FrameFilter.ALL_PASS,
                (_, _) -> {},
                new SimpleMeterRegistry());
    }

    private int port(int id) {
        return URI.create(members.get(id - 1).peerUrls().getFirst()).getPort();
    }

    private SecretTls tls(int daysAhead) {
        return tls(secret, daysAhead, "127.0.0.1");
    }

    private static SecretTls tls(Path file, int daysAhead, String host) {
        InstantSource clock = InstantSource.offset(InstantSource.system(), Duration.ofDays(daysAhead));
        return SecretTls.ofPort(
                new SecretSettings(new SecretFile(file), false, clock), DerivedCa.Port.PEER, List.of(host));
    }

    private static Path newSecret(Path file) throws IOException {
        DurableFile.write(
                file,
                new SecretRing(List.of(ClusterSecret.generate(new SecureRandom()))).reveal(),
                DurableFile.OWNER_ONLY);
        return file;
    }

    private static MemberInfo member(long id) {
        return new MemberInfo(id, "m" + id, List.of("https://127.0.0.1:" + Ports.free()), List.of());
    }
}
