package io.muster.common.flags;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cursor over a command line in the syntax of Go's `flag` package: one dash or two, and `--name=value` or
/// `--name value`. Each program decides which flags exist, where they may stand and how errors are worded.
public final class FlagScanner {
    private final List<String> arguments;
    private int position = -1;
    private String argument = "";

    public FlagScanner(List<String> arguments) {
        this.arguments = arguments;
    }

    /// Whether an argument asks for help.
    public static boolean isHelp(String argument) {
        return switch (argument) {
            case "--help", "-help", "--h", "-h" -> true;
            default -> false;
        };
    }

    /// Moves to the next argument; false at the end.
    public boolean next() {
        if (position + 1 == arguments.size()) {
            return false;
        }
        argument = arguments.get(++position);
        return true;
    }

    /// The current argument as typed.
    public String argument() {
        return argument;
    }

    /// Whether the argument is positional: it has no leading dash, or is a lone `-`.
    public boolean isOperand() {
        return !argument.startsWith("-") || argument.length() == 1;
    }

    /// Whether the argument is `--`, which ends the flags.
    public boolean isTerminator() {
        return argument.equals("--");
    }

    /// The flag with its dashes and without its value.
    public String flag() {
        int equals = argument.indexOf('=');
        return equals < 0 ? argument : argument.substring(0, equals);
    }

    /// The flag without its dashes and its value; empty for an operand.
    public String name() {
        return isOperand() ? "" : flag().substring(argument.startsWith("--") ? 2 : 1);
    }

    /// Reads the flag's value; null if it is missing. Without `=`, a switch is `true` and any other flag consumes
    /// the next argument. Unlike in Go, that cannot be a help flag: users append one to an unfinished line.
    public @Nullable String value(boolean isSwitch) {
        int equals = argument.indexOf('=');
        if (equals >= 0 || isSwitch) {
            return equals < 0 ? "true" : argument.substring(equals + 1);
        }
        if (position + 1 == arguments.size()) {
            return null;
        }
        String value = arguments.get(++position);
        return isHelp(value) ? null : value;
    }

    /// The current argument, unless it is `--`, and all that follow.
    public List<String> rest() {
        return arguments.subList(isTerminator() ? position + 1 : position, arguments.size());
    }
}
