package io.muster.common.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/// A further condition for a certificate chain that a trusted CA has signed.
public interface ChainCheck {
    /// Checks the chain as the other side sent it, starting with the leaf.
    void check(List<X509Certificate> chain) throws CertificateException;
}
