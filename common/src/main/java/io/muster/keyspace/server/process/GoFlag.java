package io.muster.keyspace.server.process;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A flag on a command line, by the rules of Go's package `flag`: one dash or two, and a value behind `=`.
///
/// @param value null when there is none behind `=`; the next argument may be it
public record GoFlag(String name, @Nullable String value) {
    private static final Set<String> TRUE = Set.of("1", "t", "T", "TRUE", "true", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "FALSE", "false", "False");

    /// Splits an argument that begins with a dash.
    public static GoFlag of(String argument) {
        int start = argument.startsWith("--") ? 2 : 1;
        int equals = argument.indexOf('=', start);
        return equals < 0
                ? new GoFlag(argument.substring(start), null)
                : new GoFlag(argument.substring(start, equals), argument.substring(equals + 1));
    }

    /// Whether an argument asks for help. Unlike in Go, it is never the value of the preceding flag: users append it
    /// to an unfinished command line.
    public static boolean isHelp(String argument) {
        return switch (argument) {
            case "--help", "-help", "--h", "-h" -> true;
            default -> false;
        };
    }

    /// Like [#truth], but case-insensitive and with `yes`, `no`, `on` and `off`.
    public static Optional<Boolean> lenientTruth(String word) {
        String lower = word.toLowerCase(Locale.ROOT);
        return switch (lower) {
            case "yes", "on" -> Optional.of(true);
            case "no", "off" -> Optional.of(false);
            default -> truth(lower);
        };
    }

    /// The value of a switch; empty when the word is none of Go's for true and false.
    public static Optional<Boolean> truth(String word) {
        boolean on = TRUE.contains(word);
        return on || FALSE.contains(word) ? Optional.of(on) : Optional.empty();
    }
}
