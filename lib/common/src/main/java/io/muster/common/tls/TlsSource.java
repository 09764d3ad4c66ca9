package io.muster.common.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/// Provides the certificate and the trusted CAs of one side of TLS, which may change at any time.
public interface TlsSource {
    /// Creates a context that also applies this check to the other side's certificate.
    SSLContext context(ChainCheck check) throws UnusableTls;

    /// The CAs that a new context would trust.
    TrustedCas trustedCas() throws UnusableTls;

    /// A value that changes whenever a new context is needed.
    String stamp();

    /// When an operator has to replace the certificate; empty if never.
    Optional<TlsFiles.Validity> validity() throws UnusableTls;

    /// Where the certificate comes from, for the log.
    String origin();

    /// Whether the process may also reach the same servers without TLS.
    default boolean allowsPlain() {
        return true;
    }

    /// The fingerprints of the cluster secrets, that of the signing one first; empty without a secret.
    default List<String> secrets() {
        return List.of();
    }

    /// Whether a connection may stay open whose other side was verified with this certificate.
    default boolean stillTrusts(X509Certificate verified) {
        return true;
    }
}
