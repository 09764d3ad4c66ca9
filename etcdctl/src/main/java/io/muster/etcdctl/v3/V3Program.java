package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.common.flags.Flag;
import io.muster.common.flags.FlagScanner;
import io.muster.etcdctl.v3.Printer.Format;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds and runs the command of a line. Options may stand anywhere before `--`.
public final class V3Program {
    private static final Flag HELP = Flag.toggle("help", "show help").withLetter("h");

    // Misplacing one of these in a v2 line must not run it on v3's keys or users.
    private static final Set<String> ALSO_IN_V2 =
            Set.of("cluster-secret-file", "debug", "ttl", "endpoints", "discovery-srv", "help");

    // In v2, the later options of these commands may be those of the user's program.
    private static final Set<String> RUN_PROGRAMS_IN_V2 = Set.of("lock", "elect");

    // These must not make an abbreviation of etcdctl 3 ambiguous.
    private static final Set<String> EXTENSIONS = Set.of(
            "audit",
            "cert",
            "clients",
            "limit",
            "reserved",
            "secret",
            "confirm-new",
            "doctor",
            "migrate",
            "readdress",
            "recover",
            "revert");

    private final String name;
    private final V3Command.Group root;
    private final List<Flag> globals;
    private final Host host;

    /// The command that a line names.
    ///
    /// @param path its full name, without the program's
    /// @param unknown the word that names no command of the group; null if there is none
    /// @param rest the line without the command's name
    private record Found(
            V3Command command, String path, @Nullable String unknown, List<String> rest) {
        boolean isKnown() {
            return !path.isEmpty() && unknown == null;
        }
    }

    /// @param summary the first line of the help
    /// @param globals the options of all commands, each of which has an `ETCDCTL_*` variable
    public V3Program(String name, String summary, List<V3Command> commands, List<Flag> globals, Host host) {
        this.name = name;
        this.root = new V3Command.Group(name, summary, commands);
        this.globals = globals;
        this.host = host;
    }

    /// Whether these words name a command or group.
    public boolean knows(List<String> words) {
        return find(words).isKnown();
    }

    /// The first word of the command that the line names; empty for none.
    public String firstWord(List<String> args) {
        return path(args).split(" ", -1)[0];
    }

    /// The full name of the command or group that the line names.
    public String path(List<String> args) {
        return find(args).path();
    }

    /// Whether a line in which v2 rejects an option names a command, with an option that only v3 has.
    public boolean accepts(List<String> args, BadFlag rejected) {
        Found found = find(args);
        List<Flag> flags = flags(found.command());
        FlagScanner option = new FlagScanner(List.of(rejected.word()));
        boolean onlyV3 = option.next() && !ALSO_IN_V2.contains(option.name());
        try {
            Arguments line = parse(flags, found.rest());
            for (Flag flag : RUN_PROGRAMS_IN_V2.contains(found.path()) ? List.<Flag>of() : flags) {
                onlyV3 |= line.isGiven(flag) && !ALSO_IN_V2.contains(flag.name());
            }
            // Both APIs list the same members.
            return found.isKnown() && (onlyV3 || found.path().equals("member list"));
        } catch (BadFlag e) {
            // The v3 error is the useful one if the fault lies elsewhere.
            return found.isKnown() && onlyV3 && rejected.isUnknown() && named(flags, option.name()) != null;
        }
    }

    /// Whether the line names a command, and v3 has all its options.
    public boolean parses(List<String> args) {
        Found found = find(args);
        try {
            var _ = parse(flags(found.command()), found.rest());
            return found.isKnown();
        } catch (BadFlag e) {
            return false;
        }
    }

    /// Whether this variable is one of the program's.
    public boolean reads(String variable) {
        return variable.equals("ETCDCTL_WATCH_KEY")
                || globals.stream().anyMatch(flag -> variable(flag).equals(variable));
    }

    /// The arguments and connections of a line, without running its command.
    public Invocation open(List<String> args) throws CommandFailure {
        Found found = find(args);
        return new Invocation(read(found), found.rest(), Format.SIMPLE, host);
    }

    public ExitCode run(List<String> args) throws CommandFailure, InterruptedException {
        Found found = find(args);
        if ("help".equals(found.unknown())) {
            List<String> topic = new ArrayList<>(args);
            topic.remove("help");
            topic.addFirst("--help");
            return run(topic);
        }
        String path = (name + " " + found.path()).strip();
        Arguments line = read(found);
        // After the flags, because the value of an unknown flag looks like a command.
        if (found.unknown() != null) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS,
                    "unknown command \"" + found.unknown() + "\" for \"" + path + "\"\n" + advice(path));
        }
        if (line.isSet(HELP) || !(found.command() instanceof V3Command.Leaf leaf)) {
            host.out().print(V3Help.of(name, found.path(), found.command(), globalsOf(found.command())));
            return ExitCode.OK;
        }
        try (Invocation run = new Invocation(line, found.rest(), format(line, leaf), host)) {
            return leaf.action().run(run);
        } catch (CallFailure e) {
            throw e.asFailure();
        } catch (InvalidPathException e) {
            throw Invocation.usage("the file name " + GoText.quote(e.getInput()) + " is not UTF-8 text");
        }
    }

    private Arguments read(Found found) throws CommandFailure {
        try {
            return parse(flags(found.command()), found.rest()).after(variables(globalsOf(found.command())));
        } catch (BadFlag e) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS, describe(e) + "\n" + advice((name + " " + found.path()).strip()));
        }
    }

    /// Parses flags and words. A value may follow its letter directly, as in `-wjson`.
    static Arguments parse(List<Flag> flags, List<String> words) throws BadFlag {
        List<String> separated = new ArrayList<>(words);
        FlagScanner scanner = new FlagScanner(words);
        for (int i = 0; scanner.next() && !scanner.isTerminator(); i++) {
            String word = scanner.argument();
            if (takesNextWord(scanner, flags)) {
                var _ = scanner.value(false);
                i++;
            } else if (!scanner.isOperand() && named(flags, scanner.name()) == null) {
                Flag letter = named(flags, word.substring(1, 2));
                if (letter != null && letter.kind() != Flag.Kind.SWITCH) {
                    separated.set(i, word.substring(0, 2) + "=" + word.substring(2));
                }
            }
        }
        return Arguments.everywhere(flags, separated);
    }

    static String describe(BadFlag fault) {
        return fault.isUnknown()
                ? "unknown flag: " + fault.word().split("=", 2)[0]
                : String.valueOf(fault.getMessage());
    }

    static String variable(Flag flag) {
        return "ETCDCTL_" + flag.name().replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private String advice(String path) {
        return "Run '" + (name.equals("etcdctl") ? "ETCDCTL_API=3 " : "") + path + " --help' for usage"
                + (name.equals("etcdctl") ? "; the v2 commands need ETCDCTL_API=2." : ".");
    }

    private Found find(List<String> args) {
        List<Flag> flags = flags(root);
        List<String> rest = new ArrayList<>();
        V3Command command = root;
        String path = "";
        FlagScanner scanner = new FlagScanner(args);
        int i = 0;
        for (; command instanceof V3Command.Group group && scanner.next() && !scanner.isTerminator(); i++) {
            if (!scanner.isOperand()) {
                rest.add(scanner.argument());
                if (takesNextWord(scanner, flags) && scanner.next()) {
                    rest.add(args.get(++i));
                }
                continue;
            }
            String word = scanner.argument();
            V3Command next = match(group, word);
            if (next == null) {
                return new Found(command, path, word, rest);
            }
            path = (path + " " + next.name()).strip();
            command = next;
        }
        rest.addAll(args.subList(i, args.size()));
        return new Found(command, path, null, rest);
    }

    // As in etcdctl, any unambiguous beginning names a command.
    private static @Nullable V3Command match(V3Command.Group group, String word) {
        List<V3Command> begun = new ArrayList<>();
        for (V3Command command : group.commands()) {
            if (command.name().equals(word)) {
                return command;
            }
            if (command.name().startsWith(word)) {
                begun.add(command);
            }
        }
        if (begun.size() > 1) {
            begun.removeIf(command -> EXTENSIONS.contains(command.name()));
        }
        return begun.size() == 1 ? begun.getFirst() : null;
    }

    private static boolean takesNextWord(FlagScanner scanner, List<Flag> flags) {
        Flag flag = named(flags, scanner.name());
        return flag != null && flag.kind() != Flag.Kind.SWITCH && scanner.flag().equals(scanner.argument());
    }

    private static @Nullable Flag named(List<Flag> flags, String name) {
        for (Flag flag : flags) {
            if (flag.names().contains(name)) {
                return flag;
            }
        }
        return null;
    }

    private List<Flag> flags(V3Command command) {
        List<Flag> flags = new ArrayList<>(command.allFlags());
        flags.addAll(globalsOf(command));
        flags.add(HELP);
        return flags;
    }

    // A command may give a name another meaning, as `audit --key` does. `ETCDCTL_KEY` must not set that.
    private List<Flag> globalsOf(V3Command command) {
        List<Flag> kept = new ArrayList<>();
        for (Flag flag : globals) {
            if (!(command instanceof V3Command.Leaf leaf) || named(leaf.flags(), flag.name()) == null) {
                kept.add(flag);
            }
        }
        return kept;
    }

    private Arguments variables(List<Flag> wanted) throws BadFlag {
        List<String> words = new ArrayList<>();
        for (Flag flag : wanted) {
            String value = host.variable(variable(flag));
            if (!value.isEmpty()) {
                words.add("--" + flag.name() + "=" + value);
            }
        }
        return Arguments.everywhere(globals, words);
    }

    // Checked first, so that a write is not followed by an error.
    private static Format format(Arguments line, V3Command.Leaf leaf) throws CommandFailure {
        String name = line.text(V3Options.WRITE_OUT);
        for (Format format : Format.values()) {
            if (format.name().toLowerCase(Locale.ROOT).equals(name)) {
                if (!leaf.formats().contains(format)) {
                    throw Invocation.failure(Invocation.BAD_FEATURE, name + " not supported as output format");
                }
                return format;
            }
        }
        throw Invocation.failure(
                Invocation.BAD_FEATURE,
                "unsupported output format " + GoText.quote(name) + "; use simple, json, table, fields or protobuf");
    }
}
