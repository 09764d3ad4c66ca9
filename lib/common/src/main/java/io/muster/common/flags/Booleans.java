package io.muster.common.flags;

import java.util.Locale;
import java.util.Optional;

/// Parses booleans. Any other text gives an empty result, so that a typo is never read as false.
public final class Booleans {
    private Booleans() {}

    /// Accepts the spellings of Go's `strconv.ParseBool`.
    public static Optional<Boolean> parse(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> Optional.of(true);
            case "0", "f", "F", "false", "FALSE", "False" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /// Like [#parse], but case-insensitive and with `yes`, `no`, `on` and `off`.
    public static Optional<Boolean> parseLenient(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        return switch (lower) {
            case "yes", "on" -> Optional.of(true);
            case "no", "off" -> Optional.of(false);
            default -> parse(lower);
        };
    }
}
