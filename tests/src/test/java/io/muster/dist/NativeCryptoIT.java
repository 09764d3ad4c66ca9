package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.common.tls.TlsFiles;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.fixture.TestAuthority.Identity;
import io.muster.keyspace.fixture.TlsProbe;
import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import io.muster.testing.TestJvm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("programs")
class NativeCryptoIT {
    private final TestAuthority ca = new TestAuthority("ca");

    @TempDir
    private Path directory;

    @Test
    void loadsInPlaceAndKeepsTheTlsSettings() throws Exception {
        try (StaticCluster cluster = start("-Djava.io.tmpdir=/proc", "TLS handshakes use native cryptography")) {
            ServerProcess member = cluster.process(0);
            String mapped = Files.readString(Path.of("/proc/" + member.pid(), "maps"));
            assertTrue(mapped.contains(Image.current().home().toRealPath() + "/lib/conscrypt/libconscrypt"), mapped);
            assertFalse(member.output().contains("WARNING:"), member.output());

            int port = URI.create(cluster.securedUrl(0)).getPort();
            Identity alice = ca.issue("alice", "EC");
            for (String version : List.of("TLSv1.2", "TLSv1.3")) {
                for (String group : List.of("x25519", "x448", "secp256r1", "secp384r1", "secp521r1")) {
                    SSLParameters offer = new SSLParameters(null, new String[] {version});
                    // TLS 1.2 also needs the curve of the certificates.
                    offer.setNamedGroups(
                            Stream.of(group, "secp256r1").distinct().toArray(String[]::new));
                    assertTrue(
                            TlsProbe.admits(port, client(alice), socket -> socket.setSSLParameters(offer)),
                            version + " " + group);
                }
            }
            SSLParameters unlisted = new SSLParameters(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"});
            assertFalse(TlsProbe.admits(port, client(alice), socket -> socket.setSSLParameters(unlisted)));
            assertFalse(TlsProbe.admits(port, client(new TestAuthority("ca").issue("same CA name", "EC"))));

            ca.writeCrl(directory.resolve("crl.pem"), true, alice.certificate());
            assertFalse(TlsProbe.admits(port, client(alice)));

            for (String algorithm : List.of("RSA", "Ed25519", "EC")) {
                Identity next = serve(algorithm);
                SSLContext bob = client(ca.issue("bob", algorithm));
                assertTrue(TlsProbe.admits(port, bob, socket -> {
                    try {
                        assertEquals(next.certificate(), socket.getSession().getPeerCertificates()[0]);
                    } catch (IOException e) {
                        throw new AssertionError(algorithm, e);
                    }
                }));
            }
        }
    }

    @Test
    void servesWithoutTheLibrary() throws Exception {
        try (StaticCluster cluster = start("-Djava.library.path=/proc", "cannot load Conscrypt")) {
            assertTrue(TlsProbe.admits(URI.create(cluster.securedUrl(0)).getPort(), client(ca.issue("alice", "EC"))));
        }
    }

    private StaticCluster start(String option, String logged) throws IOException {
        serve("EC");
        ca.write(directory.resolve("ca.pem"));
        ca.writeCrl(directory.resolve("crl.pem"), true);
        List<String> program = List.of(
                "env",
                "MUSTER_JAVA_OPTS=" + TestJvm.FAST_START + " " + option,
                Image.current().program("etcd").toString(),
                "--client-cert-auth",
                "--trusted-ca-file=" + directory.resolve("ca.pem"),
                "--client-crl-file=" + directory.resolve("crl.pem"),
                "--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        StaticCluster cluster = StaticCluster.startSecured(program, directory, directory, 1);
        try {
            Eventually.await(logged, Duration.ofSeconds(60), cluster.process(0)::output, log -> log.contains(logged));
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private Identity serve(String algorithm) {
        Identity identity = ca.issue("member", algorithm);
        identity.write(directory.resolve("cert.pem"), directory.resolve("key.pem"), true);
        return identity;
    }

    private SSLContext client(Identity identity) throws Exception {
        Path certificate = directory.resolve("client.pem");
        Path key = directory.resolve("client.key");
        identity.write(certificate, key, true);
        return new TlsFiles(certificate, key, directory.resolve("ca.pem")).context();
    }
}
