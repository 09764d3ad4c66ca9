package io.muster.etcdctl.line;

import io.muster.keyspace.server.process.GoFlag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A command line split into flags and words, by the rules of Go's `flag` package that scripts for etcdctl rely
/// on. Flags have one dash or two, and are written `--name value` or `--name=value`. A value may begin with a
/// dash. `--` ends the flags, and a lone `-` is a word. Commons CLI supports neither `--switch=false` nor a
/// value that looks like a flag.
public final class Arguments {
    // Keyed by name: hashing the first record takes 8 ms, since it needs method handles.
    private final Map<String, String> values = new HashMap<>();
    private final List<String> words = new ArrayList<>();

    // The positions of the words that look like flags.
    private final List<Integer> unknownFlags = new ArrayList<>();

    private Arguments() {}

    /// Reads the flags before the first word. That word and everything after it remain words.
    public static Arguments leading(List<Flag> flags, List<String> line) throws BadFlag {
        return new Arguments().read(flags, line, 0, false);
    }

    /// Reads flags anywhere before `--`.
    public static Arguments everywhere(List<Flag> flags, List<String> line) throws BadFlag {
        return new Arguments().read(flags, line, Integer.MAX_VALUE, false);
    }

    /// Reads the flags of an etcdctl verb. As in 2.3.8, an unknown flag after a word is a word itself if the line
    /// begins with a known flag, or if it is the value before a program. The caller must check these: see
    /// [#isUnknownFlag].
    ///
    /// @param programAt the position of the word that names a program to run, which ends the flags
    public static Arguments ofVerb(List<Flag> flags, List<String> line, int programAt) throws BadFlag {
        return new Arguments().read(flags, line, programAt, true);
    }

    /// Whether the word at this position begins with a dash and was not protected by `--`.
    public boolean isUnknownFlag(int position) {
        return unknownFlags.contains(position);
    }

    /// Adds the flags of an earlier part of the line; those of this part win.
    public Arguments after(Arguments earlier) {
        earlier.values.forEach(values::putIfAbsent);
        return this;
    }

    /// The arguments that are no flags.
    public List<String> words() {
        return words;
    }

    /// Whether the line has the flag.
    public boolean isGiven(Flag flag) {
        return values.containsKey(flag.name());
    }

    public boolean isSet(Flag flag) {
        return Boolean.parseBoolean(text(flag));
    }

    /// The given value, or the default.
    public String text(Flag flag) {
        return values.getOrDefault(flag.name(), flag.defaultValue());
    }

    public long number(Flag flag) {
        return Long.decode(text(flag));
    }

    public Duration duration(Flag flag) {
        return duration(text(flag));
    }

    private Arguments read(List<Flag> flags, List<String> line, int lastWord, boolean keepUnknown) throws BadFlag {
        boolean flagsFirst = false;
        int next = 0;
        while (next < line.size()) {
            String word = line.get(next++);
            if (word.equals("--")) {
                break;
            }
            if (!word.startsWith("-") || word.length() == 1) {
                flagsFirst |= words.isEmpty() && !values.isEmpty();
                words.add(word);
                if (words.size() <= lastWord) {
                    continue;
                }
                break;
            }
            int start = word.startsWith("--") ? 2 : 1;
            int equals = word.indexOf('=', start);
            String name = equals < 0 ? word.substring(start) : word.substring(start, equals);
            Flag flag = named(flags, name);
            boolean precedesProgram = !words.isEmpty() && words.size() == lastWord - 1;
            if (flag == null && (flagsFirst || precedesProgram) && keepUnknown) {
                unknownFlags.add(words.size());
                words.add(word);
                continue;
            }
            if (flag == null) {
                throw BadFlag.unknown(word);
            }
            String value = equals < 0 ? null : word.substring(equals + 1);
            if (value == null && flag.kind() == Flag.Kind.SWITCH) {
                value = "true";
            } else if (value == null) {
                if (next == line.size() || (line.get(next).startsWith("-") && GoFlag.isHelp(line.get(next)))) {
                    throw new BadFlag(word, "option " + word + " needs a value");
                }
                value = line.get(next++);
            }
            String given = checked(flag, value);
            // No lambda here: the first one of a process takes several milliseconds.
            String before = flag.kind() == Flag.Kind.LIST ? values.get(flag.name()) : null;
            values.put(flag.name(), before == null ? given : before + "," + given);
        }
        words.addAll(line.subList(next, line.size()));
        return this;
    }

    private static @Nullable Flag named(List<Flag> flags, String name) {
        for (Flag flag : flags) {
            if (flag.names().contains(name)) {
                return flag;
            }
        }
        return null;
    }

    private static String checked(Flag flag, String value) throws BadFlag {
        return switch (flag.kind()) {
            case TEXT, LIST -> value;
            case SWITCH ->
                switch (value) {
                    case "1", "t", "T", "true", "TRUE", "True" -> "true";
                    case "0", "f", "F", "false", "FALSE", "False" -> "false";
                    default -> throw bad(flag, "true or false", value);
                };
            case NUMBER -> {
                try {
                    Long.decode(value);
                    yield value;
                } catch (NumberFormatException e) {
                    throw bad(flag, "a whole number", value);
                }
            }
            case DURATION -> {
                try {
                    duration(value);
                    yield value;
                } catch (IllegalArgumentException e) {
                    throw bad(flag, "a duration such as 5s or 500ms", value);
                }
            }
        };
    }

    /// Parses a duration in Go's notation: a series of numbers with units from `ns` to `h`.
    public static Duration duration(String text) {
        Matcher part = Pattern.compile("\\G(\\d+(?:\\.\\d*)?|\\.\\d+)(ns|us|µs|ms|s|m|h)")
                .matcher(text);
        double nanos = 0;
        int end = 0;
        while (part.find()) {
            double unit =
                    switch (part.group(2)) {
                        case "ns" -> 1;
                        case "us", "µs" -> 1e3;
                        case "ms" -> 1e6;
                        case "s" -> 1e9;
                        case "m" -> 60e9;
                        default -> 3600e9;
                    };
            nanos += Double.parseDouble(part.group(1)) * unit;
            end = part.end();
        }
        if (end == 0 || end != text.length()) {
            throw new IllegalArgumentException("not a duration: " + text);
        }
        return Duration.ofNanos((long) nanos);
    }

    private static BadFlag bad(Flag flag, String wanted, String value) {
        return new BadFlag("-" + flag.name(), "option -" + flag.name() + " needs " + wanted + ", not '" + value + "'");
    }

    /// A flag that is unknown or has an invalid value.
    public static final class BadFlag extends Exception {
        private final String word;

        BadFlag(String word, String message) {
            super(message);
            this.word = word;
        }

        public static BadFlag unknown(String word) {
            return new BadFlag(
                    word,
                    "unknown option " + word + "; those for all commands stand before the command, and -- before a"
                            + " value that begins with a dash");
        }

        /// The flag as it was given.
        public String word() {
            return word;
        }
    }
}
