package io.muster.common.tls;

import io.muster.common.os.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// A certificate with its private key and the CAs that it trusts, in memory.
public record TlsIdentity(X509Certificate certificate, PrivateKey key, List<X509Certificate> cas) {
    public static final String CA_FILE = "ca.pem";
    public static final String CERTIFICATE_FILE = "cert.pem";
    public static final String KEY_FILE = "key.pem";

    /// The files that [#writeTo] creates.
    public static TlsFiles filesIn(Path directory) {
        return new TlsFiles(
                directory.resolve(CERTIFICATE_FILE), directory.resolve(KEY_FILE), directory.resolve(CA_FILE));
    }

    /// Creates a context that also applies this check to the other side's certificate.
    public SSLContext context(ChainCheck check) throws UnusableTls {
        return TlsFiles.context(
                new KeyManager[] {new SingleKeyManager(List.of(certificate), key)},
                new TrustManager[] {new CaTrustManager(new TrustedCas(Set.copyOf(cas)), check)});
    }

    /// Writes three PEM files. The key and the certificate disagree only between two consecutive renames.
    ///
    /// @param keyPermissions such as `rw-r-----`
    public void writeTo(Path directory, String keyPermissions) throws IOException {
        Path newKey = directory.resolve(KEY_FILE + ".new");
        Path newCertificate = directory.resolve(CERTIFICATE_FILE + ".new");
        DurableFile.write(
                directory.resolve(CA_FILE), cas.stream().map(Pem::text).collect(Collectors.joining()), "rw-r--r--");
        DurableFile.write(newKey, Pem.text(key), keyPermissions);
        DurableFile.write(newCertificate, Pem.text(certificate), "rw-r--r--");
        Files.move(newKey, directory.resolve(KEY_FILE), StandardCopyOption.ATOMIC_MOVE);
        Files.move(newCertificate, directory.resolve(CERTIFICATE_FILE), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.forceDirectory(directory);
    }

    /// Omits the key.
    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
