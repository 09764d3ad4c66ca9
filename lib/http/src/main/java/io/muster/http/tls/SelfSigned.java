package io.muster.http.tls;

import io.muster.common.os.DurableFile;
import io.muster.common.os.Reason;
import io.muster.common.tls.CertificateTemplate;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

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
                KeyPair keys = CertificateTemplate.newKeys();
                Instant now = clock.instant();
                var name = new X500Principal("O=etcd");
                var template = new CertificateTemplate(
                        name,
                        keys.getPublic(),
                        CertificateTemplate.Purpose.SERVER_AND_CLIENT,
                        hosts,
                        CertificateTemplate.randomSerial(),
                        now,
                        now.plus(YEAR.multipliedBy(years)));
                DurableFile.write(key, Pem.text(keys.getPrivate()), DurableFile.OWNER_ONLY);
                DurableFile.write(certificate, Pem.text(template.sign(name, keys)), DurableFile.OWNER_ONLY);
            } catch (IOException e) {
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
}
