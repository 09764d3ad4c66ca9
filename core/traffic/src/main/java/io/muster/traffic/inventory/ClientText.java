package io.muster.traffic.inventory;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names, keys and figures of clients as text for people.
final class ClientText {
    private static final int CHARS_MAX = 128;
    private static final int LISTED_MAX = 10;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private ClientText() {}

    static String shorten(String text) {
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX - 3) + "...";
    }

    /// Escapes what would act on a terminal or a log, or change the direction of the text.
    static String printable(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u{" + Integer.toHexString(found.group().codePointAt(0)) + "}"));
    }

    static String list(List<String> items) {
        String first = String.join(", ", items.subList(0, Math.min(items.size(), LISTED_MAX)));
        return items.size() > LISTED_MAX ? first + " and " + (items.size() - LISTED_MAX) + " more" : first;
    }

    static String time(Duration time) {
        long seconds = time.abs().toSeconds();
        if (seconds < 120) {
            return seconds + " s";
        }
        if (seconds < 2 * 3600) {
            return seconds / 60 + " min";
        }
        return seconds < 48 * 3600 ? seconds / 3600 + " h" : seconds / (24 * 3600) + " days";
    }

    static String rate(double perSecond) {
        return String.format(Locale.ROOT, perSecond > 0 && perSecond < 10 ? "%.1f" : "%.0f", perSecond);
    }

    static String bytes(double bytes) {
        if (bytes < 1000) {
            return rate(Math.ceil(bytes)).replace(".0", "") + " B";
        }
        return bytes < 1e6 ? rate(bytes / 1e3) + " kB" : rate(bytes / 1e6) + " MB";
    }

    static boolean isLoopback(String host) {
        return host.startsWith("127.")
                || List.of("0:0:0:0:0:0:0:1", "::1", "[::1]", "localhost").contains(host);
    }
}
