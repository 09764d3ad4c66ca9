package io.muster.dist;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The `--help` output of a program, split into its parts.
record HelpText(String text) {
    private static final String NAMES = "(?<names>-[\\w.-]+(?:, -[\\w-]+)*)";

    /// `--name 'default'`, with the description on the next line.
    static final Pattern ETCD = layout(NAMES + "(?: '(?<value>.*)')?\\n +(?<about>.+)");

    /// `--name, -n default`, where `...` is a value without a default.
    static final Pattern ETCDCTL = layout(NAMES + "(?: (?:\\.\\.\\.|(?<value>\\S+)))?  +(?<about>.+)");

    /// `-n, --name=VALUE`, with the default in the description.
    static final Pattern FLEETCTL = layout(NAMES + "(?:=VALUE| FILE)?(?<value>) +(?<about>.+)");

    /// `name=default` of `fleet.conf`, or a variable without a value.
    static final Pattern SETTING = layout("(?<names>\\w+)(?:=(?<value>\\S*))?  +(?<about>.+)");

    /// `-name VALUE (default ...)`, without a description.
    static final Pattern CLOUDINIT = layout(NAMES + "(?: VALUE)?(?: \\(default (?<value>.*)\\))?(?<about>)");

    private static final Pattern COMMAND = layout("(?<names>[a-z-]+(?: \\[ID]| N)?)(?<value>) +(?<about>.+)");
    private static final Pattern DEFAULT = Pattern.compile(" \\(default:? ([^;)]+)(?:\\)|; )");

    /// A flag, setting or command.
    ///
    /// @param names as typed, separated by a comma
    /// @param defaultValue empty when there is none
    record Entry(String names, String defaultValue, String description) {
        /// Moves a `(default ...)` out of the description.
        static Entry of(String names, String defaultValue, String description) {
            Matcher stated = DEFAULT.matcher(description);
            if (!stated.find()) {
                return new Entry(names, defaultValue, description);
            }
            return new Entry(
                    names, stated.group(1), stated.replaceFirst(stated.group().endsWith(")") ? "" : " ("));
        }

        /// The longest name, without dashes or a value.
        String name() {
            String longest = "";
            for (String spelling : names.split(", ", -1)) {
                String bare = spelling.replaceAll("^-+|=.*", "");
                longest = bare.length() > longest.length() ? bare : longest;
            }
            return longest;
        }
    }

    /// The options of a picocli command, except `--help` and `--version`. They are sorted because the order of
    /// annotated methods varies between runs.
    static List<Entry> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !List.of("--help", "--version").contains(option.longestName()))
                .map(HelpText::option)
                .sorted(Comparator.comparing(Entry::name))
                .toList();
    }

    private static Entry option(OptionSpec option) {
        String names = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
        return Entry.of(names, Objects.toString(option.defaultValue(), ""), description(option));
    }

    static String description(ArgSpec argument) {
        // picocli also marks the alternatives of an optional group as required.
        boolean required = argument.isOption() && argument.required() && argument.group() == null;
        return String.join(" ", argument.description()) + (required ? " (required)" : "");
    }

    String firstLine() {
        return text.substring(0, text.indexOf('\n'));
    }

    /// The lines after the one that starts with `heading`, up to the next blank line. Empty without that heading.
    HelpText section(String heading) {
        Matcher section = Pattern.compile("(?m)^" + Pattern.quote(heading) + ".*\\n((?:.+\\n?)*)")
                .matcher(text);
        return new HelpText(section.find() ? section.group(1) : "");
    }

    /// The text from `start` to the end.
    HelpText from(String start) {
        return new HelpText(text.substring(text.indexOf(start)));
    }

    List<Entry> commands() {
        return commands("Commands:");
    }

    List<Entry> commands(String heading) {
        return section(heading).entries(COMMAND);
    }

    /// Fails on an indented line that does not fit the layout, so that no flag is silently left out.
    List<Entry> entries(Pattern layout) {
        List<Entry> entries = new ArrayList<>();
        Matcher row = layout.matcher(text);
        while (row.find()) {
            entries.add(Entry.of(row.group("names"), Objects.toString(row.group("value"), ""), row.group("about")));
        }
        List<String> unmatched =
                row.replaceAll("").lines().filter(line -> line.startsWith(" ")).toList();
        if (!unmatched.isEmpty()) {
            throw new IllegalStateException("unrecognized lines in a help text: " + unmatched);
        }
        return entries;
    }

    private static Pattern layout(String row) {
        return Pattern.compile("(?m)^ {2,3}" + row + "$");
    }
}
