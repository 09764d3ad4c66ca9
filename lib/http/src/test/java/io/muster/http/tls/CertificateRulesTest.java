package io.muster.http.tls;

import static io.muster.keyspace.fixture.TestExtensions.emailOnly;
import static io.muster.keyspace.fixture.TestExtensions.names;
import static io.muster.keyspace.fixture.TestExtensions.permitting;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.SubjectNames;
import io.muster.common.tls.TrustedCas;
import io.muster.common.tls.UnusableTls;
import io.muster.keyspace.fixture.ClientCertificates;
import io.muster.keyspace.fixture.DnsResponder;
import io.muster.keyspace.fixture.TestAuthority;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.Extension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Go's rules for certificates. `InstallerSettingsIT` presents the same client certificates to etcd.
class CertificateRulesTest {
    private final TestAuthority ca = new TestAuthority("ca");

    @Test
    void theLastCommonNameOfAMultivaluedRdnCounts() {
        assertEquals(Optional.of("zz"), SubjectNames.commonName(new X500Principal("CN=ok+CN=zz")));
        assertEquals(Optional.of("ok"), SubjectNames.commonName(new X500Principal("CN=ok+CN=z")));
    }

    @Test
    void aCrlFileWithAListOutsideItsPemBlocksIsUnusable(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("crl");
        ca.writeCrl(file, false);
        String der = Files.readString(file, StandardCharsets.ISO_8859_1);
        ca.writeCrl(file, true);
        String pem = Files.readString(file);
        int half = pem.length() / 2;

        for (String content : List.of(
                der + pem,
                pem + der,
                pem + pem.substring(half),
                pem.substring(0, half) + pem,
                pem + pem.replaceAll("-----.*-----", ""))) {
            Files.writeString(file, content, StandardCharsets.ISO_8859_1);
            assertThrows(UnusableTls.class, new RevocationList(file)::load);
        }
        Files.writeString(file, pem + pem.substring(0, half), StandardCharsets.UTF_16);
        assertThrows(UnusableTls.class, new RevocationList(file)::load);
        Files.writeString(file, pem + pem, StandardCharsets.UTF_16);
        assertDoesNotThrow(new RevocationList(file)::load);
    }

    @Test
    void aCrlCountsUnderAnyLabelAndBesideComments(@TempDir Path directory) throws Exception {
        X509Certificate revoked = ca.issue("client", "EC").certificate();
        Path file = directory.resolve("crl");
        ca.writeCrl(file, true, revoked);
        String relabelled = Files.readString(file).replace("X509 CRL", "CRL");
        ca.writeCrl(file, true);
        String comments = "Serial Number: 0A\n" + "9f".repeat(32) + "  ca.crl\n";
        String trusted = "-----BEGIN TRUSTED CERTIFICATE-----\nMAA=\n-----END TRUSTED CERTIFICATE-----\n";
        Files.writeString(file, comments + trusted + relabelled, StandardOpenOption.APPEND);
        RevocationList crl = new RevocationList(file);

        crl.load();

        assertThrows(CertificateException.class, () -> crl.check(List.of(revoked)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noListOfACrlFileIsSkipped(boolean pem, @TempDir Path directory) throws Exception {
        X509Certificate revoked = ca.issue("client", "EC").certificate();
        Path file = directory.resolve("crl");
        ca.writeCrl(file, pem, revoked);
        byte[] second = Files.readAllBytes(file);
        ca.writeCrl(file, pem);
        int half = second.length / 2;
        RevocationList crl = new RevocationList(file);

        Files.write(file, Arrays.copyOf(second, half), StandardOpenOption.APPEND);
        assertThrows(UnusableTls.class, crl::load);

        Files.write(file, Arrays.copyOfRange(second, half, second.length), StandardOpenOption.APPEND);
        crl.load();
        assertThrows(CertificateException.class, () -> crl.check(List.of(revoked)));
    }

    @Test
    void verifiesChainsAsGoDoes() {
        ClientCertificates clients = new ClientCertificates();
        TrustedCas cas = new TrustedCas(Set.copyOf(clients.trusted()));

        clients.accepted().forEach((name, client) -> assertDoesNotThrow(() -> cas.verifyClient(client.chain()), name));
        clients.rejected()
                .forEach((name, client) ->
                        assertThrows(CertificateException.class, () -> cas.verifyClient(client.chain()), name));
    }

    @Test
    void nameConstraintsApplyToACnThatServesAsTheHostname() throws CertificateException {
        TestAuthority constrained = new TestAuthority("constrained", permitting("inside.test"));
        TrustedCas cas = new TrustedCas(Set.of(constrained.certificate()));
        List<X509Certificate> outside =
                constrained.issue("outside.test", "EC", names("10.0.0.1")).chain();

        cas.verifyServer(
                constrained.issue("inside.test", "EC", names("10.0.0.1")).chain(), "inside.test");
        cas.verifyServer(outside, "10.0.0.1");
        assertThrows(CertificateException.class, () -> cas.verifyServer(outside, "outside.test"));
    }

    @Test
    void matchesHostnamesAsGoDoes() throws CertificateException {
        SubjectNames names = SubjectNames.of(
                certificate(names("etcd_1", "*.Pods.test", "dotted.test.", "part*.test", "10.0.0.1", "::1", "7", "")));

        for (String host :
                List.of("etcd_1", "ETCD_1.", "a_b.pods.test", "dotted.test.", "10.0.0.1", "[::1]", "::1%lo", "7")) {
            assertTrue(names.match(host), host);
        }
        for (String host : List.of(
                "etcd_2", "pods.test", "a.b.pods.test", "dotted.test", "part1.test", "10.0.0.2", "client", "")) {
            assertFalse(names.match(host), host);
        }
    }

    @Test
    void clientAddressMustMatchOneOfTheSans() {
        InetAddress remote = InetAddress.getLoopbackAddress();
        try (DnsResponder _ = new DnsResponder().pointing("1.0.0.127.in-addr.arpa", "m1.etcd.pods.test")) {
            for (Extension sans : List.of(
                    emailOnly(),
                    names("10.0.0.1", "127.0.0.1"),
                    names("10.0.0.1", "localhost"),
                    names("*.pods.test"))) {
                assertDoesNotThrow(() -> AddressCheck.require(certificate(sans), remote));
            }
            for (Extension sans : List.of(names("10.0.0.1"), names(""), names("*.other.test"))) {
                assertThrows(CertificateException.class, () -> AddressCheck.require(certificate(sans), remote));
            }
        }
    }

    private X509Certificate certificate(Extension sans) {
        return ca.issue("client", "EC", sans).certificate();
    }
}
