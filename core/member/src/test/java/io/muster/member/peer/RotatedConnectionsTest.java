package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.UnusableTls;
import io.muster.consensus.Outbox;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.tls.ClientTls;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Outgoing connections while the secret files change. The ports here never close a connection themselves.
@Tag("integration")
class RotatedConnectionsTest {
    private final ClusterSecret old = ClusterSecret.generate(new SecureRandom());
    private final ClusterSecret next = ClusterSecret.generate(new SecureRandom());
    private final AtomicInteger received = new AtomicInteger();
    private final Path root;

    RotatedConnectionsTest(@TempDir Path root) throws IOException {
        this.root = root;
        write(1, old, next);
        write(2, old, next);
    }

    @Test
    void aLinkIsReplacedWithoutLosingAFrameAndEndsWithItsCa() throws Exception {
        List<MemberInfo> members = List.of(member(1), member(2));
        try (PeerLinks receiver = links(2, members);
                PeerLinks sender = links(1, members)) {
            Eventually.await("the link", () -> sender.isConnected(2));
            write(1, next, old);
            int sent = 0;
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (receiver.caller(1).recentLosses() == 0) {
                assertTrue(System.nanoTime() < deadline, "the link was not replaced");
                if (sent - received.get() < 1000) {
                    assertTrue(sender.send(2, Outbox.newFrame(4).putInt(sent++).flip()));
                } else {
                    Thread.onSpinWait();
                }
            }
            int all = sent;
            Eventually.await("all frames in order", () -> received.get() == all);

            write(1, next);
            Eventually.await("the end of the link", () -> !sender.isConnected(2));
        }
    }

    @Test
    void anOpenResponseEndsWithItsCa() throws Exception {
        try (ServerSocket server = tls(2).context(_ -> {})
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
                WebClient client = BootstrapHttp.toPeers(ClientTls.of(tls(1)))) {
            var response = new FutureTask<>(
                    () -> client.send(WebRequest.get(URI.create("https://127.0.0.1:" + server.getLocalPort()))));
            Thread.startVirtualThread(response);
            try (Socket accepted = server.accept()) {
                assertEquals('G', accepted.getInputStream().read());
                write(1, next);
                assertThrows(ExecutionException.class, () -> response.get(30, TimeUnit.SECONDS));
            }
        }
    }

    private PeerLinks links(int id, List<MemberInfo> members) throws UnusableTls {
        var address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                URI.create(members.get(id - 1).peerUrls().getFirst()).getPort());
        PeerPort port =
                PeerPort.of(List.of(new PeerPort.Listen(address, ServerTls.of(tls(id), true))), ClientTls.of(tls(id)));
        return new SocketLinks(
                new PeerSettings(0xC1, id, port, new FixedCluster(members), Duration.ofSeconds(30)),
                FrameFilter.ALL_PASS,
                (_, frame) -> {
                    int number = frame.getInt();
                    received.compareAndSet(number, number + 1);
                },
                new SimpleMeterRegistry());
    }

    private SecretTls tls(int id) {
        return SecretTls.ofPort(
                new SecretSettings(root.resolve("secret" + id), false), DerivedCa.Port.PEER, List.of("127.0.0.1"));
    }

    private void write(int id, ClusterSecret... lines) throws IOException {
        DurableFile.write(root.resolve("secret" + id), new SecretRing(List.of(lines)).reveal(), DurableFile.OWNER_ONLY);
    }

    private static MemberInfo member(long id) {
        return new MemberInfo(id, "", List.of("https://127.0.0.1:" + Ports.free()), List.of());
    }
}
