package io.muster.keyspace.server.tls;

import io.muster.keyspace.server.process.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// The PEM files of one side of TLS, server or client, as in etcd's flags.
///
/// @param certificate this side's certificate, followed by its chain; null for none
/// @param key its private key; null exactly when there is no certificate
/// @param authorities the authorities that may sign the other side's certificate; empty for those of the
///     machine
public record TlsFiles(@Nullable Path certificate, @Nullable Path key, List<Path> authorities) {
    private static final char[] NO_PASSWORD = {};

    public TlsFiles {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("a certificate and its key go together");
        }
        authorities = List.copyOf(authorities);
    }

    /// The files of a side with at most one file of authorities.
    public TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
        this(certificate, key, authorities == null ? List.of() : List.of(authorities));
    }

    /// Reads the files and creates the context for connections.
    ///
    /// @throws UnusableTls naming the file, and the certificate if there is one
    public SSLContext context() throws UnusableTls {
        return context(trust());
    }

    /// Creates the context with other trust managers.
    ///
    /// @param trusted null for those of the runtime
    SSLContext context(TrustManager @Nullable [] trusted) throws UnusableTls {
        KeyManager[] shown = certificate == null || key == null ? null : identity(certificate, key);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(shown, trusted, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new UnusableTls("TLS cannot be set up: " + Reason.of(e), e);
        }
    }

    /// A context that trusts no certificate. It saves reading the machine's authorities.
    public static SSLContext trustingNobody() {
        try {
            return new TlsFiles(null, null, List.of()).context(new TrustManager[0]);
        } catch (UnusableTls e) {
            throw new IllegalStateException("this runtime has no TLS", e);
        }
    }

    /// The state of the files. It changes whenever a file is replaced.
    String stamp() {
        StringBuilder stamp = new StringBuilder();
        Stream.concat(Stream.of(certificate, key).filter(Objects::nonNull), authorities.stream())
                .forEach(file -> {
                    try {
                        BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
                        stamp.append(now.fileKey())
                                .append(now.lastModifiedTime())
                                .append(now.size());
                    } catch (IOException e) {
                        stamp.append(e);
                    }
                    stamp.append('\n');
                });
        return stamp.toString();
    }

    private static KeyManager[] identity(Path certificateFile, Path keyFile) throws UnusableTls {
        List<X509Certificate> chain = Pem.certificates(certificateFile);
        PrivateKey privateKey = Pem.privateKey(keyFile);
        KeyPairCheck.require(chain.getFirst(), certificateFile, privateKey, keyFile);
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry("own", privateKey, NO_PASSWORD, chain.toArray(Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return factory.getKeyManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new UnusableTls(
                    "the certificate of " + chain.getFirst().getSubjectX500Principal() + " in " + certificateFile
                            + " cannot be used: " + Reason.of(e),
                    e);
        }
    }

    // Null when the machine has no authorities; those of the runtime then apply.
    private TrustManager @Nullable [] trust() throws UnusableTls {
        Set<X509Certificate> believed =
                authorities.isEmpty() ? SystemAuthorities.of(System.getenv()) : new LinkedHashSet<>();
        for (Path file : authorities) {
            believed.addAll(Pem.certificates(file));
        }
        if (believed.isEmpty()) {
            return null;
        }
        try {
            KeyStore store = emptyStore();
            for (X509Certificate authority : believed) {
                store.setCertificateEntry("authority" + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new UnusableTls("the authorities in " + authorities + " cannot be used: " + Reason.of(e), e);
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }
}
