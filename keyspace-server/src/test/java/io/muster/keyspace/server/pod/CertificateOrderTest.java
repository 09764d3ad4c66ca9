package io.muster.keyspace.server.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.Pem;
import io.muster.keyspace.server.pod.CertificateOrder.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CertificateOrderTest {
    private static final ClusterSecret OLD = ClusterSecret.generate(new SecureRandom());
    private static final ClusterSecret NEW = ClusterSecret.generate(new SecureRandom());
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00.250Z");
    private static final CertificateOrder APP = new CertificateOrder("app", "app-etcd", Duration.ofDays(90), 0);
    private static final Plan KEEP = new Plan.Keep();

    private final Optional<KubernetesSecret> issued = written(APP.plan(Optional.empty(), ring(OLD), 0, NOW));

    @Test
    void anyMemberKeepsACertificateForAThirdOfItsLifetime() {
        assertEquals(KEEP, APP.plan(issued, ring(OLD), 0, NOW.plus(Duration.ofDays(29))));
        Instant due = NOW.plus(Duration.ofDays(30));
        assertEquals(KEEP, APP.plan(written(APP.plan(issued, ring(OLD), 0, due)), ring(OLD), 0, due));
    }

    @Test
    void eachStepOfARotationGivesFilesThatTheStepsBeforeAndAfterAccept() throws CertificateException {
        Optional<KubernetesSecret> stored = issued;
        for (SecretRing ring : List.of(ring(OLD, NEW), ring(NEW, OLD), ring(NEW))) {
            stored = written(APP.plan(stored, ring, 0, NOW));
            assertTrue(ring.cas(DerivedCa.Port.CLIENT).getFirst().isIssuerOf(certificate(stored)));
            assertEquals(
                    ring.secrets().size(),
                    stored.orElseThrow()
                            .value("ca.crt")
                            .lines()
                            .filter(line -> line.contains("BEGIN"))
                            .count());
            assertEquals(KEEP, APP.plan(stored, ring, 0, NOW));
        }
    }

    @Test
    void aChangedOrderOrADamagedSecretGetsANewCertificate() {
        for (CertificateOrder changed : List.of(
                new CertificateOrder("other", "app-etcd", APP.lifetime(), 0),
                new CertificateOrder("app", "app-etcd", Duration.ofDays(10), 0))) {
            assertInstanceOf(Plan.Write.class, changed.plan(issued, ring(OLD), 0, NOW));
        }
        for (String key : List.of("ca.crt", "tls.crt", "tls.key")) {
            Map<String, String> values = new HashMap<>(issued.orElseThrow().values());
            values.remove(key);
            assertInstanceOf(
                    Plan.Write.class,
                    APP.plan(Optional.of(new KubernetesSecret("1", true, values)), ring(OLD), 0, NOW),
                    key);
        }
    }

    @Test
    void anotherOwnersSecretIsNotWritten() {
        assertInstanceOf(
                Plan.Refuse.class,
                APP.plan(Optional.of(new KubernetesSecret("1", false, Map.of())), ring(OLD), 0, NOW));
    }

    @Test
    void aRevokedNameIsIssuedAgainOnlyIfTheValuesNameThatRevocation() throws Exception {
        assertInstanceOf(Plan.Refuse.class, APP.plan(Optional.empty(), ring(OLD), 1893456000000L, NOW));
        Plan.Refuse refusal = assertInstanceOf(Plan.Refuse.class, APP.plan(issued, ring(OLD), 1893456000000L, NOW));
        assertTrue(refusal.remedy().contains("afterRevocation: \"1893456000000\""), refusal.remedy());
        CertificateOrder again = CertificateOrder.parse(
                        "[{\"name\": \"app\", \"secret\": \"app-etcd\", \"days\": 90, \"afterRevocation\": \"1893456000000\"}]")
                .getFirst();
        assertEquals(
                Optional.of(new CertifiedClient.User("app", 1893456000000L)),
                CertifiedClient.of(certificate(written(again.plan(issued, ring(OLD), 1893456000000L, NOW)))));
        assertInstanceOf(Plan.Refuse.class, again.plan(issued, ring(OLD), 1893456000001L, NOW));
    }

    @Test
    void readsNoOrderFromAnEmptyAnnotationAndRefusesAnInvalidOne() throws IOException {
        assertEquals(List.of(), CertificateOrder.parse(""));
        assertThrows(IOException.class, () -> CertificateOrder.parse("[{\"name\": \"app\", \"secret\": \"a/b\"}]"));
        assertThrows(IOException.class, () -> CertificateOrder.parse("[{\"secret\": \"a\"}]"));
    }

    private static SecretRing ring(ClusterSecret... secrets) {
        return new SecretRing(List.of(secrets));
    }

    private static Optional<KubernetesSecret> written(Plan plan) {
        return Optional.of(new KubernetesSecret(
                "1", true, assertInstanceOf(Plan.Write.class, plan).values()));
    }

    private static X509Certificate certificate(Optional<KubernetesSecret> stored) throws CertificateException {
        return Pem.certificate(stored.orElseThrow().value("tls.crt").getBytes(StandardCharsets.UTF_8));
    }
}
