package io.muster.common.tls;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The PEM files of one side of TLS, server or client, as in etcd's flags.
///
/// @param certificate this side's certificate, followed by its chain; null for none
/// @param key its private key; null exactly when there is no certificate
/// @param authorities the authorities that may sign the other side's certificate; empty for those of the
///     machine
public record TlsFiles(@Nullable Path certificate, @Nullable Path key, List<Path> authorities) implements TlsSource {
    private static final String STAMPED = "fileKey,lastModifiedTime,size";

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

    /// Keeps the JDK from rejecting a client whose SNI has an underscore; servers have one certificate for all names.
    /// It affects the whole JVM, so only `main` methods call it, before the first use of TLS.
    public static void acceptAnyServerName() {
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    /// Reads the files and creates the context for connections.
    ///
    /// @throws UnusableTls naming the file, and the certificate if there is one
    public SSLContext context() throws UnusableTls {
        return context(_ -> {});
    }

    /// Creates a context that accepts any certificate of the other side.
    public SSLContext unverifiedContext() throws UnusableTls {
        return context(new TrustManager[] {new Credulous()});
    }

    /// Creates a context that also applies this check to the other side's certificate.
    @Override
    public SSLContext context(ChainCheck check) throws UnusableTls {
        return context(new TrustManager[] {new CaTrustManager(trustedCas(), check)});
    }

    /// Like [#context(ChainCheck)], for a server that sometimes verifies its clients only after the handshake.
    public SSLContext context(ChainCheck check, BooleanSupplier acceptsAnyClient) throws UnusableTls {
        return context(new TrustManager[] {new CaTrustManager(trustedCas(), check, acceptsAnyClient)});
    }

    /// Creates a context that also trusts the machine's CAs, and shows the certificate only to servers that ask for its
    /// issuer.
    public SSLContext contextForAnyServer() throws UnusableTls {
        Set<X509Certificate> trusted = new LinkedHashSet<>(trustedCas().certificates());
        trusted.addAll(new TlsFiles(null, null, List.of()).trustedCas().certificates());
        return context(
                certificate == null || key == null
                        ? null
                        : new KeyManager[] {identity(certificate, key).onlyOnRequest()},
                new TrustManager[] {new CaTrustManager(new TrustedCas(trusted), _ -> {})});
    }

    /// Reads the files as [#context()] does, and returns a warning for each expired or not yet valid certificate.
    public List<String> check() throws UnusableTls {
        List<String> warnings = new ArrayList<>();
        for (Path file : authorities) {
            for (X509Certificate ca : Pem.certificates(file)) {
                KeyPairCheck.validityWarning(ca, file).ifPresent(warnings::add);
            }
        }
        if (certificate != null && key != null) {
            KeyPairCheck.validityWarning(identity(certificate, key).leaf(), certificate)
                    .ifPresent(warnings::add);
        }
        return warnings;
    }

    /// The dates in the files.
    ///
    /// @param trusted the CAs in the files of authorities; not those of the machine
    public record Validity(ChainDates chain, List<ChainDates.Link> trusted) {}

    /// Reads the files; empty without a certificate.
    @Override
    public Optional<Validity> validity() throws UnusableTls {
        if (certificate == null) {
            return Optional.empty();
        }
        List<X509Certificate> trusted = new ArrayList<>();
        for (Path file : authorities) {
            trusted.addAll(Pem.certificates(file));
        }
        return Optional.of(new Validity(ChainDates.of(Pem.certificates(certificate)), ChainDates.links(trusted)));
    }

    /// Why a side with the same CAs and this check would reject the certificate; empty if it would not.
    ///
    /// @param host the host at which it is a server's certificate; null for a client's
    public Optional<String> rejection(@Nullable String host, ChainCheck check) throws UnusableTls {
        if (certificate == null) {
            return Optional.empty();
        }
        List<X509Certificate> chain = Pem.certificates(certificate);
        try {
            if (host == null) {
                trustedCas().verifyClient(chain);
            } else {
                trustedCas().verifyServer(chain, host);
            }
            check.check(chain);
            return Optional.empty();
        } catch (CertificateException e) {
            return Optional.of(certificate + ": " + e.getMessage());
        }
    }

    /// Creates the context with other trust managers.
    SSLContext context(TrustManager[] trusted) throws UnusableTls {
        KeyManager[] shown = null;
        if (certificate != null && key != null) {
            SingleKeyManager identity = identity(certificate, key);
            // Like etcd, the server continues: clients decide, and the file may be replaced at any time.
            KeyPairCheck.validityWarning(identity.leaf(), certificate)
                    .ifPresent(
                            warning -> LoggerFactory.getLogger(TlsFiles.class).warn(warning));
            shown = new KeyManager[] {identity};
        }
        return context(shown, trusted);
    }

    static SSLContext context(KeyManager @Nullable [] shown, TrustManager[] trusted) throws UnusableTls {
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

    @Override
    public String origin() {
        return String.valueOf(certificate);
    }

    /// The state of the files. It changes whenever a file is replaced, or its permissions change.
    @Override
    public String stamp() {
        return Stream.concat(Stream.of(certificate, key).filter(Objects::nonNull), authorities.stream())
                .map(TlsFiles::stamp)
                .collect(Collectors.joining("\n"));
    }

    public static String stamp(Path file) {
        try {
            // A file that could not be read is corrected by its owner or mode alone.
            boolean unix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
            return Files.readAttributes(file, unix ? "unix:uid,gid,mode," + STAMPED : STAMPED)
                    .toString();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static SingleKeyManager identity(Path certificateFile, Path keyFile) throws UnusableTls {
        List<X509Certificate> chain = Pem.certificates(certificateFile);
        PrivateKey privateKey = Pem.privateKey(keyFile);
        KeyPairCheck.require(chain.getFirst(), certificateFile, privateKey, keyFile);
        return new SingleKeyManager(chain, privateKey);
    }

    @Override
    public TrustedCas trustedCas() throws UnusableTls {
        Set<X509Certificate> trusted =
                authorities.isEmpty() ? SystemAuthorities.of(System.getenv()) : new LinkedHashSet<>();
        for (Path file : authorities) {
            trusted.addAll(Pem.certificates(file));
        }
        return new TrustedCas(trusted.isEmpty() ? runtimeCas() : trusted);
    }

    private static Set<X509Certificate> runtimeCas() throws UnusableTls {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return Set.copyOf(List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
        } catch (GeneralSecurityException e) {
            throw new UnusableTls("the Java runtime's CAs cannot be read: " + Reason.of(e), e);
        }
    }
}
