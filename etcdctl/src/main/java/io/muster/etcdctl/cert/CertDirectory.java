package io.muster.etcdctl.cert;

import io.muster.client.CommandFailure;
import io.muster.common.os.DurableFile;
import io.muster.common.os.ReplacedFile;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.DerivedCaName;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The directory of a client's certificate, locked against other `cert` commands. Replaced files keep their owner,
/// group and mode.
public final class CertDirectory implements AutoCloseable {

    static final String PKCS12_FILE = "client.p12";

    private static final String LOCK_FILE = ".etcdctl.lock";
    private static final String PUBLIC = "rw-r--r--";

    private final Path directory;
    private final Path ca;
    private final Path certificate;
    private final Path key;
    private final FileChannel lock;

    private CertDirectory(Path directory) throws IOException {
        this.directory = directory;
        this.ca = directory.resolve(TlsIdentity.CA_FILE);
        this.certificate = directory.resolve(TlsIdentity.CERTIFICATE_FILE);
        this.key = directory.resolve(TlsIdentity.KEY_FILE);
        for (Path file : List.of(ca, certificate, key, directory.resolve(PKCS12_FILE))) {
            if (Files.isSymbolicLink(file)) {
                throw new IOException(file + " is a symbolic link");
            }
        }
        this.lock = FileChannel.open(
                directory.resolve(LOCK_FILE),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
    }

    /// Also completes a replacement that was interrupted between its two renames.
    public static CertDirectory open(Path directory) throws IOException, CommandFailure {
        var opened = new CertDirectory(directory);
        try {
            if (opened.lock.tryLock() == null) {
                throw CertVerbs.failure("another etcdctl is writing to " + directory + "; try again");
            }
            if (opened.isHalfReplaced()) {
                opened.install(opened.certificate);
            }
            return opened;
        } catch (IOException | CommandFailure e) {
            opened.lock.close();
            throw e;
        }
    }

    X509Certificate certificate() throws UnusableTls {
        return Pem.certificates(certificate).getFirst();
    }

    PrivateKey key() throws UnusableTls {
        return Pem.privateKey(key);
    }

    /// Refuses to overwrite the files of another client or CA.
    void requireFreeFor(String name) throws IOException, UnusableTls {
        if ((Files.exists(certificate) || Files.exists(key))
                && !(Files.exists(certificate)
                        && CertifiedClient.of(certificate()).orElse(null) instanceof CertifiedClient.User user
                        && user.name().equals(name))) {
            throw new IOException("it has a certificate or key that was not issued for " + name);
        }
        if (Files.exists(ca)
                && Pem.certificates(ca).stream().anyMatch(each -> DerivedCaName.of(each.getSubjectX500Principal())
                        .isEmpty())) {
            throw new IOException(ca + " has a CA that does not come from a cluster secret");
        }
    }

    /// Refuses to overwrite the files of another cluster. A directory for a browser has only `ca.pem` to tell by.
    void requireIssuerIn(Set<String> fingerprints) throws UnusableTls, CommandFailure {
        for (Path file : List.of(certificate, ca)) {
            if (Files.exists(file)
                    && Pem.certificates(file).stream()
                            .flatMap(each -> DerivedCaName.of(each.getIssuerX500Principal()).stream())
                            .noneMatch(issuer -> fingerprints.contains(issuer.fingerprint()))) {
                throw CertVerbs.failure(file + " comes from another cluster, or from a former secret of this one;"
                        + " choose another --out, or delete the PEM files in " + directory
                        + " if they are no longer needed");
            }
        }
    }

    public void write(TlsIdentity identity) throws IOException {
        stage(key, Pem.text(identity.key()), DurableFile.OWNER_ONLY);
        stage(certificate, Pem.text(identity.certificate()), PUBLIC);
        writeCas(identity);
        install(key, certificate);
    }

    /// The CA is not in the bundle, so that importing it does not make a browser trust the CA.
    void writePkcs12(TlsIdentity identity, String name, char[] password) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(name, identity.key(), password, new X509Certificate[] {identity.certificate()});
        var bytes = new ByteArrayOutputStream();
        store.store(bytes, password);
        writeCas(identity);
        ReplacedFile.write(directory.resolve(PKCS12_FILE), bytes.toByteArray());
    }

    // The next command may run as another user, who could not open this one's lock file.
    @Override
    public void close() throws IOException {
        try (lock) {
            Files.deleteIfExists(directory.resolve(LOCK_FILE));
        }
    }

    private boolean isHalfReplaced() {
        try {
            var _ = new TlsFiles(staged(certificate), key, List.of()).check();
            return CertifiedClient.of(Pem.certificates(staged(certificate)).getFirst())
                    .isPresent();
        } catch (UnusableTls _) {
            return false;
        }
    }

    private void writeCas(TlsIdentity identity) throws IOException {
        stage(ca, identity.cas().stream().map(Pem::text).collect(Collectors.joining()), PUBLIC);
        install(ca);
    }

    private static void stage(Path file, String text, String permissions) throws IOException {
        if (Files.exists(file)) {
            DurableFile.writeLike(staged(file), text, file);
        } else {
            DurableFile.write(staged(file), text, permissions);
        }
    }

    private void install(Path... files) throws IOException {
        for (Path file : files) {
            Files.move(staged(file), file, StandardCopyOption.ATOMIC_MOVE);
            // Each time, so that a power loss cannot reorder the renames.
            DurableFile.forceDirectory(directory);
        }
    }

    private static Path staged(Path file) {
        return Path.of(file + ".new");
    }
}
