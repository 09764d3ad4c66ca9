package io.muster.common.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.TrustedCas;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretTlsTest {
    private final SecretRing ring = newRing();
    private Instant now = Instant.now();

    @TempDir
    Path root;

    @Test
    void certificateIsRenewedEveryTenDaysAndAfterAnyJumpOfTheClock() throws Exception {
        SecretTls tls = ofPort(DerivedCa.Port.PEER);
        String first = tls.stamp();
        now = now.plus(Duration.ofDays(9));
        assertEquals(first, tls.stamp());

        for (int days : List.of(1, 400, -800)) {
            TlsIdentity before = tls.identity();
            now = now.plus(Duration.ofDays(days));
            X509Certificate renewed = tls.identity().certificate();

            assertNotEquals(before.certificate().getPublicKey(), renewed.getPublicKey());
            renewed.checkValidity(Date.from(now.minus(Duration.ofHours(23))));
            renewed.checkValidity(Date.from(now.plus(Duration.ofDays(29))));
        }
    }

    @Test
    void anotherCopyOfTheCaVerifiesAndAnotherSecretIsNamed() throws Exception {
        List<X509Certificate> chain =
                List.of(ofPort(DerivedCa.Port.PEER).identity().certificate());
        new TrustedCas(Set.copyOf(ring.trusted(DerivedCa.Port.PEER))).verifyServer(chain, "etcd_1");

        var other = new TrustedCas(Set.copyOf(newRing().trusted(DerivedCa.Port.PEER)));
        String message = String.valueOf(assertThrows(CertificateException.class, () -> other.verifyClient(chain))
                .getMessage());
        assertTrue(message.contains("different cluster secret"), message);
    }

    @Test
    void namesAndGenerationsSurviveTheEncoding() {
        for (String name :
                List.of("app", "root,OU=muster-secret-holder", "a+CN=root", "#04", "system:node \"ü\"", "a\\2Cb")) {
            for (long generation : List.of(0L, 128L, Long.MAX_VALUE)) {
                var user = new CertifiedClient.User(name, generation);

                assertEquals(
                        Optional.of(user),
                        CertifiedClient.of(
                                ring.issue(user, now, Duration.ofDays(1)).certificate()));
            }
        }
    }

    @Test
    @Tag("integration")
    void opensslVerifiesEachChainForItsPurposeOnly() throws Exception {
        assertEquals(
                List.of("sslserver", "sslclient"),
                purposes(ofPort(DerivedCa.Port.PEER).identity()));
        assertEquals(
                List.of("sslserver"), purposes(ofPort(DerivedCa.Port.CLIENT).identity()));
        assertEquals(
                List.of("sslclient"),
                purposes(ring.issue(new CertifiedClient.User("app", 0), now, Duration.ofDays(1))));
    }

    private List<String> purposes(TlsIdentity identity) throws Exception {
        identity.writeTo(root, DurableFile.OWNER_ONLY);
        String openssl = Prerequisites.program("openssl", "openssl").toString();
        List<String> verified = new ArrayList<>();
        for (String purpose : List.of("sslserver", "sslclient")) {
            Process verify = new ProcessBuilder(
                            openssl,
                            "verify",
                            "-x509_strict",
                            "-check_ss_sig",
                            "-CAfile",
                            "ca.pem",
                            "-purpose",
                            purpose,
                            "cert.pem")
                    .directory(root.toFile())
                    .start();
            if (verify.waitFor() == 0) {
                verified.add(purpose);
            }
        }
        return verified;
    }

    private SecretTls ofPort(DerivedCa.Port port) throws IOException {
        var file = new SecretFile(Files.writeString(root.resolve("secret"), ring.reveal()));
        return SecretTls.ofPort(new SecretSettings(file, false, () -> now), port, List.of("etcd_1", "::1"));
    }

    private static SecretRing newRing() {
        return new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
    }
}
