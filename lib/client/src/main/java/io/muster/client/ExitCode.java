package io.muster.client;

/// The exit code of the program. Besides those named here, it can be that of a program it has run.
public record ExitCode(int number) {
    public static final ExitCode OK = new ExitCode(0);
    /// Invalid arguments, and every error of a command on members.
    public static final ExitCode BAD_ARGUMENTS = new ExitCode(1);
    /// No member was reachable for the sync of endpoints.
    public static final ExitCode NO_CONNECTION = new ExitCode(2);
    /// The server rejected the command, or no member answered it.
    public static final ExitCode SERVER_ERROR = new ExitCode(4);

    public static final ExitCode CLUSTER_UNHEALTHY = new ExitCode(5);
    /// A salvage has lost data, or would lose some.
    public static final ExitCode DATA_LOST = new ExitCode(6);

    /// Invalid arguments of a command with `ETCDCTL_API=3`.
    public static final ExitCode BAD_USAGE = new ExitCode(128);
}
