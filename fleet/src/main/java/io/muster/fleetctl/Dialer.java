package io.muster.fleetctl;

import io.muster.etcdctl.http.Connection;
import io.muster.etcdctl.http.Deadline;
import io.muster.keyspace.server.tls.TlsFiles;
import io.muster.keyspace.server.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The dialer of connections to a server, directly or through a tunnel.
final class Dialer {
    private final Endpoint endpoint;
    private final SecureShell shell;
    private final @Nullable SSLSocketFactory secureSockets;

    Dialer(Arguments line, SecureShell shell, String url) throws CommandFailure {
        this.endpoint = Endpoint.parse(url);
        this.shell = shell;
        this.secureSockets = endpoint.secure() ? secureSockets(line) : null;
        if (secureSockets != null && shell.hasTunnel()) {
            throw new CommandFailure("--tunnel is secure by itself: use an http or unix endpoint with it");
        }
    }

    Connection dial(Deadline limit) throws IOException, CommandFailure {
        return shell.hasTunnel() ? endpoint.connectThrough(shell) : endpoint.connect(limit, secureSockets);
    }

    /// The value of a `Host` header.
    String authority() {
        return endpoint.authority();
    }

    private static SSLSocketFactory secureSockets(Arguments line) throws CommandFailure {
        Path certificate = path(line, Options.CERT_FILE, Options.OLD_CERT_FILE);
        Path key = path(line, Options.KEY_FILE, Options.OLD_KEY_FILE);
        if ((certificate == null) != (key == null)) {
            throw new CommandFailure("--cert-file and --key-file go together: give both or none");
        }
        try {
            return new TlsFiles(certificate, key, path(line, Options.CA_FILE, Options.OLD_CA_FILE))
                    .context()
                    .getSocketFactory();
        } catch (UnusableTls e) {
            throw new CommandFailure("Unable to initialize client: " + e.line());
        }
    }

    private static @Nullable Path path(Arguments line, Flag flag, Flag older) {
        String file = line.get(flag).isEmpty() ? line.get(older) : line.get(flag);
        return file.isEmpty() ? null : Path.of(file);
    }
}
