package io.muster.common.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Applies [TrustedCas] and a [ChainCheck] in handshakes. A server's certificate must also match the host that
/// was dialed.
final class CaTrustManager extends X509ExtendedTrustManager {
    private final TrustedCas cas;
    private final ChainCheck check;
    private final BooleanSupplier acceptsAnyClient;

    CaTrustManager(TrustedCas cas, ChainCheck check) {
        this(cas, check, () -> false);
    }

    CaTrustManager(TrustedCas cas, ChainCheck check, BooleanSupplier acceptsAnyClient) {
        this.acceptsAnyClient = acceptsAnyClient;
        this.cas = cas;
        this.check = check;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        if (!acceptsAnyClient.getAsBoolean()) {
            cas.verifyClient(List.of(chain));
            check.check(List.of(chain));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        checkServer(chain, null);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServer(chain, ((SSLSocket) socket).getHandshakeSession());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkServer(chain, engine.getHandshakeSession());
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return cas.certificates().toArray(X509Certificate[]::new);
    }

    private void checkServer(X509Certificate[] chain, @Nullable SSLSession session) throws CertificateException {
        String host = session == null ? null : session.getPeerHost();
        if (host == null) {
            throw new CertificateException("x509: the server's hostname is unknown");
        }
        cas.verifyServer(List.of(chain), host);
        check.check(List.of(chain));
    }
}
