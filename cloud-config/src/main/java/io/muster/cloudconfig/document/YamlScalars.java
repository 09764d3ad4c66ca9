package io.muster.cloudconfig.document;

import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Numbers and booleans in the syntax of YAML 1.1, and fractions as Go prints them.
public final class YamlScalars {
    private static final Pattern WHOLE =
            Pattern.compile("([-+]?)(?:0x([0-9a-fA-F_]+)|0b([01_]+)|0([0-7_]+)|(0|[1-9][0-9_]*))");
    private static final Pattern FRACTION =
            Pattern.compile("[-+]?(?:[0-9][0-9_]*(?:\\.[0-9_]*)?|\\.[0-9][0-9_]*)(?:[eE][-+]?[0-9]+)?");

    private YamlScalars() {}

    public static Optional<Boolean> flag(String text) {
        return switch (text) {
            case "y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON" -> Optional.of(true);
            case "n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /// The whole number, or empty when the text is none or does not fit 64 bits.
    public static OptionalLong whole(String text) {
        Matcher matcher = WHOLE.matcher(text);
        if (!matcher.matches()) {
            return OptionalLong.empty();
        }
        int[] radix = {16, 2, 8, 10};
        for (int group = 2; group <= 5; group++) {
            String digits = matcher.group(group);
            if (digits != null) {
                try {
                    return OptionalLong.of(
                            Long.parseLong(matcher.group(1) + digits.replace("_", ""), radix[group - 2]));
                } catch (NumberFormatException e) {
                    return OptionalLong.empty();
                }
            }
        }
        return OptionalLong.empty();
    }

    public static OptionalDouble fraction(String text) {
        return switch (text) {
            case ".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF" -> OptionalDouble.of(Double.POSITIVE_INFINITY);
            case "-.inf", "-.Inf", "-.INF" -> OptionalDouble.of(Double.NEGATIVE_INFINITY);
            case ".nan", ".NaN", ".NAN" -> OptionalDouble.of(Double.NaN);
            default -> {
                OptionalLong whole = whole(text);
                if (whole.isPresent()) {
                    yield OptionalDouble.of((double) whole.getAsLong());
                }
                yield FRACTION.matcher(text).matches()
                        ? OptionalDouble.of(Double.parseDouble(text.replace("_", "")))
                        : OptionalDouble.empty();
            }
        };
    }
}
