package io.muster.client;

import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.nio.file.Path;
import java.time.InstantSource;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The options for HTTPS, as given. The files are read at the first HTTPS connection.
///
/// @param certificate the client certificate with its chain; empty for none
/// @param key its private key
/// @param authorities the authorities for servers' certificates; empty for those of the machine
/// @param verify false to accept any certificate of a server
/// @param secret the cluster secret, which replaces the files
public record TlsOptions(
        String certificate,
        String key,
        String authorities,
        boolean verify,
        @Nullable SecretFile secret) {
    public TlsOptions {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalArgumentException("--cert-file and --key-file go together: give both or none");
        }
        if (secret != null && !(certificate.isEmpty() && authorities.isEmpty() && verify)) {
            throw new IllegalArgumentException(
                    "--cluster-secret-file replaces the other TLS options; omit it, or omit those and their ETCDCTL_* variables");
        }
    }

    public TlsOptions(String certificate, String key, String authorities) {
        this(certificate, key, authorities, true, null);
    }

    /// Whether endpoints without TLS may be used.
    public boolean allowsPlain() {
        return secret == null;
    }

    /// Why this endpoint must not be used; empty if it may.
    public String objection(Endpoint endpoint) {
        return endpoint.secure() || allowsPlain()
                ? ""
                : "the endpoint " + endpoint.url() + " has no TLS, which a cluster secret requires; use an https URL";
    }

    public SSLContext context() throws CommandFailure {
        try {
            if (secret != null) {
                return SecretTls.ofClient(
                                new SecretSettings(secret, false, InstantSource.system()), new CertifiedClient.Holder())
                        .context(_ -> {});
            }
            TlsFiles files = new TlsFiles(path(certificate), path(key), path(authorities));
            return verify ? files.context() : files.unverifiedContext();
        } catch (UnusableTls e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, e.line());
        }
    }

    private static @Nullable Path path(String file) {
        return file.isEmpty() ? null : Path.of(file);
    }
}
