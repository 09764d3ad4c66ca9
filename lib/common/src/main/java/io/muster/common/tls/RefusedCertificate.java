package io.muster.common.tls;

import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/// The other side's certificate failed a check whose [TlsRefusal] callers act on.
final class RefusedCertificate extends CertificateException implements TlsRefusal.Carrier {
    private static final long serialVersionUID = 1L;

    private final transient TlsRefusal refusal;

    RefusedCertificate(TlsRefusal refusal, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.refusal = refusal;
    }

    @Override
    public TlsRefusal refusal() {
        return refusal;
    }
}
