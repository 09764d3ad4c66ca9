package io.muster.common.flags;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The flags and words of a command line, checked against a table of [Flag]s.
public final class Arguments {
    // Keyed by name: hashing the first record takes 8 ms, since it needs method handles.
    private final Map<String, String> values = new HashMap<>();
    private final List<String> words = new ArrayList<>();

    // The positions of the words that look like flags.
    private final List<Integer> unknownFlags = new ArrayList<>();

    /// Where programs differ: the values that they accept, the end of the flags, and the wording of errors.
    public interface Syntax {
        /// Whether all that follows these arguments is words.
        boolean endsFlags(Arguments soFar);

        void check(Flag flag, String value) throws BadFlag;

        BadFlag unknown(String word);

        BadFlag missingValue(String word);
    }

    private static final class EtcdctlSyntax implements Syntax {
        @Override
        public boolean endsFlags(Arguments soFar) {
            return false;
        }

        @Override
        public void check(Flag flag, String value) throws BadFlag {
            checkKind(flag, value);
        }

        @Override
        public BadFlag unknown(String word) {
            return BadFlag.unknown(word);
        }

        @Override
        public BadFlag missingValue(String word) {
            return new BadFlag(word, "option " + word + " needs a value");
        }
    }

    private final Syntax syntax;

    private Arguments(Syntax syntax) {
        this.syntax = syntax;
    }

    /// Reads the flags before the first word. That word and everything after it remain words.
    public static Arguments leading(List<Flag> flags, List<String> line) throws BadFlag {
        return leading(flags, line, new EtcdctlSyntax());
    }

    public static Arguments leading(List<Flag> flags, List<String> line, Syntax syntax) throws BadFlag {
        return new Arguments(syntax).read(flags, line, 0, false);
    }

    /// Reads flags anywhere before `--`.
    public static Arguments everywhere(List<Flag> flags, List<String> line) throws BadFlag {
        return everywhere(flags, line, new EtcdctlSyntax());
    }

    public static Arguments everywhere(List<Flag> flags, List<String> line, Syntax syntax) throws BadFlag {
        return new Arguments(syntax).read(flags, line, Integer.MAX_VALUE, false);
    }

    /// Reads the flags of an etcdctl verb. As in 2.3.8, an unknown flag after a word is a word itself if the line
    /// begins with a known flag, or if it is the value before a program. The caller must check these: see
    /// [#isUnknownFlag].
    ///
    /// @param programAt the position of the word that names a program to run, which ends the flags
    public static Arguments ofVerb(List<Flag> flags, List<String> line, int programAt) throws BadFlag {
        return new Arguments(new EtcdctlSyntax()).read(flags, line, programAt, true);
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
        return Booleans.parse(text(flag)).orElse(false);
    }

    /// The given value, or the default.
    public String text(Flag flag) {
        return values.getOrDefault(flag.name(), flag.defaultValue());
    }

    public long number(Flag flag) {
        return Long.decode(text(flag));
    }

    public Duration duration(Flag flag) {
        return parseDuration(text(flag)).orElseThrow();
    }

    public Duration seconds(Flag flag) {
        return parseSeconds(text(flag)).orElseThrow();
    }

    private static Optional<Duration> parseSeconds(String text) {
        return Durations.parse(text.matches("[0-9.]+") ? text + "s" : text, Durations.GO_MAX);
    }

    /// Accepts all that Go does: a sign, and zero without a unit. A negative timeout means the same as zero.
    private static Optional<Duration> parseDuration(String text) {
        boolean negative = text.startsWith("-");
        String unsigned = negative || text.startsWith("+") ? text.substring(1) : text;
        Optional<Duration> parsed = Durations.parse(unsigned.equals("0") ? "0s" : unsigned, Durations.GO_MAX);
        return negative && parsed.isPresent() ? Optional.of(Duration.ZERO) : parsed;
    }

    private Arguments read(List<Flag> flags, List<String> line, int lastWord, boolean keepUnknown) throws BadFlag {
        boolean flagsFirst = false;
        FlagScanner scanner = new FlagScanner(line);
        while (scanner.next()) {
            if (scanner.isTerminator() || (scanner.isOperand() && words.size() >= lastWord) || syntax.endsFlags(this)) {
                words.addAll(scanner.rest());
                break;
            }
            String word = scanner.argument();
            if (scanner.isOperand()) {
                flagsFirst |= words.isEmpty() && !values.isEmpty();
                words.add(word);
                continue;
            }
            Flag flag = Flag.named(flags, scanner.name());
            // As with getopt, a number may follow its letter directly: -w5.
            Flag attached = flag == null && keepUnknown ? withAttachedNumber(flags, word) : null;
            if (attached != null) {
                syntax.check(attached, word.substring(2));
                values.put(attached.name(), word.substring(2));
                continue;
            }
            boolean precedesProgram = !words.isEmpty() && words.size() == lastWord - 1;
            if (flag == null && (flagsFirst || precedesProgram) && keepUnknown) {
                unknownFlags.add(words.size());
                words.add(word);
                continue;
            }
            if (flag == null) {
                throw syntax.unknown(word);
            }
            String value = scanner.value(flag.isSwitch());
            if (value == null) {
                throw syntax.missingValue(word);
            }
            syntax.check(flag, value);
            // No lambda here: the first one of a process takes several milliseconds.
            String before = flag.kind() == Flag.Kind.LIST ? values.get(flag.name()) : null;
            values.put(flag.name(), before == null ? value : before + "," + value);
        }
        return this;
    }

    private static @Nullable Flag withAttachedNumber(List<Flag> flags, String word) {
        Flag flag = word.matches("-[a-zA-Z][0-9.].*") ? Flag.named(flags, word.substring(1, 2)) : null;
        return flag != null && (flag.kind() == Flag.Kind.NUMBER || flag.kind() == Flag.Kind.SECONDS) ? flag : null;
    }

    private static void checkKind(Flag flag, String value) throws BadFlag {
        String wanted =
                switch (flag.kind()) {
                    case TEXT, LIST -> null;
                    case SWITCH -> Booleans.parse(value).isPresent() ? null : "true or false";
                    case NUMBER -> isNumber(value) ? null : "a whole number";
                    case DURATION -> parseDuration(value).isPresent() ? null : "a duration such as 5s or 500ms";
                    case SECONDS -> parseSeconds(value).isPresent() ? null : "seconds such as 5 or 0.5";
                };
        if (wanted != null) {
            String name = "-" + flag.name();
            if (flag.kind() == Flag.Kind.DURATION
                    && Durations.parse(value, Duration.ofSeconds(Long.MAX_VALUE))
                            .isPresent()) {
                // Not the bare name: etcdctl exits with 0 for a malformed -timeout, as 2.3.8 does.
                throw new BadFlag(name + "=" + value, "option " + name + " is at most 292 years, not '" + value + "'");
            }
            throw new BadFlag(name, "option " + name + " needs " + wanted + ", not '" + value + "'");
        }
    }

    private static boolean isNumber(String text) {
        try {
            Long.decode(text);
            return true;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /// A flag that is unknown or has an invalid value.
    public static final class BadFlag extends Exception {
        private final String word;
        private final boolean unknown;

        public BadFlag(String word, String message) {
            this(word, message, false);
        }

        private BadFlag(String word, String message, boolean unknown) {
            super(message);
            this.unknown = unknown;
            this.word = word;
        }

        public static BadFlag unknown(String word) {
            return new BadFlag(
                    word,
                    "unknown option " + word + "; those for all commands stand before the command, and -- before a"
                            + " value that begins with a dash",
                    true);
        }

        /// Whether there is no such flag.
        public boolean isUnknown() {
            return unknown;
        }

        /// The flag as it was given.
        public String word() {
            return word;
        }
    }
}
