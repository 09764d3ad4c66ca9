package io.muster.bench.v3;

import io.muster.common.tls.TlsIdentity;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import tlschannel.ClientTlsChannel;
import tlschannel.TlsChannel;

/// TLS for the load generator, with the client certificate of the [Credentials]. It uses Conscrypt, because the JDK
/// has AES instructions only in its optimizing compiler, which the benchmarks turn off.
final class GrpcTls {
    private static final SSLContext CONTEXT = context(Credentials.CLIENT);

    private GrpcTls() {}

    /// Completes the handshake on a socket that still blocks.
    static TlsChannel open(SocketChannel socket) throws IOException {
        SSLEngine engine = CONTEXT.createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        TlsChannel channel = ClientTlsChannel.newBuilder(socket, engine)
                .withReleaseBuffers(false)
                .build();
        channel.handshake();
        return channel;
    }

    private static SSLContext context(TlsIdentity identity) {
        try {
            // By name, because only the distribution depends on Conscrypt.
            Provider conscrypt = Class.forName("org.conscrypt.OpenSSLProvider")
                    .asSubclass(Provider.class)
                    .getConstructor()
                    .newInstance();
            char[] password = {};
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("client", identity.key(), password, new Certificate[] {identity.certificate()});
            for (X509Certificate ca : identity.cas()) {
                store.setCertificateEntry(ca.getSubjectX500Principal().getName(), ca);
            }
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, password);
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX", conscrypt);
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS", conscrypt);
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (ReflectiveOperationException | GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot set up TLS with Conscrypt: " + e, e);
        }
    }
}
