package io.muster.fleetctl;

import io.muster.client.Endpoint;
import io.muster.client.TlsContexts;
import io.muster.client.TlsOptions;
import io.muster.client.socket.Connection;
import io.muster.common.flags.Flag;
import io.muster.common.net.Deadline;
import io.muster.common.net.TcpDialer;
import io.muster.common.os.Reason;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The dialer of connections to a server, directly or through a tunnel.
final class Dialer {
    private final Endpoint endpoint;
    // Null unless the server listens on a unix socket.
    private final @Nullable Path socket;
    private final SecureShell shell;
    private final @Nullable TlsContexts tls;

    /// @param named whether the user chose the URL
    Dialer(OptionValues line, SecureShell shell, String url, boolean named) throws CommandFailure {
        boolean local = url.startsWith("unix://") || url.startsWith("file://");
        this.socket = local ? Path.of(url.substring("unix://".length())) : null;
        this.endpoint = local ? Endpoint.parse("localhost") : remote(url);
        this.shell = shell;
        this.tls = endpoint.secure() ? contexts(line, named) : null;
        if (tls != null && shell.hasTunnel()) {
            throw new CommandFailure("--tunnel is secure by itself: use an http or unix endpoint with it");
        }
    }

    Connection dial(Deadline limit) throws IOException, CommandFailure {
        if (socket != null) {
            return shell.hasTunnel() ? shell.forwardTo(socket) : StreamConnection.to(socket);
        }
        return shell.hasTunnel()
                ? shell.forwardTo(authority())
                : Connection.of(TcpDialer.dial(
                        endpoint.host(),
                        endpoint.port(),
                        tls == null ? null : tls.reloaded().getSocketFactory(),
                        limit));
    }

    /// The reason of a failed request, with its likely cause.
    String explain(IOException failure) {
        return tls == null ? Reason.of(failure) : tls.explain(Reason.of(failure), failure);
    }

    /// The value of a `Host` header.
    String authority() {
        String host = endpoint.host();
        return socket != null ? host : (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + endpoint.port();
    }

    private static Endpoint remote(String url) throws CommandFailure {
        int colon = url.indexOf("://");
        if (colon <= 0) {
            throw new CommandFailure("Unable to initialize client: URL scheme undefined\n\"" + url
                    + "\" needs one: unix:///var/run/fleet.sock or http://HOST:PORT");
        }
        if (!url.startsWith("http://") && !url.startsWith("https://")) {
            throw new CommandFailure("Unable to initialize client: URL scheme \"" + url.substring(0, colon)
                    + "\" is not supported: use unix, http or https");
        }
        try {
            // An IPv6 address may lack its brackets, and its zone is written with a bare percent sign.
            String bracketed = url.replaceFirst("://([^\\[/@]*:[^\\[/@]*:[^\\[/@]*)(:[0-9]+)(?=/|$)", "://[$1]$2");
            Endpoint parsed = Endpoint.parse(bracketed.replace("%", "%25"));
            if (parsed.port() > 0 && !parsed.authority().endsWith(":")) {
                return new Endpoint(url, parsed.secure(), parsed.host().replace("%25", "%"), parsed.port());
            }
        } catch (IllegalArgumentException _) {
            // reported below, like port 0
        }
        throw new CommandFailure("Unable to initialize client: \"" + url + "\" has no valid host and port");
    }

    private static TlsContexts contexts(OptionValues line, boolean named) throws CommandFailure {
        try {
            var contexts = new TlsContexts(new TlsOptions(
                            file(line, Options.CERT_FILE, Options.OLD_CERT_FILE),
                            file(line, Options.KEY_FILE, Options.OLD_KEY_FILE),
                            file(line, Options.CA_FILE, Options.OLD_CA_FILE))
                    .orLocal(line.localServer(), named));
            var _ = contexts.current();
            return contexts;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        } catch (UnusableTls e) {
            throw new CommandFailure("Unable to initialize client: " + e.line());
        }
    }

    private static String file(OptionValues line, Flag flag, Flag older) {
        return line.get(flag).isEmpty() ? line.get(older) : line.get(flag);
    }
}
