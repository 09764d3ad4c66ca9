package io.muster.common.tls;

import io.muster.common.tls.CertificateExpiry.Position;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/// The dates of a certificate and of the CAs that come with it. It is much smaller than the chain, and verifies
/// nothing.
///
/// @param cas in any order; some may have no part in the chain
public record ChainDates(Link leaf, List<Link> cas) {
    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    // Two nested octet strings.
    private static final int KEY_ID_OFFSET = 4;
    private static final int SUBJECT_CHARS = 128;

    /// One certificate.
    ///
    /// @param key a hash of its public key
    /// @param keyId its key identifier in hexadecimal; empty for none
    /// @param authority the extension that contains its issuer's key identifier, likewise
    /// @param from in seconds since 1970, as is `until`
    public record Link(
            X500Principal subject,
            X500Principal issuer,
            int key,
            String keyId,
            String authority,
            long from,
            long until) {
        static Link of(X509Certificate certificate) {
            return new Link(
                    certificate.getSubjectX500Principal(),
                    certificate.getIssuerX500Principal(),
                    Arrays.hashCode(certificate.getPublicKey().getEncoded()),
                    extension(certificate, SUBJECT_KEY_ID, KEY_ID_OFFSET),
                    extension(certificate, AUTHORITY_KEY_ID, 0),
                    certificate.getNotBefore().toInstant().getEpochSecond(),
                    certificate.getNotAfter().toInstant().getEpochSecond());
        }

        /// @param dependents the longest lifetime of the certificates that depend on it, in seconds
        CertificateExpiry expiry(Position position, long dependents) {
            String name = subject.getName();
            return new CertificateExpiry(
                    name.substring(0, Math.min(name.length(), SUBJECT_CHARS)),
                    position,
                    until,
                    Math.max(dependents, until - from));
        }

        private static String extension(X509Certificate certificate, String id, int offset) {
            byte[] value = certificate.getExtensionValue(id);
            return value == null || value.length < offset ? "" : HexFormat.of().formatHex(value, offset, value.length);
        }
    }

    /// The dates of a chain, which starts with its leaf.
    public static ChainDates of(List<X509Certificate> chain) {
        return new ChainDates(Link.of(chain.getFirst()), links(chain.subList(1, chain.size())));
    }

    public static List<Link> links(Collection<X509Certificate> certificates) {
        return certificates.stream().map(Link::of).toList();
    }

    /// The leaf, and then each CA on which it depends, up to the first trusted one.
    public List<CertificateExpiry> expiries(List<Link> trusted) {
        List<CertificateExpiry> path = new ArrayList<>(List.of(leaf.expiry(Position.LEAF, 0)));
        List<Link> unused = new ArrayList<>(cas);
        Link last = leaf;
        while (!trusted.contains(last)) {
            List<Link> issuers = issuers(last, trusted, unused);
            Optional<Link> anchor = latest(issuers.stream().filter(trusted::contains));
            Link next = anchor.or(() -> latest(issuers.stream())).orElse(null);
            if (next == null) {
                break;
            }
            Position position = anchor.isPresent() ? Position.TRUSTED : Position.INTERMEDIATE;
            path.add(next.expiry(position, path.getLast().lifetimeSeconds()));
            unused.removeAll(issuers);
            last = next;
        }
        return path;
    }

    /// The trusted CA that expires last, as if this leaf depended on it. After that, nobody is trusted.
    public Optional<CertificateExpiry> lastOf(List<Link> trusted) {
        return latest(trusted.stream()).map(ca -> ca.expiry(Position.TRUSTED, leaf.until - leaf.from));
    }

    // A CA's successor often has the same name. It replaces the CA only if it also has the same key.
    private static List<Link> issuers(Link issued, List<Link> trusted, List<Link> sent) {
        List<Link> named = Stream.concat(trusted.stream(), sent.stream())
                .filter(ca -> ca.subject.equals(issued.issuer))
                .toList();
        Set<Integer> keys = named.stream()
                .filter(ca -> !ca.keyId.isEmpty() && issued.authority.contains(ca.keyId))
                .map(Link::key)
                .collect(Collectors.toSet());
        return named.stream()
                .filter(ca -> keys.isEmpty() || keys.contains(ca.key))
                .toList();
    }

    private static Optional<Link> latest(Stream<Link> cas) {
        return cas.max(Comparator.comparingLong(Link::until));
    }
}
