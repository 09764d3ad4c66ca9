package io.muster.http.server;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/// The host names that a port accepts. An attacker can point the host name of a web page at this machine. The
/// page's requests then use that name, and the browser shows it the responses. Addresses and `localhost`
/// cannot be redirected, so they always pass. TLS passes too, because no certificate is valid for both names.
/// Source: `--host-whitelist` of etcd 3.
///
/// @param names in lower case, including `localhost`; empty for any name
/// @param forBrowsers whether other programs than browsers may use any name, because they run no web pages.
///     Source: browsers add `Accept-Language` to every request, as the Fetch standard requires
public record AllowedHosts(Set<String> names, boolean forBrowsers) {
    public static final AllowedHosts ANY = new AllowedHosts(Set.of(), false);

    public AllowedHosts {
        names = Set.copyOf(names);
    }

    /// Accepts only these names.
    ///
    /// @param hosts with or without a port; a `*` among them accepts any name
    public static AllowedHosts named(List<String> hosts, boolean forBrowsers) {
        Stream<String> names = hosts.stream().map(AllowedHosts::name).filter(name -> !isFixed(name));
        return hosts.contains("*")
                ? ANY
                : new AllowedHosts(
                        Stream.concat(Stream.of("localhost"), names).collect(Collectors.toSet()), forBrowsers);
    }

    /// Whether a request uses a name that is not accepted.
    boolean forbid(Request request) {
        String host = VerbatimConnection.host(request);
        // fast path: most programs use an address
        if (names.isEmpty() || isNumbers(host, host.indexOf(':'))) {
            return false;
        }
        if (forBrowsers && !request.getHeaders().contains(HttpHeader.ACCEPT_LANGUAGE)) {
            return false;
        }
        String name = name(host);
        return !isFixed(name)
                && !names.contains(name)
                && request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData() == null;
    }

    static String refusal(Request request) {
        String name = name(VerbatimConnection.host(request));
        return "this server does not accept the host name " + name + ", because a web page may be using it;"
                + " if it is yours, start the server with --host-whitelist=" + name + "\n";
    }

    /// Returns a host without port and brackets.
    private static String name(String host) {
        int colon = host.lastIndexOf(':');
        boolean hasPort = colon > host.lastIndexOf(']') && colon == host.indexOf(':', host.lastIndexOf(']') + 1);
        String bare = hasPort ? host.substring(0, colon) : host;
        return bare.endsWith(".") ? name(bare.substring(0, bare.length() - 1)) : bare.toLowerCase(Locale.ROOT);
    }

    private static boolean isFixed(String name) {
        return name.isEmpty()
                || name.startsWith("[")
                || isNumbers(name, -1)
                || name.equals("localhost")
                || name.endsWith(".localhost");
    }

    /// @param end the end of the part to check; negative for the whole name
    private static boolean isNumbers(String name, int end) {
        int length = end < 0 ? name.length() : end;
        for (int i = 0; i < length; i++) {
            char c = name.charAt(i);
            if (c != '.' && (c < '0' || c > '9')) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return names.isEmpty() ? "any" : String.join(", ", new TreeSet<>(names));
    }
}
