package io.muster.cloudconfig.document;

import java.util.stream.Stream;

/// The value of `coreos.private-network`: subnets or interfaces, one of which has the address for `$private_ipv4`.
public record PrivateNetworkChoice(String text) {
    public static final String KEY = "private_network";

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    /// Linux allows 15 characters in the name of an interface. A letter tells it from an address without a prefix.
    private static final String ITEM =
            "(" + OCTET + "(\\." + OCTET + "){3}/(3[0-2]|[12]?[0-9])" + "|(?=[0-9_.-]*[A-Za-z])[A-Za-z0-9_.-]{1,15})";

    /// Matches every valid value.
    public static final String SYNTAX = ITEM + "(, ?" + ITEM + "){0,31}";

    public PrivateNetworkChoice {
        if (!text.matches(SYNTAX)) {
            throw new IllegalArgumentException("not subnets or interfaces: " + text);
        }
    }

    /// Whether an IPv4 address on this interface is among the chosen.
    public boolean matches(String device, String address) {
        return names(device) || items().anyMatch(item -> item.contains("/") && contains(item, address));
    }

    public boolean names(String device) {
        return items().anyMatch(device::equals);
    }

    private Stream<String> items() {
        return Stream.of(text.split(", ?", -1));
    }

    private static boolean contains(String subnet, String address) {
        int slash = subnet.indexOf('/');
        int hostBits = Integer.SIZE - Integer.parseInt(subnet.substring(slash + 1));
        return (number(subnet.substring(0, slash)) ^ number(address)) >> hostBits == 0;
    }

    private static long number(String address) {
        return Stream.of(address.split("\\.", -1)).mapToLong(Long::parseLong).reduce(0, (high, low) -> high << 8 | low);
    }

    @Override
    public String toString() {
        return text;
    }
}
