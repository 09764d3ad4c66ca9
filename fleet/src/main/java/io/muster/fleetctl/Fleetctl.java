package io.muster.fleetctl;

import io.muster.common.flags.Flag;
import io.muster.common.os.StandardOutput;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The `fleetctl` command.
public final class Fleetctl {
    // The version of the original, which scripts parse.
    private static final String VERSION = "fleetctl version v1.0.0\n";

    private Fleetctl() {}

    public static void main(String[] args) {
        StandardOutput output = StandardOutput.install(false);
        var err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        int code = run(List.of(args), System.getenv(), System.in, System.out, err, Path.of("/etc/machine-id"));
        // All output is flushed. `exit` would first look for a logger.
        Runtime.getRuntime().halt(output.exitCode(code));
    }

    /// Runs one command line.
    ///
    /// @param args without the program's name
    /// @param env the source of `FLEETCTL_*` variables and of `PATH`
    /// @param machineId the file with the id of this machine
    /// @return the exit code
    public static int run(
            List<String> args,
            Map<String, String> env,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Path machineId) {
        return run(args, env, in, out, err, machineId, WaitClock.SYSTEM);
    }

    static int run(
            List<String> args,
            Map<String, String> env,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Path machineId,
            WaitClock clock) {
        try {
            int code = perform(args, new Programs(env), in, out, err, machineId, clock);
            // A list that nobody could read to its end is no success.
            return code == 0 && out.checkError() ? 1 : code;
        } catch (CommandFailure e) {
            err.println(e.getMessage());
            return 1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        } finally {
            out.flush();
            err.flush();
        }
    }

    private static int perform(
            List<String> args,
            Programs programs,
            InputStream in,
            PrintStream out,
            PrintStream err,
            Path machineId,
            WaitClock clock)
            throws CommandFailure, InterruptedException {
        OptionValues line = OptionValues.leading(programs.env(), Options.GLOBAL, args);
        List<String> rest = line.words();
        if (line.isSet(Options.VERSION)) {
            return show(out, VERSION);
        }
        if (rest.isEmpty()) {
            return show(out, VerbTable.help());
        }
        String word = rest.getFirst();
        if (word.equals("version")) {
            line = line.afterVerb(Options.GLOBAL, false);
            refuseSurplus(line, 0, word);
            return show(out, line.isSet(Options.HELP) ? VerbTable.help() : VERSION);
        }
        if (word.equals("help")) {
            line = line.afterVerb(Options.GLOBAL, false);
            refuseSurplus(line, 1, "help [COMMAND]");
            List<String> topic = line.words();
            return show(out, topic.isEmpty() ? VerbTable.help() : VerbTable.help(VerbTable.named(topic.getFirst())));
        }
        Verb verb = VerbTable.named(word);
        List<Flag> flags = new ArrayList<>(verb.flags());
        flags.addAll(Options.GLOBAL);
        line = line.afterVerb(flags, verb.endsWithCommand());
        if (line.isSet(Options.HELP)) {
            return show(out, VerbTable.help(verb));
        }
        if (line.isSet(Options.VERSION)) {
            return show(out, VERSION);
        }
        line.validate(flags);
        if (verb.words().equals("UNIT") && line.words().size() > 1) {
            // fleet's own message
            throw new CommandFailure("One unit file must be provided");
        }
        refuseSurplus(line, verb.maxWords(), verb.name() + " [OPTION...] " + verb.words());
        try {
            return verb.action().run(Session.open(line, programs, in, out, err, machineId, clock));
        } catch (FleetAway e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new CommandFailure("Error " + verb.doing() + ": " + e.getMessage());
        }
    }

    private static void refuseSurplus(OptionValues line, int max, String usage) throws CommandFailure {
        if (line.words().size() > max) {
            throw new CommandFailure(
                    "unexpected argument \"" + line.words().get(max) + "\"\nUsage: fleetctl " + usage.strip());
        }
    }

    private static int show(PrintStream out, String text) {
        out.print(text);
        return 0;
    }
}
