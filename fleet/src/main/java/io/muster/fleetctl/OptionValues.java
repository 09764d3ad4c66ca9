package io.muster.fleetctl;

import io.muster.client.MachineServer;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.common.flags.Booleans;
import io.muster.common.flags.Flag;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// The options of a command line and the `FLEETCTL_*` variables, which count where no option is given. Unlike etcdctl,
/// fleetctl accepts `yes` and `off` for a switch, and a fraction for a number.
final class OptionValues {
    private final Map<String, String> env;
    private final Arguments given;

    private OptionValues(Map<String, String> env, Arguments given) {
        this.env = env;
        this.given = given;
    }

    /// Reads options up to the first word. That word and everything after it remain words.
    static OptionValues leading(Map<String, String> env, List<Flag> flags, List<String> args) throws CommandFailure {
        try {
            return new OptionValues(env, Arguments.leading(flags, args, new FleetctlSyntax(false)));
        } catch (BadFlag e) {
            throw failure(e);
        }
    }

    /// Adds the options after the first word, the verb. They may stand anywhere.
    ///
    /// @param endsWithCommand whether the words end with a command, whose options are its own
    OptionValues afterVerb(List<Flag> flags, boolean endsWithCommand) throws CommandFailure {
        List<String> rest = words().subList(1, words().size());
        try {
            return new OptionValues(
                    env,
                    Arguments.everywhere(flags, rest, new FleetctlSyntax(endsWithCommand))
                            .after(given));
        } catch (BadFlag e) {
            throw failure(e);
        }
    }

    /// Checks the values of booleans and numbers, including variables, so that no verb finds an error halfway.
    void validate(List<Flag> flags) throws CommandFailure {
        for (Flag flag : flags) {
            if (flag.isSwitch()) {
                // Install scripts use FLEETCTL_VERSION for the release to download.
                if (!flag.name().equals(Options.VERSION.name())
                        && !get(flag).isEmpty()
                        && Booleans.parseLenient(get(flag)).isEmpty()) {
                    throw new CommandFailure(notBoolean(get(flag), variable(flag)));
                }
            } else if (isGiven(flag) && flag.kind() == Flag.Kind.NUMBER) {
                decimal(flag);
            }
        }
    }

    MachineServer localServer() {
        return MachineServer.of(env);
    }

    List<String> words() {
        return given.words();
    }

    String get(Flag flag) {
        if (has(flag)) {
            return given.text(flag);
        }
        String inherited = env.getOrDefault(variable(flag), flag.defaultValue());
        return inherited.isEmpty() && flag.kind() != Flag.Kind.TEXT ? flag.defaultValue() : inherited;
    }

    /// Whether the user has chosen a value.
    boolean isGiven(Flag flag) {
        return has(flag) || env.containsKey(variable(flag));
    }

    /// Whether the line itself has this option.
    boolean has(Flag flag) {
        return given.isGiven(flag);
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

    static String variable(Flag flag) {
        return "FLEETCTL_" + flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static String notBoolean(String text, String source) {
        return "invalid value \"" + text + "\" for " + source + ": use true or false";
    }

    private static CommandFailure failure(BadFlag fault) {
        return new CommandFailure(Objects.requireNonNull(fault.getMessage()));
    }

    private record FleetctlSyntax(boolean endsWithCommand) implements Arguments.Syntax {
        @Override
        public boolean endsFlags(Arguments soFar) {
            boolean named = soFar.isGiven(Options.MACHINE) || soFar.isGiven(Options.UNIT);
            return endsWithCommand && soFar.words().size() > (named ? 0 : 1);
        }

        @Override
        public void check(Flag flag, String value) throws BadFlag {
            if (flag.isSwitch() && Booleans.parseLenient(value).isEmpty()) {
                throw new BadFlag(flag.name(), notBoolean(value, "--" + flag.name()));
            }
        }

        @Override
        public BadFlag unknown(String word) {
            return new BadFlag(word, "unknown flag: " + word + "\nRun \"fleetctl help\" for the options.");
        }

        @Override
        public BadFlag missingValue(String word) {
            return new BadFlag(word, "flag needs a value: " + word);
        }
    }
}
