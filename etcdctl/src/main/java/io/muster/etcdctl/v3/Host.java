package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The process in which a command runs.
public interface Host {
    InputStream in();

    PrintStream out();

    /// Prints a line on standard error.
    void printError(String line);

    /// The value of an environment variable; empty if it is unset.
    String variable(String name);

    /// Whether a person reads standard error, who may get hints that would disturb a script.
    boolean isTerminal();

    /// Asks for a secret without showing it.
    String secret(String prompt) throws CommandFailure;

    /// The endpoints in a domain's SRV records.
    ///
    /// @param insecure whether to include those without TLS
    List<Endpoint> discover(String domain, String name, boolean insecure) throws CommandFailure;

    /// From here on, terminating signals interrupt the calling thread instead of ending the process.
    void catchSignals();

    /// The v2 lock that belongs to the v3 lock or election which `run` names first.
    ///
    /// @param proposal null for a lock
    FirstLock firstLock(Invocation run, @Nullable String proposal, long ttlSeconds) throws CommandFailure;

    /// Defragments the data directory of a stopped member.
    void defragment(String dataDir) throws CommandFailure;

    /// Runs a program without input, and returns its exit code.
    ExitCode run(List<String> program, Map<String, String> variables) throws CommandFailure, InterruptedException;

    /// Runs a program while a lock is held. It receives this process's signals, and is ended if the lock is lost.
    ///
    /// @param what the lock's name in messages
    ExitCode supervise(List<String> program, Map<String, String> variables, String what, Tenure tenure)
            throws CommandFailure, InterruptedException;

    /// The URL of the endpoint that responded while the API was chosen; empty for none.
    String responder();
}
