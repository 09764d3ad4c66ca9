package io.muster.keyspace.server;

import static io.muster.keyspace.fixture.TestExtensions.extendedKeyUsage;
import static io.muster.keyspace.fixture.TestExtensions.names;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.http.tls.ServerTls.ClientAuthentication;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.fixture.TestAuthority.Identity;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.offline.etcd.Takeover;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which etcd version's TLS rules apply, and what a check of the configuration reports.
class TlsPolicyTest {
    private static final ClientAuthentication OPEN = new ClientAuthentication(false, false, false);
    private static final ClientAuthentication REQUIRED = new ClientAuthentication(true, false, false);
    private static final ClientAuthentication FROM_ITS_ADDRESS = new ClientAuthentication(true, false, true);

    @TempDir
    Path root;

    @Test
    void caAloneLeavesThePortsOpenWithAWarningByDefault() throws StartFailure {
        TlsPolicy policy = policy();

        assertEquals(List.of(OPEN, OPEN, OPEN), ports(policy));
        assertEquals(2, policy.warnings().size());
        assertTrue(policy.warnings().getFirst().endsWith("Set --client-cert-auth to require one"));
        assertTrue(policy.warnings().getLast().endsWith("Set --peer-client-cert-auth to require one"));
    }

    @Test
    void settingsOfEtcd3CloseThePorts() throws StartFailure {
        for (String flag : List.of("--compat=3.4", "--quota-backend-bytes=1", "--tls-min-version=TLS1.2")) {
            assertEquals(List.of(REQUIRED, FROM_ITS_ADDRESS, FROM_ITS_ADDRESS), ports(policy(flag)), flag);
            assertTrue(policy(flag).warnings().getFirst().contains("--compat=2.3 accepts connections without one"));
        }
        assertEquals(REQUIRED, policy("--peer-skip-client-san-verification").peers());
        assertEquals(
                REQUIRED,
                policy("--experimental-peer-skip-client-san-verification").peers());
    }

    @Test
    void disablingV3LeavesThePortsAsTheyWere() throws StartFailure {
        assertEquals(List.of(OPEN, OPEN, OPEN), ports(policy("--enable-v3=false")));
    }

    @Test
    void flagsOfEarlierReleasesEnableNoAddressCheck() throws StartFailure {
        assertEquals(List.of(REQUIRED, REQUIRED, REQUIRED), ports(policy("--logger=zap")));
        assertEquals(Optional.empty(), policy("--logger=zap").addressCheckNotice());
    }

    @Test
    void enableV2EnablesTheAddressCheckAndSaysHowToSkipIt() throws StartFailure {
        TlsPolicy policy = policy("--logger=zap", "--enable-v2");

        assertEquals(List.of(REQUIRED, FROM_ITS_ADDRESS, FROM_ITS_ADDRESS), ports(policy));
        assertFalse(policy.proxyUsesClientFiles());
        assertTrue(policy.addressCheckNotice()
                .orElseThrow()
                .contains("because --enable-v2 is a setting of etcd 3; skip this check with --peer-skip-client"));
    }

    @Test
    void restrictionRequiresCertificatesInEveryVersion() throws StartFailure {
        assertEquals(
                List.of(REQUIRED, REQUIRED, REQUIRED),
                ports(policy("--compat=2.3", "--client-crl-file=crl", "--peer-cert-allowed-cn=m")));
    }

    @Test
    void directoryOfEtcd34KeepsThePortsClosedAfterItsFilesAreGone() throws IOException, StartFailure {
        OldData.unpack(OldData.OF_ETCD, root);
        List<ClientAuthentication> closed = List.of(REQUIRED, FROM_ITS_ADDRESS, FROM_ITS_ADDRESS);
        assertEquals(closed, ports(policy()));

        assertTrue(Takeover.prepare(config().data(), "m1", false, true, _ -> {}).isPresent());
        Files.move(root.resolve("m1/member"), root.resolve("gone"));

        assertEquals(closed, ports(policy()));
        assertEquals(List.of(OPEN, OPEN, OPEN), ports(policy("--compat=2.3")));
    }

    @Test
    void srvDomainIsCheckedOnlyWithoutAPeerCa() throws StartFailure {
        assertTrue(policy("--compat=3.4", "--peer-trusted-ca-file=").checksSrvDomain());
        assertFalse(policy("--compat=3.4").checksSrvDomain());
        assertFalse(policy("--peer-trusted-ca-file=").checksSrvDomain());
    }

    @Test
    void checkReportsEveryFaultAndWarning() throws IOException, StartFailure {
        TestAuthority ca = new TestAuthority("ca", Instant.now().minusSeconds(60));
        ca.write(root.resolve("ca.crt"));
        ca.issue("m", "EC", Instant.now().minusSeconds(60)).write(root.resolve("m.crt"), root.resolve("m.key"), true);

        TlsCheck check = TlsCheck.of(
                config("--client-crl-file=" + root.resolve("none"), "--peer-crl-file=" + root.resolve("ca.crt")));

        List<String> faults = List.copyOf(check.faults());
        List<String> warnings = List.copyOf(check.warnings());
        assertEquals(List.of(2, 2), List.of(faults.size(), warnings.size()), check.toString());
        assertTrue(faults.getFirst().endsWith("there is no file " + root.resolve("none")));
        assertTrue(faults.getLast().contains("ca.crt is not a certificate revocation list"));
        assertTrue(warnings.getFirst().contains("ca.crt has expired"));
        assertTrue(warnings.getLast().contains("m.crt has expired"));
    }

    @Test
    void checkWarnsWhenMembersWouldRejectThePeerCertificate() throws StartFailure {
        TestAuthority ca = new TestAuthority("ca");
        ca.write(root.resolve("ca.crt"));
        Map<String, Identity> certificates = Map.of(
                "", ca.issue("m", "EC"),
                "unknown authority", new TestAuthority("other").issue("m", "EC"),
                "usage clientAuth", ca.issue("m", "EC", extendedKeyUsage(KeyPurposeId.id_kp_serverAuth)),
                "usage serverAuth", ca.issue("m", "EC", extendedKeyUsage(KeyPurposeId.id_kp_clientAuth)),
                "10.0.0.1, not 127.0.0.1", ca.issue("m", "EC", names("10.0.0.1")),
                "allowed CNs", ca.issue("other", "EC"));
        ServerConfig config = config("--client-cert-auth", "--peer-cert-allowed-cn=m");

        certificates.forEach((reason, certificate) -> {
            certificate.write(root.resolve("m.crt"), root.resolve("m.key"), true);
            Set<String> warnings = TlsCheck.of(config).warnings();
            assertEquals(reason.isEmpty() ? 0 : 1, warnings.size(), reason + warnings);
            assertTrue(warnings.toString().contains(reason), reason + warnings);
        });
    }

    @Test
    void checkLeavesADamagedSelfSignedCertificateToTheStart() throws IOException, StartFailure {
        Path certificate =
                Files.createDirectories(root.resolve("m1/fixtures/client")).resolve("cert.pem");
        Files.writeString(certificate, "damaged");
        Servers.Place place = new Servers.Place("https", "m1", root.resolve("m1"), 1, 2);

        TlsCheck check = TlsCheck.of(ServerConfig.parse(place.flags("--auto-tls", "--peer-auto-tls"), Map.of()));

        assertEquals(new TlsCheck(Set.of(), Set.of()), check);
        assertEquals("damaged", Files.readString(certificate));
        assertFalse(Files.exists(root.resolve("m1/fixtures/peer")));
    }

    private static List<ClientAuthentication> ports(TlsPolicy policy) {
        return List.of(policy.clients(), policy.metricsAndProxy(), policy.peers());
    }

    private TlsPolicy policy(String... more) throws StartFailure {
        return TlsPolicy.of(config(more));
    }

    private ServerConfig config(String... more) throws StartFailure {
        List<String> flags = new ArrayList<>(new Servers.Place("https", "m1", root.resolve("m1"), 1, 2).flags());
        for (String prefix : List.of("--", "--peer-")) {
            flags.add(prefix + "cert-file=" + root.resolve("m.crt"));
            flags.add(prefix + "key-file=" + root.resolve("m.key"));
            flags.add(prefix + "trusted-ca-file=" + root.resolve("ca.crt"));
        }
        flags.addAll(List.of(more));
        return ServerConfig.parse(flags, Map.of());
    }
}
