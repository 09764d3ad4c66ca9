package io.muster.http.client;

import java.net.InetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.eclipse.jetty.util.InetAddressSet;
import org.jspecify.annotations.Nullable;

/// The forward proxies for requests.
///
/// @param plain for `http` URLs; null for none
/// @param secure for `https` URLs
/// @param spared hosts that are contacted directly: domains with their subdomains, addresses, networks, `*`
///     for all
public record ProxyRules(@Nullable URI plain, @Nullable URI secure, List<String> spared) {
    /// No proxy for any host.
    public static final ProxyRules NONE = new ProxyRules(null, null, List.of());

    // never a name, which would require a lookup
    private static final Pattern NUMBERS = Pattern.compile("[0-9.]+(/[0-9]+)?|[0-9a-f.]*:[0-9a-f.:]*(/[0-9]+)?");
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.0/8", "::1");

    public ProxyRules {
        spared = List.copyOf(spared);
    }

    /// One proxy for all requests.
    ///
    /// @param proxy `host:port` or `http://host:port`
    /// @throws IllegalArgumentException when it is neither
    public static ProxyRules through(String proxy) {
        URI url = url(proxy);
        return new ProxyRules(url, url, List.of());
    }

    /// The proxies of the environment, as CoreOS's programs read them: `http_proxy`, which also applies to
    /// `https` URLs without an `https_proxy`, and `no_proxy`. All names may also be in capitals. Requests to
    /// this machine never use a proxy. Malformed addresses are ignored.
    public static ProxyRules of(Map<String, String> environment) {
        URI plain = fromVariable(variable(environment, "http_proxy"));
        URI secure = fromVariable(variable(environment, "https_proxy"));
        List<String> spared = new ArrayList<>(LOOPBACK);
        Arrays.stream(variable(environment, "no_proxy").split("[,\\s]+", -1))
                .filter(host -> !host.isEmpty())
                .forEach(spared::add);
        return new ProxyRules(plain, secure == null ? plain : secure, spared);
    }

    /// The proxy for this host; null for a direct connection.
    public @Nullable URI to(boolean isSecure, String host, int port) {
        URI proxy = isSecure ? secure : plain;
        return proxy == null || spared.stream().anyMatch(each -> covers(each, host.toLowerCase(Locale.ROOT), port))
                ? null
                : proxy;
    }

    private static boolean covers(String spared, String host, int port) {
        String pattern = spared.toLowerCase(Locale.ROOT);
        if (pattern.equals("*")) {
            return true;
        }
        if (pattern.matches("[^:]+:[0-9]+")) {
            if (!pattern.endsWith(":" + port)) {
                return false;
            }
            pattern = pattern.substring(0, pattern.indexOf(':'));
        }
        String name = pattern.replaceFirst("^\\*?\\.", "");
        return host.equals(name)
                || host.endsWith("." + name)
                || (NUMBERS.matcher(pattern).matches() && isWithin(pattern, host));
    }

    /// @param network an address, optionally with the prefix length of a network
    private static boolean isWithin(String network, String host) {
        try {
            InetAddress address = InetAddress.ofLiteral(host);
            InetAddressSet addresses = new InetAddressSet();
            addresses.add(network);
            return addresses.test(address);
        } catch (IllegalArgumentException e) {
            // the host is a name
            return false;
        }
    }

    private static String variable(Map<String, String> environment, String name) {
        String loud = environment.getOrDefault(name.toUpperCase(Locale.ROOT), "");
        return loud.isEmpty() ? environment.getOrDefault(name, "") : loud;
    }

    private static @Nullable URI fromVariable(String proxy) {
        try {
            return proxy.isEmpty() ? null : url(proxy);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static URI url(String proxy) {
        URI url = URI.create(proxy.contains("://") ? proxy : "http://" + proxy);
        if (Authority.of(url).isEmpty() || !List.of("http", "https").contains(url.getScheme())) {
            throw new IllegalArgumentException("the proxy '" + proxy + "' is not of the form http://host:port");
        }
        return url;
    }
}
