package io.muster.http.tls;

import java.security.cert.CertificateException;

/// A server cannot tell yet whether a certificate is revoked.
public final class RevocationsUnknown extends CertificateException {

    private static final long serialVersionUID = 1;

    public RevocationsUnknown(String name) {
        super("cannot check the certificate of " + name
                + " for revocation, because this server has not reached a quorum since its start;"
                + " try again, or use its local certificate or --cluster-secret-file");
    }
}
