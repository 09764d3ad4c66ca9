package io.muster.common.os;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The status text of a server's systemd unit. It expires, because systemd keeps showing the text of a server that
/// hangs.
///
/// @param warnings problems that do not keep the server from working
/// @param validUntil a value of [#uptime]
public record ServerReport(ServiceCondition condition, List<String> warnings, Duration validUntil) {
    private static final String WARNING = " | warning: ";
    private static final Pattern LINE = Pattern.compile("(.*) \\| valid until uptime (\\d{1,18}) s");

    public ServerReport {
        warnings =
                warnings.stream().map(text -> text.replaceAll("\\p{Cc}", " ")).toList();
    }

    /// The monotonic clock, which on Linux is the same for all processes.
    public static Duration uptime() {
        return Duration.ofNanos(System.nanoTime());
    }

    /// Reads the result of [#line]; empty for any other text.
    public static Optional<ServerReport> parse(String line) {
        Matcher matcher = LINE.matcher(line.strip());
        if (!matcher.matches()) {
            return Optional.empty();
        }
        List<String> parts = List.of(matcher.group(1).split(Pattern.quote(WARNING), -1));
        return ServiceCondition.parse(parts.getFirst())
                .map(condition -> new ServerReport(
                        condition,
                        parts.subList(1, parts.size()),
                        Duration.ofSeconds(Long.parseLong(matcher.group(2)))));
    }

    public String line() {
        return condition.line() + warnings.stream().map(text -> WARNING + text).collect(Collectors.joining())
                + " | valid until uptime " + validUntil.toSeconds() + " s";
    }

    public boolean hasExpired() {
        return uptime().compareTo(validUntil) > 0;
    }
}
