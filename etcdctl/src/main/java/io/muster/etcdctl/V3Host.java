package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.common.bytes.Utf8;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.FirstLock;
import io.muster.etcdctl.v3.Host;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Tenure;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The process, as the v3 commands see it.
final class V3Host implements Host {
    private final Map<String, String> env;
    private final Terminal terminal;
    private final boolean ownsProcess;
    private final String responder;
    private @Nullable SignalRelay signals;

    /// @param ownsProcess false when the command runs inside another program
    V3Host(Map<String, String> env, Terminal terminal, boolean ownsProcess) {
        this(env, terminal, ownsProcess, "");
    }

    V3Host(Map<String, String> env, Terminal terminal, boolean ownsProcess, String responder) {
        this.responder = responder;
        this.env = env;
        this.terminal = terminal;
        this.ownsProcess = ownsProcess;
    }

    /// The process's arguments with the bytes that Java's decoding has replaced.
    List<String> exact(List<String> args) throws CommandFailure {
        if (!ownsProcess || isAscii(String.join("", args))) {
            return args;
        }
        try {
            List<String> all = entries("cmdline");
            return all.subList(all.size() - args.size(), all.size());
        } catch (IOException e) {
            if (String.join("", args).indexOf('\uFFFD') < 0) {
                return args;
            }
            throw Invocation.usage("an argument is not UTF-8, and its bytes cannot be read: " + Reason.of(e));
        }
    }

    @Override
    public InputStream in() {
        return terminal.in();
    }

    @Override
    public PrintStream out() {
        return terminal.out();
    }

    @Override
    public void printError(String line) {
        terminal.printError(line);
    }

    @Override
    public String variable(String name) {
        String value = env.getOrDefault(name, "");
        try {
            for (String entry : ownsProcess && !isAscii(value) ? entries("environ") : List.<String>of()) {
                if (entry.startsWith(name + "=")) {
                    return entry.substring(name.length() + 1);
                }
            }
        } catch (IOException e) {
            // Without /proc, Java's decoding is the best there is.
        }
        return value;
    }

    @Override
    public String responder() {
        return responder;
    }

    @Override
    public boolean isTerminal() {
        return ownsProcess && Terminal.errorsGoToTerminal();
    }

    @Override
    public String secret(String prompt) throws CommandFailure {
        return terminal.secret(prompt);
    }

    @Override
    public List<Endpoint> discover(String domain, String name, boolean insecure) throws CommandFailure {
        return SrvEndpoints.of(domain, name, insecure);
    }

    @Override
    public void catchSignals() {
        signals = new SignalRelay(ownsProcess);
    }

    @Override
    public FirstLock firstLock(Invocation run, @Nullable String proposal, long ttlSeconds) throws CommandFailure {
        boolean chosen = !variable("ETCDCTL_API").isEmpty();
        return new V2Lock(run, chosen ? null : HoldVerbs.ofV3(run.words().getFirst(), proposal, ttlSeconds), terminal);
    }

    @Override
    public void defragment(String dataDir) throws CommandFailure {
        DefragVerb.run(dataDir, terminal);
    }

    @Override
    public ExitCode run(List<String> program, Map<String, String> variables)
            throws CommandFailure, InterruptedException {
        return new ExitCode(start(program, variables).waitFor());
    }

    @Override
    public ExitCode supervise(List<String> program, Map<String, String> variables, String what, Tenure tenure)
            throws CommandFailure, InterruptedException {
        Holding holding = new Holding(Objects.requireNonNull(signals), new ProcessTree(ownsProcess), true, terminal);
        Process process = start(program, variables);
        try {
            return holding.supervise(what, tenure, process);
        } catch (CommandFailure e) {
            throw Invocation.failure(ExitCode.BAD_ARGUMENTS, "session expired");
        }
    }

    private static Process start(List<String> program, Map<String, String> variables)
            throws CommandFailure, InterruptedException {
        return UserProgram.start(program, variables, Redirect.from(new File("/dev/null")));
    }

    private static boolean isAscii(String text) {
        return StandardCharsets.US_ASCII.newEncoder().canEncode(text);
    }

    // Each entry of these files ends with a NUL byte.
    private static List<String> entries(String file) throws IOException {
        List<String> parts = List.of(
                Utf8.decode(Files.readAllBytes(Path.of("/proc/self", file))).split("\0", -1));
        return parts.subList(0, parts.size() - 1);
    }
}
