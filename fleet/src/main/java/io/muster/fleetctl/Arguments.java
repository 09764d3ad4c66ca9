package io.muster.fleetctl;

import io.muster.keyspace.server.process.GoFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Options and words of a command line.
final class Arguments {
    private final Map<String, String> env;
    private final Map<String, String> given = new HashMap<>();
    private final List<String> words = new ArrayList<>();

    /// Creates an empty line.
    ///
    /// @param env the source of `FLEETCTL_*` variables, which count where no option is given
    Arguments(Map<String, String> env) {
        this.env = env;
    }

    /// Reads options up to the first word.
    ///
    /// @return what follows them
    List<String> readLeading(List<Flag> flags, List<String> args) throws CommandFailure {
        int next = 0;
        while (next < args.size() && isOption(args.get(next))) {
            next = option(flags, args, next);
        }
        return args.subList(next, args.size());
    }

    /// Reads options and words in any order.
    ///
    /// @param endsWithCommand whether the words end with a command, whose options are its own
    void readAll(List<Flag> flags, List<String> args, boolean endsWithCommand) throws CommandFailure {
        int next = 0;
        while (next < args.size()) {
            String arg = args.get(next);
            if (arg.equals("--") || (endsWithCommand && inCommand())) {
                words.addAll(args.subList(arg.equals("--") ? next + 1 : next, args.size()));
                return;
            }
            if (isOption(arg)) {
                next = option(flags, args, next);
            } else {
                words.add(arg);
                next++;
            }
        }
    }

    /// Checks the values of booleans and numbers, including variables, so that no verb finds an error halfway.
    void validate(List<Flag> flags) throws CommandFailure {
        for (Flag flag : flags) {
            if (flag.isSwitch()) {
                // Install scripts use FLEETCTL_VERSION for the release to download.
                if (!flag.name().equals(Options.VERSION.name())) {
                    requireBoolean(get(flag), variable(flag));
                }
            } else if (isGiven(flag) && flag.isNumber()) {
                decimal(flag);
            }
        }
    }

    List<String> words() {
        return words;
    }

    String get(Flag flag) {
        String value = given.get(flag.name());
        if (value != null) {
            return value;
        }
        String inherited = env.getOrDefault(variable(flag), flag.initial());
        return inherited.isEmpty() && (flag.isSwitch() || flag.isNumber()) ? flag.initial() : inherited;
    }

    /// Whether the user has chosen a value.
    boolean isGiven(Flag flag) {
        return given.containsKey(flag.name()) || env.containsKey(variable(flag));
    }

    /// Whether the line itself has this option.
    boolean has(Flag flag) {
        return given.containsKey(flag.name());
    }

    boolean isSet(Flag flag) {
        return GoFlag.lenientTruth(get(flag)).orElse(false);
    }

    int number(Flag flag) throws CommandFailure {
        return (int) decimal(flag);
    }

    /// A number that is not negative.
    double decimal(Flag flag) throws CommandFailure {
        String text = get(flag);
        try {
            double number = Double.parseDouble(text);
            if (number >= 0 && number <= Integer.MAX_VALUE) {
                return number;
            }
        } catch (NumberFormatException _) {
            // told below, like a number out of range
        }
        throw new CommandFailure("invalid value \"" + text + "\" for --" + flag.name() + ": give a number from 0 up");
    }

    private static void requireBoolean(String text, String source) throws CommandFailure {
        if (GoFlag.lenientTruth(text).isEmpty()) {
            throw new CommandFailure("invalid value \"" + text + "\" for " + source + ": use true or false");
        }
    }

    static String variable(Flag flag) {
        return "FLEETCTL_" + flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private boolean inCommand() {
        boolean named = given.containsKey(Options.MACHINE.name()) || given.containsKey(Options.UNIT.name());
        return words.size() > (named ? 0 : 1);
    }

    private static boolean isOption(String arg) {
        return arg.length() > 1 && arg.startsWith("-");
    }

    private int option(List<Flag> flags, List<String> args, int position) throws CommandFailure {
        String arg = args.get(position);
        String text = arg.replaceFirst("^--?", "");
        int equals = text.indexOf('=');
        String name = equals < 0 ? text : text.substring(0, equals);
        for (Flag flag : flags) {
            if (flag.isCalled(name)) {
                if (equals >= 0 || flag.isSwitch()) {
                    String value = equals < 0 ? "true" : text.substring(equals + 1);
                    if (flag.isSwitch()) {
                        requireBoolean(value, "--" + flag.name());
                    }
                    given.put(flag.name(), value);
                    return position + 1;
                }
                if (position + 1 == args.size() || GoFlag.isHelp(args.get(position + 1))) {
                    throw new CommandFailure("flag needs a value: " + arg);
                }
                given.put(flag.name(), args.get(position + 1));
                return position + 2;
            }
        }
        throw new CommandFailure("unknown flag: " + arg + "\nRun \"fleetctl help\" for the options.");
    }
}
