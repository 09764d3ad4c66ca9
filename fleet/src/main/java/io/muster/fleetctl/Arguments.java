package io.muster.fleetctl;

import io.muster.common.flags.Booleans;
import io.muster.common.flags.Flag;
import io.muster.common.flags.FlagScanner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Options and words of a command line. Unlike etcdctl, fleetctl accepts `yes` and `off` for a switch, and a fraction
/// for a number.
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
        FlagScanner scanner = new FlagScanner(args);
        while (scanner.next()) {
            if (scanner.isOperand() || scanner.isTerminator()) {
                return scanner.rest();
            }
            option(flags, scanner);
        }
        return List.of();
    }

    /// Reads options and words in any order.
    ///
    /// @param endsWithCommand whether the words end with a command, whose options are its own
    void readAll(List<Flag> flags, List<String> args, boolean endsWithCommand) throws CommandFailure {
        FlagScanner scanner = new FlagScanner(args);
        while (scanner.next()) {
            if (scanner.isTerminator() || (endsWithCommand && inCommand())) {
                words.addAll(scanner.rest());
                return;
            } else if (scanner.isOperand()) {
                words.add(scanner.argument());
            } else {
                option(flags, scanner);
            }
        }
    }

    /// Checks the values of booleans and numbers, including variables, so that no verb finds an error halfway.
    void validate(List<Flag> flags) throws CommandFailure {
        for (Flag flag : flags) {
            if (flag.isSwitch()) {
                // Install scripts use FLEETCTL_VERSION for the release to download.
                if (!flag.name().equals(Options.VERSION.name()) && !get(flag).isEmpty()) {
                    requireBoolean(get(flag), variable(flag));
                }
            } else if (isGiven(flag) && flag.kind() == Flag.Kind.NUMBER) {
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
        String inherited = env.getOrDefault(variable(flag), flag.defaultValue());
        return inherited.isEmpty() && flag.kind() != Flag.Kind.TEXT ? flag.defaultValue() : inherited;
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
        return Booleans.parseLenient(get(flag)).orElse(false);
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
        if (Booleans.parseLenient(text).isEmpty()) {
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

    private void option(List<Flag> flags, FlagScanner scanner) throws CommandFailure {
        String arg = scanner.argument();
        Flag flag = Flag.named(flags, scanner.name());
        if (flag == null) {
            throw new CommandFailure("unknown flag: " + arg + "\nRun \"fleetctl help\" for the options.");
        }
        String value = scanner.value(flag.isSwitch());
        if (value == null) {
            throw new CommandFailure("flag needs a value: " + arg);
        }
        if (flag.isSwitch()) {
            requireBoolean(value, "--" + flag.name());
        }
        given.put(flag.name(), value);
    }
}
