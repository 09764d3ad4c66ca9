package io.muster.locksmith;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.common.flags.Flag;
import io.muster.common.os.StandardOutput;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The `locksmithctl` command.
public final class Locksmithctl {
    // The version of the original, which scripts parse.
    static final String VERSION = "0.6.2";

    private static final int BAD_USAGE = 2;

    private static final String HELP = """
            locksmithctl manages the cluster-wide reboot lock.

            Usage:
               locksmithctl [options] command [arguments]

            Commands:
            """;

    private Locksmithctl() {}

    public static void main(String[] args) {
        Machine machine = new Machine(Path.of("/"), System.getenv());
        StandardOutput output = StandardOutput.install(true);
        int code = run(List.of(args), System.getenv(), machine, System.out, System.err);
        // `exit` would first look for a logger
        Runtime.getRuntime().halt(output.exitCode(code));
    }

    /// Runs one command line.
    ///
    /// @param args without the program's name
    /// @param environment the source of `LOCKSMITHCTL_*`
    /// @return the exit code
    static int run(
            List<String> args, Map<String, String> environment, Machine machine, PrintStream out, PrintStream errors) {
        try {
            Arguments line = Arguments.leading(Options.ALL, args);
            if (line.isSet(Options.VERSION)) {
                out.println("locksmithctl version " + VERSION);
                return 0;
            }
            List<String> words = line.words();
            if (words.isEmpty() || line.isSet(Options.HELP) || words.getFirst().equals("help")) {
                return help(out);
            }
            LockVerb verb = LockVerb.named(words.getFirst()).orElse(null);
            if (verb == null) {
                return badUsage("locksmithctl: unknown subcommand: \"" + words.getFirst() + "\"", out);
            }
            Arguments rest = afterVerb(verb, words.subList(1, words.size()));
            if (rest.isSet(Options.HELP)) {
                return help(out);
            }
            if (rest.words().size() > verb.maxArguments()) {
                String surplus = rest.words().get(verb.maxArguments());
                return badUsage("unexpected argument '" + surplus + "'; use: locksmithctl " + verb.usage(), errors);
            }
            new Verbs(Options.read(line, environment, "LOCKSMITHCTL_"), machine, out, errors).run(verb, rest.words());
            return 0;
        } catch (BadFlag e) {
            return badUsage(String.valueOf(e.getMessage()), errors);
        } catch (CommandFailure e) {
            errors.println(e.lines());
            return 1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    private static Arguments afterVerb(LockVerb verb, List<String> words) throws BadFlag {
        // A negative maximum is reported as an invalid value, not as an unknown option.
        boolean negative = verb == LockVerb.SET_MAX
                && words.size() == 1
                && words.getFirst().matches("-\\d+");
        return Arguments.everywhere(List.of(Options.HELP), negative ? List.of("--", words.getFirst()) : words);
    }

    private static int help(PrintStream out) {
        out.print(HELP);
        for (LockVerb verb : LockVerb.values()) {
            out.print(verb.helpLine());
        }
        out.print("\nOptions, before the command (environment: LOCKSMITHCTL_<OPTION>):\n" + Flag.table(Options.ALL));
        return 0;
    }

    private static int badUsage(String message, PrintStream stream) {
        stream.println(message);
        stream.println("Run 'locksmithctl help' for usage.");
        return BAD_USAGE;
    }
}
