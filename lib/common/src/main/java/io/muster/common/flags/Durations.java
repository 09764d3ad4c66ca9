package io.muster.common.flags;

import java.time.Duration;
import java.util.Optional;

/// Parses durations such as `1m30s`, `.5h` or `7d`: Go's notation without a sign, plus days.
public final class Durations {
    /// Go's limit of about 292 years, up to which [Duration#toNanos] does not overflow.
    public static final Duration GO_MAX = Duration.ofNanos(Long.MAX_VALUE);

    private static final long SECOND = 1_000_000_000;

    private Durations() {}

    /// Returns the duration; empty if the text is malformed or exceeds `max`.
    public static Optional<Duration> parse(String text, Duration max) {
        Duration total = Duration.ZERO;
        int end = 0;
        do {
            int start = end;
            int point = skipDigits(text, start);
            int fraction = text.startsWith(".", point) ? point + 1 : point;
            int unitStart = skipDigits(text, fraction);
            end = unitStart;
            while (end < text.length() && Character.isLetter(text.charAt(end))) {
                end++;
            }
            long unit = nanosOf(text.substring(unitStart, end));
            if (unit == 0 || (start == point && fraction == unitStart)) {
                return Optional.empty();
            }
            long nanos = 0;
            for (int i = unitStart - 1; i >= fraction; i--) {
                nanos = (nanos + (text.charAt(i) - '0') * unit) / 10;
            }
            try {
                long whole = start == point ? 0 : Long.parseLong(text, start, point, 10);
                total = total.plusSeconds(Math.multiplyExact(whole, unit / SECOND))
                        .plusNanos(Math.multiplyExact(whole, unit % SECOND))
                        .plusNanos(nanos);
            } catch (NumberFormatException | ArithmeticException overflow) {
                return Optional.empty();
            }
        } while (end < text.length());
        return total.compareTo(max) > 0 ? Optional.empty() : Optional.of(total);
    }

    private static int skipDigits(String text, int start) {
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        return end;
    }

    private static long nanosOf(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "µs", "μs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> SECOND;
            case "m" -> 60 * SECOND;
            case "h" -> 3_600 * SECOND;
            case "d" -> 86_400 * SECOND;
            default -> 0;
        };
    }
}
