package io.muster.http.crypto;

import io.muster.common.os.Reason;
import java.lang.reflect.InvocationTargetException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A security provider with only the operations that dominate a handshake. When it rejects a key or parameters, the
/// JDK tries its next provider. RSA stays with the JDK, which is as fast.
public final class NativeProvider extends Provider {
    private static final Logger LOG = LoggerFactory.getLogger(NativeProvider.class);

    private static final String PROPERTY = "muster.nativeCrypto";
    private static final Set<String> REPLACED = Set.of("SunRsaSign", "SunEC");

    private NativeProvider(Provider conscrypt) {
        super("MusterNative", conscrypt.getVersionStr(), "Conscrypt's public-key operations");
        add("KeyPairGenerator", "XDH", X25519Generator.class.getName(), () -> new X25519Generator(conscrypt));
        add("KeyAgreement", "XDH", X25519Agreement.class.getName(), () -> new X25519Agreement(conscrypt));
        forward(conscrypt.getService("KeyPairGenerator", "EC"));
        forward(conscrypt.getService("KeyAgreement", "ECDH"));
        for (String digest : List.of("SHA256", "SHA384", "SHA512")) {
            forward(conscrypt.getService("Signature", digest + "withECDSA"));
        }
    }

    /// Loads the library and installs the provider for the whole JVM, or logs why not. Handshakes may be in progress.
    /// Providers that the operator has put before the JDK's keep their priority.
    public static void install() {
        List<String> names =
                Stream.of(Security.getProviders()).map(Provider::getName).toList();
        if (!Boolean.parseBoolean(System.getProperty(PROPERTY, "true")) || !names.containsAll(REPLACED)) {
            return;
        }
        try {
            int position = REPLACED.stream().mapToInt(names::indexOf).min().orElseThrow() + 1;
            Provider provider = new NativeProvider(conscrypt());
            // Oracle's JDK would take the keys of an unsigned provider, but not its key agreement.
            var _ = KeyAgreement.getInstance("XDH", provider);
            Security.insertProviderAt(provider, position);
            LOG.info("TLS handshakes use native cryptography");
        } catch (ReflectiveOperationException | NoSuchAlgorithmException | LinkageError | RuntimeException e) {
            LOG.info(
                    "TLS handshakes use the JDK's slower cryptography: cannot load Conscrypt: {}",
                    Reason.of(e instanceof InvocationTargetException ? e.getCause() : e));
        }
    }

    // By name, because only the distribution depends on Conscrypt.
    private static Provider conscrypt() throws ReflectiveOperationException {
        return Class.forName("org.conscrypt.OpenSSLProvider")
                .asSubclass(Provider.class)
                .getConstructor()
                .newInstance();
    }

    private interface Factory {
        Object create() throws NoSuchAlgorithmException;
    }

    private void forward(Service service) {
        add(service.getType(), service.getAlgorithm(), service.getClassName(), () -> service.newInstance(null));
    }

    private void add(String type, String algorithm, String className, Factory factory) {
        putService(new Service(this, type, algorithm, className, null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                return factory.create();
            }
        });
    }
}
