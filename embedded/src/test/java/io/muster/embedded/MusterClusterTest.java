package io.muster.embedded;

import static io.muster.embedded.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.TlsFiles;
import io.muster.grpc.client.V3Channel;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class MusterClusterTest {
    @TempDir
    Path directory;

    @Test
    void failsOverAndHeals() {
        try (MusterCluster cluster = MusterCluster.builder().members(3).start()) {
            MusterMember first = cluster.leader();
            Requests.put(first, "1");
            first.isolate();
            assertFalse(Requests.tryPut(first, "lost", Duration.ofSeconds(1)) instanceof V3Channel.Reply.Response);
            MusterMember second = cluster.leader();
            assertNotSame(first, second);
            assertEquals("1", Requests.get(second));

            first.reconnect();
            cluster.awaitReady();
            second.stop();
            assertFalse(second.isRunning());
            Requests.put(cluster.leader(), "2");
            second.restart();
            cluster.awaitReady();
            assertEquals("2", Requests.get(second));
        }
    }

    @Test
    void generatedPeerCertificatesExcludeOwnOnes() {
        assertFails(
                IllegalArgumentException.class,
                "conflicts with --peer-auto-tls",
                MusterCluster.builder().flags("--peer-auto-tls", "--peer-client-cert-file=cert.pem")::start);
    }

    @Test
    void tlsRejectsAnotherValidity() {
        assertFails(
                IllegalArgumentException.class,
                "does not apply to tls()",
                MusterCluster.builder().tls().flags("--self-signed-cert-validity=1")::start);
    }

    @Test
    void servesTlsWithoutSettingProperties() throws Exception {
        try (MusterCluster cluster =
                        MusterCluster.builder().tls().flags("--debug").start();
                HttpClient http = HttpClient.newBuilder()
                        .sslContext(new TlsFiles(null, null, cluster.caFile()).context())
                        .build()) {
            URI keys = cluster.clientUrls().getFirst().resolve("/v2/keys");
            assertEquals("https", keys.getScheme());
            assertEquals(
                    200,
                    http.send(HttpRequest.newBuilder(keys).build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode());
        }
        assertEquals(
                List.of(),
                System.getProperties().stringPropertyNames().stream()
                        .filter(name -> name.matches(".*(tls|slf4j|inetaddr).*"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "--no-such-flag, no-such-flag",
        "--election-timeout=soon, soon",
        "--data-dir=x, directory()",
        "-d=x, directory()",
        "5, not a flag",
        "-clientCert=cert.pem, current name",
        "-serverCAFile=ca.pem, current name",
        "--listen-client-urls=http://127.0.0.1:0, fixed port",
        "--advertise-client-urls=http://127.0.0.1:1, --listen-client-urls",
        "--client-cert-auth, without TLS",
        "--peer-client-cert-file=cert.pem, set --peer-cert-file",
        "--tls-min-version=TLS1.3, without TLS",
        "--client-cert-allowed-cn=f, without TLS",
        "--client-cert-file=cert.pem, only to a proxy",
        "--version, start no server"
    })
    void aBadFlagLeavesNothing(String flag, String message) {
        assertFails(
                IllegalArgumentException.class,
                message,
                () -> MusterCluster.builder().directory(directory).flags(flag).start());
        assertArrayEquals(new String[0], directory.toFile().list());
    }

    @ParameterizedTest
    @CsvSource({"--trusted-ca-file=ca.crt, set --client-cert-auth", "--client-cert-auth, set --trusted-ca-file"})
    void incompleteMutualTlsIsRefused(String flag, String message) {
        assertFails(
                IllegalArgumentException.class,
                message,
                MusterCluster.builder().tls().flags(flag, "--compat=3.5")::start);
    }

    @Test
    void tlsKeepsTheKeysOfTheUser() throws IOException {
        Path key = Files.createDirectory(directory.resolve("tls")).resolve("key.pem");
        Files.writeString(key, "encrypted");
        MusterCluster.builder().directory(directory).tls().start().close();
        assertEquals("encrypted", Files.readString(key));
    }

    @Test
    void aTimeoutOfRunningMembersRefersToTheirLog() {
        assertFails(
                MusterException.class,
                "see their log",
                MusterCluster.builder()
                        .flags("--min-free-bytes=999999999999999")
                        .timeout(Duration.ofMillis(200))::start);
    }

    @Test
    void aDamagedStoreLeavesNoWorkerThreads() throws IOException {
        MusterCluster.Builder builder = MusterCluster.builder().directory(directory);
        try (MusterCluster cluster = builder.start()) {
            Requests.put(cluster.leader(), "1");
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                byte[] bytes = Files.readAllBytes(table);
                bytes[10] ^= 1;
                Files.write(table, bytes);
            }
        }
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        assertThrows(MusterException.class, builder::start);
        Eventually.await("the end of the workers", () -> Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("snapshot-saver|state-transfer"))
                .allMatch(before::contains));
    }

    @Test
    void aFailedStartStopsTheOtherMembers() {
        int port = Ports.free();
        assertFails(
                MusterException.class,
                "cannot start member m2: cannot listen",
                MusterCluster.builder()
                        .members(2)
                        .directory(directory)
                        .flags("--listen-client-urls=http://127.0.0.1:" + port)::start);
        assertTrue(Ports.isFree(port));
        assertArrayEquals(new String[0], directory.toFile().list());
    }

    @Test
    void aDiskFaultStopsOnlyThatMemberAndIsThrown() throws IOException {
        try (MusterCluster cluster = MusterCluster.builder().members(3).start()) {
            MusterMember leader = cluster.leader();
            MusterMember victim = cluster.members().stream()
                    .filter(member -> !member.equals(leader))
                    .findFirst()
                    .orElseThrow();
            Files.move(
                    victim.dataDirectory().resolve("member/wal"),
                    victim.dataDirectory().resolve("moved"));

            Eventually.await("the fault", () -> {
                Requests.tryPut(leader, "x".repeat(500_000), Duration.ofSeconds(5));
                return !victim.isRunning();
            });

            assertFails(MusterException.class, victim.name() + ": member halted", cluster::leader);
            Eventually.await(
                    "its port to close", () -> Ports.isFree(victim.clientUrl().getPort()));
            Requests.put(cluster.leader(), "after");
        }
    }

    @Test
    void stoppingClosesConnectionsThatAreBeingAccepted() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<Future<?>> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool();
                MusterCluster cluster = MusterCluster.builder().start()) {
            MusterMember member = cluster.leader();
            try {
                for (int i = 0; i < 8; i++) {
                    clients.add(threads.submit(() -> {
                        while (!done.get()) {
                            requestVersion(member.clientUrl());
                        }
                        return null;
                    }));
                }
                for (int i = 0; i < 20; i++) {
                    member.restart();
                    cluster.awaitReady();
                }
            } finally {
                done.set(true);
            }
        }
        for (Future<?> client : clients) {
            client.get();
        }
    }

    /// Fails only if the connection is neither answered nor closed.
    private static void requestVersion(URI url) throws IOException, InterruptedException {
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().readAllBytes();
        } catch (SocketException _) {
            Thread.sleep(5);
        }
    }

    @Test
    void hidesTheArguments() throws IOException {
        try (MusterCluster cluster = MusterCluster.builder().start();
                InputStream vars = cluster.leader()
                        .clientUrl()
                        .resolve("/debug/vars")
                        .toURL()
                        .openStream()) {
            assertTrue(new String(vars.readAllBytes(), StandardCharsets.UTF_8).contains("\"cmdline\":[\"etcd\"]"));
        }
    }

    @Test
    void tlsRejectsAPlainUrl() {
        assertFails(
                IllegalArgumentException.class,
                "without TLS",
                MusterCluster.builder().tls().flags("--listen-client-urls=http://127.0.0.1:" + Ports.free())::start);
    }

    @Test
    void anInterruptedThreadCanClose() {
        MusterCluster cluster = MusterCluster.builder().start();
        MusterMember member = cluster.leader();
        Thread.currentThread().interrupt();
        cluster.close();

        assertTrue(Thread.interrupted());
        assertFalse(Files.exists(member.dataDirectory()));
        assertFails(IllegalStateException.class, "closed", member::restart);
        assertFails(IllegalStateException.class, "closed", cluster::leader);
    }
}
