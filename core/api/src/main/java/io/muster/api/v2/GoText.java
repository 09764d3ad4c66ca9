package io.muster.api.v2;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;

/// Times and durations in Go's format, which etcd's clients parse.
final class GoText {
    private GoText() {}

    /// RFC 3339 in UTC, with as many fractional digits as necessary.
    static String moment(Instant moment) {
        return moment.toString();
    }

    /// Such as `1h2m3.5s`. Leading zero units are omitted, and less than a second is written in a smaller
    /// unit.
    static String duration(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos < 1_000) {
            return nanos == 0 ? "0s" : nanos + "ns";
        }
        if (nanos < 1_000_000) {
            return scaled(nanos, 3) + "µs";
        }
        if (nanos < 1_000_000_000) {
            return scaled(nanos, 6) + "ms";
        }
        String seconds = scaled(nanos - duration.toMinutes() * 60_000_000_000L, 9) + "s";
        if (duration.toMinutes() == 0) {
            return seconds;
        }
        String minutes = duration.toMinutesPart() + "m" + seconds;
        return duration.toHours() == 0 ? minutes : duration.toHours() + "h" + minutes;
    }

    private static String scaled(long nanos, int digits) {
        BigDecimal scaled = BigDecimal.valueOf(nanos, digits).stripTrailingZeros();
        return scaled.toPlainString();
    }
}
