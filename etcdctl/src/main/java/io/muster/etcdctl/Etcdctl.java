package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.os.HeapShare;
import io.muster.common.os.StandardOutput;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// The `etcdctl` command.
public final class Etcdctl {
    private Etcdctl() {}

    public static void main(String[] args) {
        if (!"3".equals(System.getenv("ETCDCTL_API"))) {
            prepareNumbers();
        }
        StandardOutput output = StandardOutput.install(false);
        PrintStream err = stream(FileDescriptor.err);
        int code = run(List.of(args), System.getenv(), System.in, System.out, err, true);
        // All output is flushed. `exit` would first look for a logger.
        Runtime.getRuntime().halt(output.exitCode(code));
    }

    // The first JSON parser needs these, and Java takes 20 ms to set them up. Meanwhile, a member can be asked.
    private static void prepareNumbers() {
        Thread.ofPlatform().daemon().start(() -> {
            var _ = BigDecimal.ONE.signum();
        });
    }

    /// Runs one command line inside another program. An interrupt stands for SIGTERM.
    ///
    /// @param args without the program's name
    /// @param env the source of `ETCDCTL_*` variables
    /// @return the exit code
    public static int run(
            List<String> args, Map<String, String> env, InputStream in, PrintStream out, PrintStream err) {
        return run(args, env, in, out, err, false);
    }

    private static int run(
            List<String> args,
            Map<String, String> env,
            InputStream in,
            PrintStream out,
            PrintStream err,
            boolean ownsProcess) {
        Terminal terminal = new Terminal(in, out, err, Palette.ofProcess());
        try {
            Target target = new Router(args, env, terminal, ownsProcess).choose();
            return target.perform().number();
        } catch (CommandFailure e) {
            if (!e.lines().isEmpty()) {
                terminal.printError(e.lines());
            }
            return e.code().number();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.BAD_ARGUMENTS.number();
        } catch (OutOfMemoryError e) {
            // Exports, imports and listings hold a whole directory.
            terminal.printError("Error: the data does not fit in a heap of "
                    + (HeapShare.heapBytes() >> 20)
                    + " MiB: raise it with MUSTER_JAVA_OPTS=-Xmx<size>, or name a smaller directory");
            return ExitCode.BAD_ARGUMENTS.number();
        } finally {
            out.flush();
            err.flush();
        }
    }

    static PrintStream stream(FileDescriptor descriptor) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(descriptor)), false, StandardCharsets.UTF_8);
    }
}
