package io.muster.http.tls;

import io.muster.common.tls.SubjectNames;
import io.muster.common.tls.UnusableTls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The restrictions on a TLS connection beyond the trusted CAs.
///
/// @param crl null when there is none
/// @param allowedCns the other side's CN must be one of these; empty for any
/// @param allowedHostnames the other side's SANs must match one of these; empty for any
public record TlsRules(
        TlsProtocols protocols, @Nullable RevocationList crl, List<String> allowedCns, List<String> allowedHostnames) {
    public static final TlsRules NONE = of(TlsProtocols.DEFAULT);

    /// Rules that accept every trusted certificate.
    public static TlsRules of(TlsProtocols protocols) {
        return new TlsRules(protocols, null, List.of(), List.of());
    }

    /// Whether some certificates from a trusted CA are rejected.
    public boolean restrictsCertificates() {
        return crl != null || !allowedCns.isEmpty() || !allowedHostnames.isEmpty();
    }

    /// Reads the CRL, so that a start fails instead of every connection.
    void load() throws UnusableTls {
        if (crl != null) {
            crl.load();
        }
    }

    /// Checks the chain that the other side sent.
    void check(List<X509Certificate> chain) throws CertificateException {
        X509Certificate leaf = chain.getFirst();
        if (!allowedCns.isEmpty()
                && !allowedCns.contains(
                        SubjectNames.commonName(leaf.getSubjectX500Principal()).orElse(""))) {
            throw new CertificateException("certificate authentication failed: " + leaf.getSubjectX500Principal()
                    + " has none of the allowed CNs " + allowedCns);
        }
        if (!allowedHostnames.isEmpty() && allowedHostnames.stream().noneMatch(SubjectNames.of(leaf)::match)) {
            throw new CertificateException("certificate authentication failed: " + leaf.getSubjectX500Principal()
                    + " is valid for none of the allowed hostnames " + allowedHostnames);
        }
        if (crl != null) {
            crl.check(chain);
        }
    }
}
