package io.muster.common.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Presents one certificate chain as it is in its file, as etcd does. The JDK's key managers reject a chain that
/// is out of order, and withhold a certificate whose issuer the other side does not list.
final class SingleKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final List<X509Certificate> chain;
    private final PrivateKey key;
    private final boolean always;

    SingleKeyManager(List<X509Certificate> chain, PrivateKey key) {
        this(chain, key, true);
    }

    private SingleKeyManager(List<X509Certificate> chain, PrivateKey key, boolean always) {
        this.always = always;
        this.chain = chain;
        this.key = key;
    }

    /// The same for a client that withholds the certificate unless the server lists its issuer.
    SingleKeyManager onlyOnRequest() {
        return new SingleKeyManager(chain, key, false);
    }

    X509Certificate leaf() {
        return chain.getFirst();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
        return alias(type) == null ? null : new String[] {ALIAS};
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
        return getClientAliases(type, issuers);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return clientAlias(types, issuers);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
        return clientAlias(types, issuers);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return alias(type);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return alias(type);
    }

    private @Nullable String clientAlias(String[] types, Principal @Nullable [] issuers) {
        return always || (issuers != null && Arrays.asList(issuers).contains(leaf().getIssuerX500Principal()))
                ? alias(types)
                : null;
    }

    private @Nullable String alias(String... types) {
        return Arrays.asList(types).contains(key.getAlgorithm()) ? ALIAS : null;
    }
}
