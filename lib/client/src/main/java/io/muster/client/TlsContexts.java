package io.muster.client;

import io.muster.common.net.Disconnects;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.Pem;
import io.muster.common.tls.SelfIssued;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.TlsRefusal;
import io.muster.common.tls.UnusableTls;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Provides the TLS context for each new connection, from the current files. While they are unusable, the previous ones
/// stay in use. Thread-safe.
public final class TlsContexts {
    // A key and its certificate are replaced one after the other.
    private static final int FIRST_ATTEMPTS = 5;
    private static final long PAUSE_NANOS = 50_000_000;

    private final TlsOptions options;

    // Guarded by this.
    private @Nullable SecretTls holder;
    private @Nullable SSLContext context;
    private String stamp = "";
    private String reloadFailure = "";

    /// Reads nothing yet.
    public TlsContexts(TlsOptions options) {
        this.options = options;
    }

    /// The same object for as long as nothing changes.
    ///
    /// @throws UnusableTls if the files have never been usable
    public synchronized SSLContext current() throws UnusableTls {
        for (int attempt = 1; context == null; attempt++) {
            try {
                return load();
            } catch (UnusableTls e) {
                if (attempt == FIRST_ATTEMPTS || !localProblem().isEmpty() || stamp().isEmpty()) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        return reloaded();
    }

    /// Like [#current], once that has succeeded.
    public synchronized SSLContext reloaded() {
        SSLContext previous = Objects.requireNonNull(context);
        try {
            return stamp().equals(stamp) || !localProblem().isEmpty() ? previous : load();
        } catch (UnusableTls e) {
            reloadFailure = "; the changed TLS files are unusable: " + e.line();
            return previous;
        }
    }

    /// Adds the likely cause to the reason of a failed connection.
    public synchronized String explain(String reason, @Nullable Throwable failure) {
        if (failure == null) {
            return reason + reloadFailure;
        }
        // A member may close the connection of a revoked client after the handshake, without an alert.
        if (Disconnects.caused(failure) && isRevocable()) {
            return reason.replaceFirst("the response is not HTTP/2.*", "the member closed the connection")
                    + "; the server has stopped or awaits its first quorum, or the client certificate is revoked (etcdctl cert issue creates a new one)"
                    + reloadFailure;
        }
        TlsRefusal refusal = TlsRefusal.of(failure).orElse(null);
        boolean rejected = refusal instanceof TlsRefusal.OwnCertificateRejected;
        if (!rejected && !(refusal instanceof TlsRefusal.UnknownCa ca && ca.derived())) {
            return reason + reloadFailure;
        }
        TlsOptions.Local local = options.local();
        boolean secured = local != null && local.server().isSecured();
        if (secured && !localProblem().isEmpty()) {
            return reason + "; " + localProblem();
        }
        if (!rejected) {
            return reason + reloadFailure;
        }
        String cause;
        if (options.secret() != null) {
            cause = "the server does not accept the first secret in "
                    + options.secret().path() + "; compare the secrets and the clocks: this machine's may be more than "
                    + SelfIssued.BACKDATING.toDays() + " days ahead";
        } else if (!options.certificate().isEmpty()) {
            cause = "the server rejected " + options.certificate()
                    + ", which may be revoked, expired or from another CA; get a new certificate";
        } else if (secured) {
            cause =
                    "the server does not accept this machine's certificate, which may be revoked or expired; check that the local member or proxy runs and belongs to that cluster";
        } else {
            cause = "the server requires a client certificate; give one with its key";
        }
        return reason + ": " + cause + reloadFailure;
    }

    private boolean isRevocable() {
        Path file = options.local() == null
                ? path(options.certificate())
                : options.local().server().files().certificate();
        try {
            return context != null
                    && file != null
                    && Files.isRegularFile(file)
                    && CertifiedClient.of(Pem.certificates(file).getFirst()).isPresent();
        } catch (UnusableTls e) {
            return false;
        }
    }

    private SSLContext load() throws UnusableTls {
        String before = stamp();
        context = read();
        stamp = before;
        reloadFailure = "";
        return context;
    }

    private SSLContext read() throws UnusableTls {
        if (options.secret() != null) {
            return holder(options.secret()).context(_ -> {});
        }
        TlsOptions.Local local = options.local();
        String problem = localProblem();
        if (local != null && problem.isEmpty()) {
            return local.required()
                    ? local.server().files().context()
                    : local.server().files().contextForAnyServer();
        }
        if (local != null && local.required() && local.server().isSecured()) {
            throw new UnusableTls(problem);
        }
        return options.verify() ? files().context() : files().unverifiedContext();
    }

    /// Empty if a file cannot be read again, like a pipe.
    private String stamp() {
        if (options.secret() != null) {
            return holder(options.secret()).stamp();
        }
        if (options.local() != null) {
            return localProblem() + options.local().server().files().stamp();
        }
        for (String name : List.of(options.certificate(), options.key(), options.authorities())) {
            File file = new File(name);
            if (!name.isEmpty() && file.exists() && !file.isFile()) {
                return "";
            }
        }
        return files().stamp();
    }

    private String localProblem() {
        return options.local() == null ? "" : options.local().server().problem();
    }

    private SecretTls holder(SecretFile secret) {
        if (holder == null) {
            holder = SecretTls.ofClient(
                    new SecretSettings(secret, false, InstantSource.system()), new CertifiedClient.Holder());
        }
        return holder;
    }

    private TlsFiles files() {
        return new TlsFiles(path(options.certificate()), path(options.key()), path(options.authorities()));
    }

    private static @Nullable Path path(String file) {
        return file.isEmpty() ? null : Path.of(file);
    }
}
