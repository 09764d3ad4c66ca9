package io.muster.common.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;

/// The subject of a CA that is derived from a cluster secret. It tells why a certificate is not trusted.
///
/// @param role `peer` or `client`
/// @param fingerprint the first 8 bytes of the SHA-256 of the CA's public key, in hexadecimal
public record DerivedCaName(String role, String fingerprint) {
    private static final Pattern FORM = Pattern.compile("CN=Muster (peer|client) CA ([0-9a-f]{16})");

    /// Empty for any other CA.
    public static Optional<DerivedCaName> of(X500Principal subject) {
        Matcher match = FORM.matcher(subject.getName());
        return match.matches() ? Optional.of(new DerivedCaName(match.group(1), match.group(2))) : Optional.empty();
    }

    public X500Principal principal() {
        return new X500Principal("CN=Muster " + role + " CA " + fingerprint);
    }

    /// Why none of these CAs is this one, with the remedy.
    String mismatch(Set<X509Certificate> cas) {
        List<DerivedCaName> trusted = cas.stream()
                .flatMap(ca -> of(ca.getSubjectX500Principal()).stream())
                .toList();
        if (trusted.isEmpty()) {
            return "the other side uses a cluster secret; use --cluster-secret-file, or the files of etcdctl cert issue";
        }
        if (trusted.stream().noneMatch(ca -> ca.role.equals(role))) {
            return "the other side has a certificate for the " + role + " port; check the URL's port";
        }
        return "the other side has a different cluster secret (" + role + " CA " + fingerprint + ", expected "
                + trusted.stream().map(DerivedCaName::fingerprint).sorted().collect(Collectors.joining(" or "))
                + "); use the same secret on both sides";
    }
}
