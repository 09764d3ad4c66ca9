package io.muster.http.server;

import io.muster.common.etcd.UrlSyntax;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// An address for listening or advertising, written `http://host:port`. As in etcd, everything after `unix://` or
/// `unixs://` is the path of a socket file, even `host:port`.
///
/// @param text the URL as written, which is also advertised
/// @param host without brackets; empty means every address of the machine
/// @param port 0 for a Unix socket
public record ServerUrl(String text, boolean secure, String host, int port) {
    /// The URLs as written.
    public static List<String> texts(List<ServerUrl> urls) {
        return urls.stream().map(ServerUrl::text).toList();
    }

    /// Reads one URL.
    ///
    /// @throws IllegalArgumentException with a reason for the user
    public static ServerUrl parse(String text) {
        UrlSyntax url = UrlSyntax.parse(text);
        return new ServerUrl(text, url.secure(), url.host(), url.port());
    }

    /// Reads several URLs separated by commas. They are sorted as text, as etcd shows them.
    ///
    /// @throws IllegalArgumentException with a reason for the user
    public static List<ServerUrl> parseAll(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::strip)
                .distinct()
                .sorted()
                .map(ServerUrl::parse)
                .toList();
    }

    /// Whether both cannot be used for listening at the same time.
    public boolean overlaps(ServerUrl other) {
        if (UrlSyntax.isUnix(text) && UrlSyntax.isUnix(other.text)) {
            return socketFile(text).equals(socketFile(other.text));
        }
        return port == other.port
                && port != 0
                && (isEverywhere() || other.isEverywhere() || socketAddress().equals(other.socketAddress()));
    }

    /// Whether one socket serves both, such as `http` and `https` on one address.
    public boolean sharesSocket(ServerUrl other) {
        return overlaps(other) && (UrlSyntax.isUnix(text) || isEverywhere() == other.isEverywhere());
    }

    /// Whether only this machine can reach it.
    public boolean isLoopback() {
        return UrlSyntax.isLoopback(host);
    }

    private boolean isEverywhere() {
        return UrlSyntax.isWildcard(host);
    }

    /// The address to bind. It is unresolved when the host is unknown.
    public SocketAddress socketAddress() {
        if (UrlSyntax.isUnix(text)) {
            return UnixDomainSocketAddress.of(socketFile(text));
        }
        if (host.isEmpty()) {
            return new InetSocketAddress(port);
        }
        // To look up a name, Java first searches all libraries for a resolver.
        return host.equals("localhost")
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
                : new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
        return text;
    }

    private static Path socketFile(String url) {
        return Path.of(url.substring(url.indexOf("://") + 3));
    }
}
