package io.muster.common.flags;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An option of the command line or of one of its commands.
///
/// @param names without dashes, the long one first
/// @param defaultValue the value as text when the option is absent; empty for a switch
/// @param summary for the help text
public record Flag(List<String> names, Kind kind, String defaultValue, String summary) {
    /// The kind of value after the name.
    public enum Kind {
        /// No value; `=true` or `=false` may follow.
        SWITCH,
        /// Any text.
        TEXT,
        /// Comma-separated names. Repeated options add to the list.
        LIST,
        /// A whole number, also in hexadecimal (`0x1f`) or octal (`017`).
        NUMBER,
        /// A duration such as `1s`, `500ms` or `1m30s`.
        DURATION,
        /// Seconds such as `5` or `0.5`, or a duration.
        SECONDS
    }

    public Flag {
        names = List.copyOf(names);
    }

    public static Flag toggle(String name, String summary) {
        return new Flag(List.of(name), Kind.SWITCH, "", summary);
    }

    public static Flag text(String name, String summary) {
        return new Flag(List.of(name), Kind.TEXT, "", summary);
    }

    public static Flag list(String name, String summary) {
        return new Flag(List.of(name), Kind.LIST, "", summary);
    }

    public static Flag number(String name, String summary) {
        return new Flag(List.of(name), Kind.NUMBER, "0", summary);
    }

    public static Flag duration(String name, String defaultValue, String summary) {
        return new Flag(List.of(name), Kind.DURATION, defaultValue, summary);
    }

    /// The flag with this long or one-letter name.
    public static @Nullable Flag named(List<Flag> flags, String name) {
        for (Flag flag : flags) {
            if (flag.names().contains(name)) {
                return flag;
            }
        }
        return null;
    }

    /// The same flag with a second, one-letter name.
    public Flag withLetter(String letter) {
        return new Flag(List.of(name(), letter), kind, defaultValue, summary);
    }

    /// The same flag with another default.
    public Flag withDefault(String text) {
        return new Flag(names, kind, text, summary);
    }

    public String name() {
        return names.getFirst();
    }

    public boolean isSwitch() {
        return kind == Kind.SWITCH;
    }

    /// The part of a help text about these flags, a line each.
    public static String table(List<Flag> flags) {
        StringBuilder text = new StringBuilder();
        for (Flag flag : flags) {
            List<String> names = new ArrayList<>();
            for (String name : flag.names()) {
                names.add((name.length() > 1 ? "--" : "-") + name);
            }
            String value = flag.isSwitch() ? "" : " " + (flag.defaultValue().isEmpty() ? "..." : flag.defaultValue());
            text.append("   ")
                    .append(String.format("%-24s  ", String.join(", ", names) + value))
                    .append(flag.summary())
                    .append('\n');
        }
        return text.toString();
    }
}
