package io.muster.locksmith;

import io.muster.common.flags.Durations;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// When machines may reboot, each day or each week.
///
/// @param day empty for each day
record RebootWindow(Optional<DayOfWeek> day, LocalTime start, Duration length) {
    private static final Pattern START = Pattern.compile("(?:(?<day>[A-Za-z]+)\\s+)?0*(?<hour>\\d+):0*(?<minute>\\d+)");

    /// Reads a window as in a cloud-config.
    ///
    /// @param start such as `Thu 23:00` or `4:30`
    /// @param length such as `1h30m`
    static RebootWindow parse(String start, String length) {
        Matcher parts = START.matcher(start.strip());
        if (parts.matches()
                && parts.group("hour").length() < 3
                && parts.group("minute").length() < 3) {
            int hour = Integer.parseInt(parts.group("hour"));
            int minute = Integer.parseInt(parts.group("minute"));
            if (hour < 24 && minute < 60) {
                return new RebootWindow(
                        Optional.ofNullable(parts.group("day")).map(RebootWindow::day),
                        LocalTime.of(hour, minute),
                        length(length.strip()));
            }
        }
        throw new IllegalArgumentException("the start must be such as 23:00 or Thu 23:00, not \"" + start + "\"");
    }

    private static Duration length(String text) {
        return Durations.parse(text, Durations.GO_MAX)
                .orElseThrow(() -> new IllegalArgumentException("not a duration: " + text));
    }

    private static DayOfWeek day(String name) {
        for (DayOfWeek day : DayOfWeek.values()) {
            if (day.name().substring(0, 3).equals(name.toUpperCase(Locale.ROOT))) {
                return day;
            }
        }
        throw new IllegalArgumentException("the day must be Mon, Tue, Wed, Thu, Fri, Sat or Sun, not \"" + name + "\"");
    }

    /// How long it takes until the window is open; zero while it is.
    Duration wait(ZonedDateTime now) {
        ZonedDateTime last = now.with(start);
        if (day.isPresent()) {
            last = last.with(TemporalAdjusters.previousOrSame(day.get()));
        }
        int days = day.isPresent() ? 7 : 1;
        if (last.isAfter(now)) {
            last = last.minusDays(days);
        }
        return now.isBefore(last.plus(length)) ? Duration.ZERO : Duration.between(now, last.plusDays(days));
    }
}
