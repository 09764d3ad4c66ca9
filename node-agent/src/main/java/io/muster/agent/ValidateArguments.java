package io.muster.agent;

import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.document.Addresses;
import io.muster.cloudconfig.report.ReportFormat;
import io.muster.common.flags.FlagScanner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The command line of `validate`, parsed without picocli for a fast start.
///
/// @param addresses null when none is given; unknown addresses are not reported then
/// @param machines null when not given
/// @param online whether to ask the discovery service
record ValidateArguments(
        List<String> files,
        ReportFormat format,
        Scope scope,
        boolean strict,
        @Nullable Addresses addresses,
        @Nullable Integer machines,
        boolean online) {
    private static final List<String> VALUES = List.of(
            "--format", "--scope", "--private-ipv4", "--public-ipv4", "--private-ipv6", "--public-ipv6", "--machines");
    static final List<String> SWITCHES = List.of("--strict", "--online");

    static ValidateArguments read(List<String> args) throws InvalidArguments {
        List<String> files = new ArrayList<>();
        Map<String, String> given = new HashMap<>();
        FlagScanner scanner = new FlagScanner(args);
        while (scanner.next()) {
            String word = scanner.argument();
            String name = scanner.flag();
            if (scanner.isTerminator()) {
                files.addAll(scanner.rest());
                break;
            } else if (scanner.isOperand()) {
                files.add(word);
            } else if (SWITCHES.contains(word)) {
                given.put(word, "");
            } else if (SWITCHES.contains(name)) {
                throw new InvalidArguments("%s takes no value; omit '=%s'".formatted(name, scanner.value(true)));
            } else if (!VALUES.contains(name)) {
                throw new InvalidArguments("unknown option %s".formatted(name));
            } else {
                String value = scanner.value(false);
                if (value == null) {
                    throw new InvalidArguments("%s needs a value".formatted(name));
                }
                given.put(name, value);
            }
        }
        if (files.isEmpty()) {
            throw new InvalidArguments("validate needs a FILE");
        }
        return new ValidateArguments(
                List.copyOf(files),
                format(given.getOrDefault("--format", "text")),
                scope(given.getOrDefault("--scope", "all")),
                given.containsKey("--strict"),
                addresses(given),
                machines(given.get("--machines")),
                given.containsKey("--online"));
    }

    private static ReportFormat format(String word) throws InvalidArguments {
        for (ReportFormat format : ReportFormat.values()) {
            if (format.toString().equals(word)) {
                return format;
            }
        }
        throw new InvalidArguments("unknown format --format '%s'; the formats are %s"
                .formatted(
                        word,
                        Arrays.stream(ReportFormat.values())
                                .map(ReportFormat::toString)
                                .collect(Collectors.joining(", "))));
    }

    private static @Nullable Addresses addresses(Map<String, String> given) {
        Addresses addresses = new Addresses(
                given.get("--public-ipv4"),
                given.get("--private-ipv4"),
                given.get("--public-ipv6"),
                given.get("--private-ipv6"));
        return addresses.equals(Addresses.NONE) ? null : addresses;
    }

    private static @Nullable Integer machines(@Nullable String count) throws InvalidArguments {
        if (count == null) {
            return null;
        }
        if (!count.matches("[1-9][0-9]{0,4}")) {
            throw new InvalidArguments("--machines '%s' is not a number from 1 to 99999".formatted(count));
        }
        return Integer.valueOf(count);
    }

    private static Scope scope(String word) throws InvalidArguments {
        return Scope.of(word)
                .orElseThrow(() -> new InvalidArguments("unknown --scope '%s'; use all or coreos".formatted(word)));
    }
}
