package io.muster.common.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.http.tls.SelfSigned;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SelfSignedTest {
    private static final Instant NOW = Instant.parse("2026-11-01T12:00:00Z");
    private static final int HOST = 2;
    private static final int ADDRESS = 7;

    @TempDir
    private Path directory;

    @Test
    void itIsValidForItsHostsForAYear() throws Exception {
        X509Certificate made = made(NOW, "etcd_1", "127.0.0.1", "::1");

        made.verify(made.getPublicKey());
        assertEquals("O=etcd", made.getSubjectX500Principal().getName());
        assertEquals(made.getSubjectX500Principal(), made.getIssuerX500Principal());
        assertEquals(
                Set.of(List.of(HOST, "etcd_1"), List.of(ADDRESS, "127.0.0.1"), List.of(ADDRESS, "0:0:0:0:0:0:0:1")),
                made.getSubjectAlternativeNames().stream()
                        .map(name -> List.<Object>of(name.get(0), name.get(1)))
                        .collect(Collectors.toSet()));
        assertEquals(NOW, made.getNotBefore().toInstant());
        assertEquals(Instant.parse("2027-11-01T12:00:00Z"), made.getNotAfter().toInstant());
    }

    @Test
    void itServesBothSidesButSignsNoOther() throws Exception {
        X509Certificate made = made(NOW, "localhost");

        assertEquals(-1, made.getBasicConstraints());
        assertArrayEquals(
                new boolean[] {true, false, false, false, false, false, false, false, false}, made.getKeyUsage());
        assertEquals(List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"), made.getExtendedKeyUsage());
    }

    @Test
    void clocksFarInTheFutureCount() throws Exception {
        X509Certificate made = made(Instant.parse("2049-06-01T00:00:00Z"), "localhost");

        assertEquals(Instant.parse("2049-06-01T00:00:00Z"), made.getNotBefore().toInstant());
        assertEquals(Instant.parse("2050-06-01T00:00:00Z"), made.getNotAfter().toInstant());
    }

    @Test
    void itIsMadeOnceAndUsable() throws Exception {
        X509Certificate made = made(NOW, "localhost");

        assertEquals(made, made(NOW.plusSeconds(1), "localhost"));
        assertDoesNotThrow(() ->
                SelfSigned.in(directory, List.of(), InstantSource.system()).context());
    }

    @Test
    void damagedFilesAreReplacedWithTheGivenValidity() throws Exception {
        made(NOW, "localhost");
        Files.writeString(directory.resolve("key.pem"), "");

        SelfSigned.in(directory, List.of("localhost"), 2, InstantSource.fixed(NOW));

        assertEquals(NOW.plus(Duration.ofDays(730)), made(NOW).getNotAfter().toInstant());
    }

    private X509Certificate made(Instant now, String... hosts) throws UnusableTls {
        SelfSigned.in(directory, List.of(hosts), InstantSource.fixed(now));
        return Pem.certificates(directory.resolve("cert.pem")).getFirst();
    }
}
