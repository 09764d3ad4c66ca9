package io.muster.http.client;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The host and the optional port of a URL. [URI#getHost()] returns nothing for names with an underscore,
/// which Docker gives to containers and services.
///
/// @param host a name or an address, without brackets
/// @param port -1 when the URL has none
public record Authority(String host, int port) {
    private static final Pattern NAME_AND_PORT = Pattern.compile("([A-Za-z0-9_.~-]+)(?::([0-9]{1,5})?)?");

    /// The authority of a URL; empty when it names no host.
    public static Optional<Authority> of(URI url) {
        String host = url.getHost();
        if (host != null) {
            boolean bracketed = host.startsWith("[");
            return Optional.of(new Authority(bracketed ? host.substring(1, host.length() - 1) : host, url.getPort()));
        }
        String text = url.getRawAuthority();
        if (text == null) {
            return Optional.empty();
        }
        Matcher named = NAME_AND_PORT.matcher(text.substring(text.lastIndexOf('@') + 1));
        if (!named.matches()) {
            return Optional.empty();
        }
        String port = named.group(2);
        return Optional.of(new Authority(named.group(1), port == null ? -1 : Integer.parseInt(port)));
    }

    /// Whether the URL names a Unix socket. As in etcd, `unix://host:port` is the file `host:port`.
    public static boolean isUnix(URI url) {
        return "unix".equals(url.getScheme()) || "unixs".equals(url.getScheme());
    }

    /// Whether the URL requires TLS.
    public static boolean isSecure(URI url) {
        return "https".equalsIgnoreCase(url.getScheme()) || "unixs".equals(url.getScheme());
    }

    /// The port of the URL, or the default port of its scheme.
    public int port(boolean secure) {
        return port >= 0 ? port : secure ? 443 : 80;
    }
}
