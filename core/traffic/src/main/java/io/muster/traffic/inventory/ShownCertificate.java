package io.muster.traffic.inventory;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.LocalTls;
import io.muster.common.tls.CertificateExpiry;
import io.muster.common.tls.CertificateExpiry.Position;
import io.muster.common.tls.DerivedCaName;
import io.muster.common.tls.SelfIssued;
import io.muster.common.tls.SubjectNames;
import io.muster.traffic.Sender;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/// The certificate with which a client has connected.
///
/// @param issuer the fingerprint of the cluster secret, or the subject of another CA
/// @param serial in hexadecimal; empty for an automatic certificate
/// @param issuedAt in seconds since 1970, as is `expiresAt`
/// @param generation how often its name had been revoked when it was issued
/// @param cas those on which it depends, its issuer first
/// @param holder without a CN, a hash of its subject and SANs, since certificates of many clients may show one name
public record ShownCertificate(
        String name,
        Kind kind,
        String issuer,
        String serial,
        long issuedAt,
        long expiresAt,
        long generation,
        List<CertificateExpiry> cas,
        String holder) {
    private static final String SANS = "2.5.29.17";
    private static final Duration SELF_ISSUED_SPAN = SelfIssued.LIFETIME.plus(SelfIssued.BACKDATING);
    private static final Duration SELF_ISSUED_SPAN_0_3 = SelfIssued.LIFETIME.plus(DerivedCa.BACKDATING);

    /// Who replaces a certificate.
    public enum Kind {
        /// The operator, with a CA of their own.
        EXTERNAL,
        /// The operator, with the cluster secret.
        ISSUED,
        /// The server or command that has the cluster secret.
        AUTOMATIC
    }

    static ShownCertificate of(Sender sender, X509Certificate certificate) {
        Optional<DerivedCaName> ca = DerivedCaName.of(certificate.getIssuerX500Principal());
        Kind kind = isAutomatic(sender, certificate) ? Kind.AUTOMATIC : ca.isEmpty() ? Kind.EXTERNAL : Kind.ISSUED;
        Instant from = certificate.getNotBefore().toInstant();
        return new ShownCertificate(
                ClientText.shorten(sender.certificateName()),
                kind,
                ca.map(DerivedCaName::fingerprint)
                        .orElseGet(() -> ClientText.shorten(
                                certificate.getIssuerX500Principal().getName())),
                kind == Kind.AUTOMATIC
                        ? ""
                        : ClientText.shorten(certificate.getSerialNumber().toString(16)),
                (kind == Kind.ISSUED ? from.plus(DerivedCa.BACKDATING) : from).getEpochSecond(),
                certificate.getNotAfter().toInstant().getEpochSecond(),
                CertifiedClient.of(certificate).orElse(null) instanceof CertifiedClient.User user
                        ? user.generation()
                        : 0,
                List.of(),
                kind == Kind.EXTERNAL ? holderOf(certificate) : "");
    }

    ShownCertificate with(List<CertificateExpiry> issuers) {
        return new ShownCertificate(name, kind, issuer, serial, issuedAt, expiresAt, generation, issuers, holder);
    }

    private static String holderOf(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        return SubjectNames.commonName(subject).filter(name -> !name.isEmpty()).isPresent()
                ? ""
                : Integer.toHexString(31 * subject.hashCode() + Arrays.hashCode(certificate.getExtensionValue(SANS)));
    }

    // The certificate for local programs differs from one of `cert issue root` only in its dates.
    static boolean isAutomatic(Sender sender, X509Certificate certificate) {
        if (!sender.certificateName().equals(LocalTls.USER)) {
            return false;
        }
        Duration span = Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
        // The dates of 0.3.0 are also those of --ttl 720h, so they count only on the machine of a proxy.
        boolean besideProxy = !sender.proxy().isEmpty() && ClientText.isLoopback(sender.address());
        return CertifiedClient.of(certificate)
                .filter(client -> !(client instanceof CertifiedClient.User)
                        || span.equals(SELF_ISSUED_SPAN)
                        || (besideProxy && span.equals(SELF_ISSUED_SPAN_0_3)))
                .isPresent();
    }

    Duration lifetime() {
        return Duration.ofSeconds(expiresAt - issuedAt);
    }

    /// Negative once it has expired.
    Duration remaining(Instant now) {
        return Duration.between(now, Instant.ofEpochSecond(expiresAt));
    }

    /// When the first certificate of its chain expires, in seconds since 1970.
    long usableUntil() {
        return chain().mapToLong(CertificateExpiry::expiresAt).min().orElse(expiresAt);
    }

    /// The first to expire among those certificates of its chain that are due.
    Optional<CertificateExpiry> firstDue(Instant now) {
        return chain().filter(each -> each.isDue(now)).min(Comparator.comparingLong(CertificateExpiry::expiresAt));
    }

    /// Whether it, or a CA that the client sends with it, is due. A trusted CA is a condition of the member's file.
    boolean isDue(Instant now) {
        return chain().anyMatch(each -> each.position() != Position.TRUSTED && each.isDue(now));
    }

    private Stream<CertificateExpiry> chain() {
        return Stream.concat(
                Stream.of(new CertificateExpiry(name, Position.LEAF, expiresAt, expiresAt - issuedAt)), cas.stream());
    }
}
