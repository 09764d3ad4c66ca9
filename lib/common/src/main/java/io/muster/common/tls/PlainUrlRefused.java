package io.muster.common.tls;

import javax.net.ssl.SSLException;

/// A URL without TLS, whose server could not prove that it has the cluster secret.
public final class PlainUrlRefused extends SSLException implements TlsRefusal.Carrier {
    private static final long serialVersionUID = 1L;

    public PlainUrlRefused() {
        super("a server with a cluster secret connects to https URLs only");
    }

    @Override
    public TlsRefusal refusal() {
        return new TlsRefusal.PlainUrl();
    }
}
