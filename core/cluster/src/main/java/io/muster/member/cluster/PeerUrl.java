package io.muster.member.cluster;

import io.muster.http.client.Authority;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;

/// The form of a peer address: `http://host:port`, or `https`, `unix` or `unixs`.
public final class PeerUrl {
    private PeerUrl() {}

    /// Checks a URL and returns it unchanged, because ids are computed from its text.
    ///
    /// @throws IllegalArgumentException with a sentence for the user when it is not a peer's URL
    public static String check(String url) {
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("the peer URL '" + url + "' is malformed: " + e.getReason(), e);
        }
        boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme()) || Authority.isUnix(uri);
        if (!http || Authority.of(uri).filter(place -> place.port() > 0).isEmpty()) {
            throw new IllegalArgumentException("the peer URL '" + url + "' is not of the form http://host:port");
        }
        boolean bare = uri.getRawPath().isEmpty() && uri.getRawQuery() == null && uri.getRawFragment() == null;
        if (!bare || uri.getRawAuthority().contains("@")) {
            throw new IllegalArgumentException(
                    "the peer URL '" + url + "' has more than scheme, host and port; leave the rest away");
        }
        return url;
    }

    /// The URL with its host name replaced by the address, if it has one. So two forms of the same URL can be
    /// compared.
    public static String resolved(String url) {
        URI uri = URI.create(check(url));
        if (Authority.isUnix(uri)) {
            return "unix:" + uri.getAuthority();
        }
        InetSocketAddress place = place(url);
        String host = place.isUnresolved()
                ? place.getHostString()
                : place.getAddress().getHostAddress();
        return host + ":" + place.getPort();
    }

    public static boolean isResolvable(String url) {
        return !place(url).isUnresolved();
    }

    private static InetSocketAddress place(String url) {
        Authority place = Authority.of(URI.create(check(url))).orElseThrow();
        return new InetSocketAddress(place.host(), place.port());
    }
}
