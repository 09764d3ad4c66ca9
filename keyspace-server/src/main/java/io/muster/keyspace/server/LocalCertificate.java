package io.muster.keyspace.server;

import io.muster.common.etcd.UrlSyntax;
import io.muster.common.os.DurableFile;
import io.muster.common.os.Reason;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.LocalTls;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsIdentity;
import io.muster.common.tls.UnusableTls;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.condition.JobStatus;
import io.muster.keyspace.server.config.SecretConfig;
import io.muster.keyspace.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the files of [LocalTls] valid: after a renewal, a rotation, a revocation or their deletion.
final class LocalCertificate {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCertificate.class);

    private final SecretSettings secret;
    private final LocalTls local;
    private final String endpoint;
    private final JobStatus status;

    private long generation;
    private SecretTls source;
    private String written = "";
    private String failure = "";
    private volatile @Nullable X509Certificate current;

    LocalCertificate(SecretSettings secret, Path directory, String endpoint, JobStatus status) {
        this.status = status;
        this.secret = secret;
        this.local = new LocalTls(directory);
        this.endpoint = endpoint;
        this.source = SecretTls.ofClient(secret, new CertifiedClient.User(LocalTls.USER, 0));
    }

    /// Empty if the server has no directory for the files, or listens only on Unix sockets.
    static Optional<LocalCertificate> of(ServerConfig config, SecretConfig secret, ConditionList conditions) {
        Optional<Path> directory = Optional.ofNullable(secret.localTlsDir())
                .or(() -> Optional.of(Path.of(LocalTls.DEFAULT_DIRECTORY)).filter(LocalCertificate::isOwn));
        return directory.flatMap(path -> config.addresses().listenClients().stream()
                .filter(url -> url.text().startsWith("http"))
                .map(url -> UrlSyntax.isWildcard(url.host())
                        ? ServerUrl.parse(url.text().split(":", 2)[0] + "://127.0.0.1:" + url.port())
                        : url)
                .min(Comparator.comparing((ServerUrl url) -> !url.text().startsWith("https:"))
                        .thenComparing(url -> !url.isLoopback()))
                .map(url -> new LocalCertificate(
                        secret.settings(), path, url.text(), conditions.add(BackgroundJob.LOCAL_CERTIFICATE))));
    }

    /// Writes the files if they are due. A failure is logged, and the next call tries again.
    void refresh(long currentGeneration) {
        if (generation != currentGeneration) {
            generation = currentGeneration;
            source = SecretTls.ofClient(secret, new CertifiedClient.User(LocalTls.USER, generation));
        }
        try {
            TlsIdentity identity = source.identity();
            current = identity.certificate();
            if (!written.equals(stamp(identity))) {
                Files.createDirectories(
                        local.directory(),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                identity.writeTo(local.directory(), "rw-r-----");
                DurableFile.write(local.endpointsFile(), endpoint + "\n", "rw-r--r--");
                written = stamp(identity);
                failure = "";
                LOG.info("wrote a client certificate for local programs to {}", local.directory());
            }
            status.succeeded();
        } catch (IOException | UnusableTls e) {
            status.failed(
                    "cannot write the certificate for local programs to " + local.directory(),
                    "check --local-tls-dir, its permissions and its disk; the server's log names the cause");
            // The message names another temporary file each time.
            if (!failure.equals(e.getClass().getName())) {
                LOG.error(
                        "cannot write the certificate for local programs to {}: {}; check --local-tls-dir",
                        local.directory(),
                        Reason.of(e));
            }
            failure = e.getClass().getName();
        }
    }

    /// Whether this is the certificate that was last issued for the files. May be called from any thread.
    boolean isCurrent(X509Certificate certificate) {
        return certificate.equals(current);
    }

    private String stamp(TlsIdentity identity) {
        return identity.certificate().getSerialNumber() + local.files().stamp() + TlsFiles.stamp(local.endpointsFile());
    }

    // A server that root starts by hand must not replace the files of the machine's member.
    private static boolean isOwn(Path directory) {
        try {
            return Files.getOwner(directory).getName().equals(System.getProperty("user.name"));
        } catch (IOException _) {
            return false;
        }
    }
}
