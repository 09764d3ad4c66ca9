package io.muster.common.tls;

import io.muster.common.tls.CertificateTemplate.Purpose;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// A certificate with any dates, and its keys. A leaf is valid for `127.0.0.1`.
public record DatedCertificate(X509Certificate certificate, KeyPair keys) {
    public static DatedCertificate root(String name, Instant from, Duration lifetime) {
        return root(name, CertificateTemplate.newKeys(), from, lifetime);
    }

    public static DatedCertificate root(String name, KeyPair keys, Instant from, Duration lifetime) {
        CertificateTemplate template = template("CN=" + name, keys, Purpose.CA, from, lifetime);
        return new DatedCertificate(template.sign(template.subject(), keys), keys);
    }

    public DatedCertificate intermediate(String name, Instant from, Duration lifetime) {
        return sign("CN=" + name, Purpose.CA, from, lifetime);
    }

    public DatedCertificate leaf(String name, Instant from, Duration lifetime) {
        return sign("CN=" + name, Purpose.SERVER_AND_CLIENT, from, lifetime);
    }

    public DatedCertificate withoutCn(String unit, Instant from, Duration lifetime) {
        return sign("OU=" + unit, Purpose.SERVER_AND_CLIENT, from, lifetime);
    }

    private DatedCertificate sign(String subject, Purpose purpose, Instant from, Duration lifetime) {
        KeyPair own = CertificateTemplate.newKeys();
        return new DatedCertificate(
                template(subject, own, purpose, from, lifetime).sign(certificate.getSubjectX500Principal(), keys), own);
    }

    private static CertificateTemplate template(
            String subject, KeyPair keys, Purpose purpose, Instant from, Duration lifetime) {
        return new CertificateTemplate(
                new X500Principal(subject),
                keys.getPublic(),
                purpose,
                purpose == Purpose.CA ? List.of() : List.of("127.0.0.1"),
                CertificateTemplate.randomSerial(),
                from,
                from.plus(lifetime));
    }
}
