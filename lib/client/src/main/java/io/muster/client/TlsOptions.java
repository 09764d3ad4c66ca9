package io.muster.client;

import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The options for HTTPS, as given. The files are read at the first HTTPS connection.
///
/// @param certificate the client certificate with its chain; empty for none
/// @param key its private key
/// @param authorities the authorities for servers' certificates; empty for those of the machine
/// @param verify false to accept any certificate of a server
public record TlsOptions(String certificate, String key, String authorities, boolean verify) {
    public TlsOptions {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new IllegalArgumentException("--cert-file and --key-file go together: give both or none");
        }
    }

    public TlsOptions(String certificate, String key, String authorities) {
        this(certificate, key, authorities, true);
    }

    public SSLContext context() throws CommandFailure {
        try {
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
