package io.muster.common.secret;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.CertificateTemplate.Purpose;
import io.muster.common.tls.DerivedCaName;
import io.muster.common.tls.Digests;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.x500.X500Principal;

/// One of the two CAs of a cluster secret. Copies of its certificate differ in their bytes, but are interchangeable,
/// because a trust anchor is a name and a key.
public final class DerivedCa {
    /// How long before its issue a user's certificate is valid. Renewals in all releases subtract it from the dates.
    public static final Duration BACKDATING = Duration.ofDays(1);

    private static final Instant FROM = Instant.parse("2020-01-01T00:00:00Z");
    private static final Instant UNTIL = Instant.parse("9999-12-31T23:59:59Z");
    private static final int MAX_SIGNED = 1024;

    private final KeyPair keys;
    private final DerivedCaName name;
    private final X509Certificate certificate;
    // A proxy forwards the same certificate with each request, and a signature takes a millisecond to verify.
    private final Set<X509Certificate> signed = ConcurrentHashMap.newKeySet();

    /// Separate CAs keep clients off the peer port.
    public enum Port {
        PEER,
        CLIENT
    }

    DerivedCa(ClusterSecret secret, Port port) {
        String role = port.name().toLowerCase(Locale.ROOT);
        keys = KeyDerivation.derive(secret, role + "-ca");
        name = new DerivedCaName(
                role,
                HexFormat.of()
                        .formatHex(Digests.sha256().digest(keys.getPublic().getEncoded()), 0, 8));
        certificate = new CertificateTemplate(
                        name.principal(),
                        keys.getPublic(),
                        Purpose.CA,
                        List.of(),
                        CertificateTemplate.randomSerial(),
                        FROM,
                        UNTIL)
                .sign(name.principal(), keys);
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /// Identifies the CA's key. It is public.
    public String fingerprint() {
        return name.fingerprint();
    }

    /// Whether this CA has signed a certificate. Repeating the question is cheap.
    public boolean isIssuerOf(X509Certificate shown) {
        if (!shown.getIssuerX500Principal().equals(certificate.getSubjectX500Principal())) {
            return false;
        }
        if (signed.contains(shown)) {
            return true;
        }
        try {
            shown.verify(keys.getPublic());
        } catch (GeneralSecurityException _) {
            return false;
        }
        if (signed.size() >= MAX_SIGNED) {
            signed.clear();
        }
        signed.add(shown);
        return true;
    }

    /// Signs a client certificate.
    public X509Certificate issue(CertifiedClient client, PublicKey key, Instant now, Duration lifetime) {
        return issue(client, key, now.minus(BACKDATING), now.plus(lifetime));
    }

    X509Certificate issue(CertifiedClient client, PublicKey key, Instant from, Instant until) {
        return sign(new CertificateTemplate(
                client.subject(), key, Purpose.CLIENT, List.of(), client.newSerial(), from, until));
    }

    X509Certificate issue(Purpose purpose, List<String> hosts, PublicKey key, Instant from, Instant until) {
        return sign(new CertificateTemplate(
                new X500Principal("CN=Muster " + name.role() + " port"),
                key,
                purpose,
                hosts,
                CertificateTemplate.randomSerial(),
                from,
                until));
    }

    private X509Certificate sign(CertificateTemplate template) {
        return template.sign(name.principal(), keys);
    }
}
