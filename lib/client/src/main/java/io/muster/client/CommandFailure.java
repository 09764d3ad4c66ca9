package io.muster.client;

/// The failure of a command, with its message and its exit code.
public final class CommandFailure extends Exception {
    private final ExitCode code;

    /// Fails with a message.
    ///
    /// @param lines the complete text for standard error, without the last newline
    public CommandFailure(ExitCode code, String lines) {
        super(lines);
        this.code = code;
    }

    /// A message as commands on keys print it: `Error:  …`.
    public static CommandFailure error(ExitCode code, String message) {
        return new CommandFailure(code, "Error:  " + message);
    }

    public ExitCode code() {
        return code;
    }

    public String lines() {
        return String.valueOf(getMessage());
    }
}
