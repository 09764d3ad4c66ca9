package io.muster.common.etcd;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// DNS names and IP addresses for a certificate, separated by commas.
public final class HostList {
    // The certificate must fit into a handshake message, which Java limits to 32 KiB.
    private static final int MAX_HOSTS = 100;
    private static final int MAX_NAME_LENGTH = 253;
    // Containers often have an underscore in their name, and Go accepts it.
    private static final Pattern LABEL = Pattern.compile("(?i)(?!-)[a-z0-9_-]{1,63}(?<!-)");
    private static final Pattern IPV4 = Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");

    private HostList() {}

    /// The hosts of a list, in lower case and without brackets or a final dot.
    public static List<String> parse(String list) {
        return entries(list).stream().map(HostList::normalize).toList();
    }

    /// Whether this is a DNS name without a wildcard. Clients would take one that ends in a number for an address.
    public static boolean isDnsName(String name) {
        List<String> labels = List.of(name.split("\\.", -1));
        return name.length() <= MAX_NAME_LENGTH
                && labels.stream().allMatch(LABEL.asMatchPredicate())
                && !labels.getLast().matches("\\d+");
    }

    /// The reason why a list is invalid, if it is.
    static Optional<String> fault(String list) {
        List<String> entries = entries(list);
        if (entries.size() > MAX_HOSTS) {
            return Optional.of("it has " + entries.size() + " entries; use at most " + MAX_HOSTS
                    + ", or a wildcard such as *.example.com");
        }
        return entries.stream()
                .flatMap(entry -> faultInHost(normalize(entry)).map(fault -> "'" + entry + "' " + fault).stream())
                .map(ClusterSecret::redact)
                .findFirst();
    }

    private static Optional<String> faultInHost(String host) {
        if (isAddress(host)) {
            return host.matches("[0:.]+")
                    ? Optional.of("is no address that clients connect to; name each address")
                    : Optional.empty();
        }
        if (isDnsName(host.startsWith("*.") ? host.substring(2) : host)) {
            return Optional.empty();
        }
        if (host.isEmpty()) {
            return Optional.of("is empty; remove the extra comma");
        }
        if (host.contains("*")) {
            return Optional.of("is an invalid wildcard; use * only as the first label, as in *.example.com");
        }
        return Optional.of("is not a DNS name or an IP address; use ASCII names without scheme or port,"
                + " separated by commas, as in etcd.example.com,10.0.0.100");
    }

    private static boolean isAddress(String host) {
        if (!IPV4.matcher(host).matches() && !host.matches("(?=.*:)[0-9a-f:.]+")) {
            return false;
        }
        try {
            // This constructor checks the ranges and the syntax of both kinds.
            return new URI(null, host, null, null).getHost() != null;
        } catch (URISyntaxException _) {
            return false;
        }
    }

    private static List<String> entries(String list) {
        return list.isBlank()
                ? List.of()
                : Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    private static String normalize(String entry) {
        return entry.replaceFirst("^\\[(.*:.*)]$", "$1")
                .replaceFirst("(?<=[^.])\\.$", "")
                .toLowerCase(Locale.ROOT);
    }
}
