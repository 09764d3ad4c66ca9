package io.muster.keyspace.server.tls;

import io.muster.keyspace.server.process.Reason;
import java.io.IOException;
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

/// A self-signed certificate for trials. It is created once, is valid for a year, and is stored as `cert.pem`
/// and `key.pem`. Source: `--auto-tls` and `--peer-auto-tls` of etcd 3.
public final class SelfSigned {
    private static final Duration VALID = Duration.ofDays(365);

    private SelfSigned() {}

    /// The files in a directory. They are created if they do not exist.
    ///
    /// @param hosts the names and addresses that the certificate is valid for
    public static TlsFiles in(Path directory, List<String> hosts, InstantSource clock) throws UnusableTls {
        Path certificate = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        if (!Files.exists(certificate) || !Files.exists(key)) {
            try {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
                generator.initialize(256);
                KeyPair keys = generator.generateKeyPair();
                Instant now = clock.instant();
                write(key, "PRIVATE KEY", keys.getPrivate().getEncoded());
                write(certificate, "CERTIFICATE", OwnCertificate.of(keys, hosts, now, now.plus(VALID)));
            } catch (IOException | GeneralSecurityException e) {
                throw new UnusableTls("cannot make a self-signed certificate in " + directory + ": " + Reason.of(e), e);
            }
        }
        return new TlsFiles(certificate, key, List.of());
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
