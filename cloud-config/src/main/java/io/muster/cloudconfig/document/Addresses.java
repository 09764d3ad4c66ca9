package io.muster.cloudconfig.document;

import io.muster.cloudconfig.report.FindingCode;
import io.muster.cloudconfig.report.Position;
import io.muster.cloudconfig.report.Report;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The addresses of a machine, from its platform or the command line. An unknown address is null.
public record Addresses(
        @Nullable String publicIpv4,
        @Nullable String privateIpv4,
        @Nullable String publicIpv6,
        @Nullable String privateIpv6) {
    /// No known address.
    public static final Addresses NONE = new Addresses(null, null, null, null);

    /// The names of the placeholders, without the dollar sign.
    public static final List<String> PLACEHOLDERS =
            List.of("private_ipv4", "public_ipv4", "private_ipv6", "public_ipv6");

    public static final String NAMES = "((?:public|private)_ipv[46])";

    private static final Pattern PLACEHOLDER = Pattern.compile("(\\\\?)\\$" + NAMES);

    /// Replaces `$private_ipv4` and the other placeholders. An unknown address becomes an empty text.
    /// `\$private_ipv4` becomes the placeholder itself.
    public String fill(String text) {
        return PLACEHOLDER.matcher(text).replaceAll(hit -> {
            if (!hit.group(1).isEmpty()) {
                return Matcher.quoteReplacement("$" + hit.group(2));
            }
            @Nullable String address = address(hit.group(2));
            return address == null ? "" : Matcher.quoteReplacement(address);
        });
    }

    /// The findings for placeholders of unknown addresses. Comments are skipped.
    public Report unknownIn(String text, KeyPositions positions) {
        Report.Builder report = new Report.Builder();
        forEachPlaceholder(text, (placeholder, line, at) -> {
            String name = placeholder.group(2);
            if (address(name) == null) {
                report.warning(
                        at,
                        FindingCode.ADDRESS_UNSET,
                        "$%s%s is not known and becomes nothing".formatted(name, positions.in(at)),
                        "give --%s".formatted(name.replace('_', '-')));
            }
        });
        return report.build();
    }

    /// Whether a text has a placeholder, and so differs from machine to machine.
    public static boolean hasPlaceholder(String text) {
        return PLACEHOLDER.matcher(text).results().anyMatch(hit -> hit.group(1).isEmpty());
    }

    /// Receives a placeholder.
    public interface PlaceholderHandler {
        void take(Matcher placeholder, String line, Position at);
    }

    /// Finds the placeholders outside comments. Placeholders after a backslash are skipped.
    public static void forEachPlaceholder(String text, PlaceholderHandler handler) {
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            if (line.indexOf('$') < 0 || line.stripLeading().startsWith("#")) {
                continue;
            }
            Matcher placeholder = PLACEHOLDER.matcher(line);
            int counted = 0;
            int column = 1;
            while (placeholder.find()) {
                column += line.codePointCount(counted, placeholder.start());
                counted = placeholder.start();
                if (placeholder.group(1).isEmpty()) {
                    handler.take(placeholder, line, new Position(number, column));
                }
            }
        }
    }

    /// The addresses in variables such as `COREOS_PRIVATE_IPV4`.
    public static Addresses of(Map<String, String> environment) {
        return new Addresses(
                environment.get("COREOS_PUBLIC_IPV4"),
                environment.get("COREOS_PRIVATE_IPV4"),
                environment.get("COREOS_PUBLIC_IPV6"),
                environment.get("COREOS_PRIVATE_IPV6"));
    }

    /// The known addresses as variables of /etc/environment.
    public Map<String, String> environment() {
        Map<String, String> variables = new TreeMap<>();
        for (String name : PLACEHOLDERS) {
            @Nullable String address = address(name);
            if (address != null) {
                variables.put("COREOS_" + name.toUpperCase(Locale.ROOT), address);
            }
        }
        return variables;
    }

    /// The address of a placeholder, or null when it is unknown.
    ///
    /// @param name one of [#PLACEHOLDERS]
    public @Nullable String address(String name) {
        return switch (name) {
            case "public_ipv4" -> publicIpv4;
            case "private_ipv4" -> privateIpv4;
            case "public_ipv6" -> publicIpv6;
            case "private_ipv6" -> privateIpv6;
            default -> throw new IllegalArgumentException("no such address: " + name);
        };
    }
}
