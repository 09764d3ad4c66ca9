package io.muster.common.etcd;

import java.util.Optional;

/// The parts of a URL in a flag, `http://host:port` or `unix://path`. No name is resolved.
///
/// @param host without brackets; empty means every address of the machine
/// @param port 0 for a Unix socket
public record UrlSyntax(String text, boolean secure, String host, int port) {
    /// Reads one URL.
    ///
    /// @throws IllegalArgumentException with a reason for the user
    public static UrlSyntax parse(String text) {
        if (isUnix(text)) {
            return unix(text);
        }
        boolean secure = text.startsWith("https://");
        if (!secure && !text.startsWith("http://")) {
            throw new IllegalArgumentException("URL scheme must be http, https, unix, or unixs: " + text);
        }
        String authority = text.substring(secure ? 8 : 7);
        int end = indexOfAny(authority, "/?#");
        if (end >= 0) {
            throw new IllegalArgumentException(
                    "URL must not contain a path: " + text + "; omit '" + authority.substring(end) + "'");
        }
        int colon = authority.lastIndexOf(':');
        if (colon < 0 || authority.endsWith("]") || authority.contains("@")) {
            throw new IllegalArgumentException("URL address does not have the form \"host:port\": " + text);
        }
        return new UrlSyntax(
                text, secure, host(authority.substring(0, colon), text), port(authority.substring(colon + 1), text));
    }

    /// The reason why a comma-separated list of URLs is invalid, if it is.
    static Optional<String> faultInUrls(String list) {
        try {
            for (String url : list.split(",", -1)) {
                var _ = parse(url.strip());
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// The reason why `host:port` is invalid, if it is.
    ///
    /// @param bare whether the port may be omitted
    public static Optional<String> faultInAddress(String address, boolean bare) {
        try {
            String whole = bare && !hasPort(address) ? address + ":1" : address;
            return parse("http://" + whole).host().isEmpty()
                    ? Optional.of("bad format in address specification; use host:port, the host is missing")
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("bad format in address specification; use host:port");
        }
    }

    /// Whether a `host` or `host:port` has a port.
    public static boolean hasPort(String address) {
        return address.substring(address.lastIndexOf(':') + 1).matches("[0-9]+") && address.contains(":");
    }

    public static boolean isUnix(String url) {
        return url.startsWith("unix://") || url.startsWith("unixs://");
    }

    /// Whether only the machine itself can reach this host.
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost") || host.equals("::1") || host.matches("127(\\.\\d+){3}");
    }

    /// Whether this host stands for every address of the machine.
    public static boolean isWildcard(String host) {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    // The host only matters for certificates and the Host header.
    private static UrlSyntax unix(String url) {
        String file = url.substring(url.indexOf("://") + 3);
        if (file.isEmpty() || file.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("URL names no socket file: " + url + "; use unix:///run/etcd.sock");
        }
        String host = file.matches("[^/:]+:[0-9]+") ? file.substring(0, file.indexOf(':')) : "localhost";
        return new UrlSyntax(url, url.startsWith("unixs"), host, 0);
    }

    private static String host(String host, String url) {
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (!bracketed && host.contains(":")) {
            throw new IllegalArgumentException("the URL '" + url + "' needs brackets around its IPv6 address");
        }
        return bracketed ? host.substring(1, host.length() - 1) : host;
    }

    private static int port(String port, String url) {
        try {
            int number = Integer.parseInt(port);
            if (number >= 0 && number <= 65535 && Character.isDigit(port.charAt(0))) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the port of '" + url + "' is not a number", e);
        }
        throw new IllegalArgumentException("the port of '" + url + "' is not between 0 and 65535");
    }

    private static int indexOfAny(String text, String chars) {
        for (int i = 0; i < text.length(); i++) {
            if (chars.indexOf(text.charAt(i)) >= 0) {
                return i;
            }
        }
        return -1;
    }
}
