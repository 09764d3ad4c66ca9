package io.muster.http.tls;

import io.muster.common.os.Reason;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/// A self-signed certificate for trials. It is created once and is stored as `cert.pem`
/// and `key.pem`. Source: `--auto-tls` and `--peer-auto-tls` of etcd 3.
public final class SelfSigned {
    private static final Duration YEAR = Duration.ofDays(365);
    private static final String CERTIFICATE = "cert.pem";
    private static final String KEY = "key.pem";

    private SelfSigned() {}

    /// The files in a directory, valid for a year if they are new.
    public static TlsFiles in(Path directory, List<String> hosts, InstantSource clock) throws UnusableTls {
        return in(directory, hosts, 1, clock);
    }

    /// The files in a directory. They are created if they are missing or damaged.
    ///
    /// @param hosts the names and addresses that the certificate is valid for
    public static TlsFiles in(Path directory, List<String> hosts, int years, InstantSource clock) throws UnusableTls {
        Path certificate = directory.resolve(CERTIFICATE);
        Path key = directory.resolve(KEY);
        if (existing(directory).isEmpty()) {
            try {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
                generator.initialize(256);
                KeyPair keys = generator.generateKeyPair();
                Instant now = clock.instant();
                write(key, "PRIVATE KEY", keys.getPrivate().getEncoded());
                write(
                        certificate,
                        "CERTIFICATE",
                        OwnCertificate.of(keys, hosts, now, now.plus(YEAR.multipliedBy(years))));
            } catch (IOException | GeneralSecurityException e) {
                throw new UnusableTls("cannot make a self-signed certificate in " + directory + ": " + Reason.of(e), e);
            }
        }
        return new TlsFiles(certificate, key, List.of());
    }

    /// The files in a directory; empty when they are missing or damaged. Writes nothing.
    ///
    /// @throws UnusableTls when they may not be read
    public static Optional<TlsFiles> existing(Path directory) throws UnusableTls {
        TlsFiles files = new TlsFiles(directory.resolve(CERTIFICATE), directory.resolve(KEY), List.of());
        try {
            files.check();
            return Optional.of(files);
        } catch (UnusableTls e) {
            if (e.getCause() instanceof AccessDeniedException) {
                throw e;
            }
            return Optional.empty();
        }
    }

    // Each file appears only when it is complete, and only its owner may read it.
    private static void write(Path file, String label, byte[] content) throws IOException {
        Path draft = Files.createTempFile(
                file.toAbsolutePath().getParent(),
                "draft",
                ".pem",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        Files.writeString(draft, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
