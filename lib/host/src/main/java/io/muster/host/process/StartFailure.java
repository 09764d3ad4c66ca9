package io.muster.host.process;

import java.util.List;

/// The failure to start a server for reasons that the user can fix. Each line names the value and the remedy.
/// The program prints the lines and exits with [#exitCode()], without a stack trace.
public final class StartFailure extends Exception {
    private static final long serialVersionUID = 1L;

    /// The exit code for an unknown flag or a malformed value.
    public static final int USAGE = 2;

    /// The exit code for everything else: contradictory values, a port in use, another member's data
    /// directory.
    public static final int REFUSED = 1;

    private final int exitCode;

    public StartFailure(int exitCode, List<String> lines) {
        super(String.join("\n", lines));
        this.exitCode = exitCode;
    }

    public StartFailure(String line) {
        this(REFUSED, List.of(line));
    }

    public StartFailure(String line, Throwable cause) {
        super(line, cause);
        this.exitCode = REFUSED;
    }

    /// The exit code of the process; never 0.
    public int exitCode() {
        return exitCode;
    }
}
