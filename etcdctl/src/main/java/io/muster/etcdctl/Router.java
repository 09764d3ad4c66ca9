package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.common.flags.Flag;
import io.muster.common.flags.FlagScanner;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Decides which API a command line is for. It may ask the cluster, but it runs no command.
final class Router {
    // The version of the original, which scripts parse. `etcd --version` prints our own.
    private static final String VERSION = "etcdctl version 2.3.8\n";

    // The verbs of these groups count their arguments themselves, with the messages of 2.3.8.
    private static final Set<String> SELF_CHECKING = Set.of("member", "user", "role", "auth");

    // etcdctl 3 waits for a member without limit in these commands.
    private static final Set<String> WAITING = Set.of("lock", "elect", "watch");

    // As in the v2 commands of etcdctl 3.4.
    private static final ExitCode UNKNOWN_COMMAND = new ExitCode(3);

    private final List<String> args;
    private final Map<String, String> env;
    private final Terminal terminal;
    private final boolean ownsProcess;
    private boolean copiesDataDir;
    private String responder = "";

    Router(List<String> args, Map<String, String> env, Terminal terminal, boolean ownsProcess) {
        this.args = args;
        this.ownsProcess = ownsProcess;
        this.env = env;
        this.terminal = terminal;
    }

    /// @throws CommandFailure if the line is invalid, or the cluster must be asked and cannot be
    Target choose() throws CommandFailure, InterruptedException {
        // On its own, `backup` is the command for a data directory. Its subcommands belong to neither API.
        String backup = args.contains("backup") ? v3Program().path(BackupVerbs.beforeBackupDir(args)) : "";
        if (backup.startsWith("backup ") || "3".equals(env.get("ETCDCTL_API"))) {
            return v3();
        }
        copiesDataDir = backup.equals("backup");
        Arguments line;
        try {
            line = Arguments.leading(GlobalOptions.FLAGS, args);
        } catch (BadFlag e) {
            if (SecretVerbs.GROUPS.contains(v3Program().firstWord(args))) {
                return SecretVerbs.target(List.of(), exact(args), env, terminal);
            }
            return isV3(e) ? v3() : incorrectUsage(e, Help.program(V3Verbs.all(terminal)), "-timeout");
        }
        if (line.isSet(GlobalOptions.VERSION)) {
            return show(VERSION);
        }
        List<String> words = line.words();
        if (line.isSet(GlobalOptions.HELP) || words.isEmpty()) {
            return help(List.of());
        }
        return switch (words.getFirst()) {
            case "help", "h" -> help(words.subList(1, words.size()));
            case "audit", "cert", "clients", "limit", "reserved", "secret" ->
                SecretVerbs.target(args.subList(0, args.size() - words.size()), exact(words), env, terminal);
            default -> verb(line, words, VerbTable.ALL, "");
        };
    }

    private Target v3() throws CommandFailure {
        return new Target.V3(v3Program(), exact(args));
    }

    private List<String> exact(List<String> lastArgs) throws CommandFailure {
        return new V3Host(env, terminal, ownsProcess).exact(lastArgs);
    }

    private V3Program v3Program() {
        return V3Verbs.program(terminal, new V3Host(env, terminal, ownsProcess, responder));
    }

    private boolean mayBeV3() {
        return !copiesDataDir && env.getOrDefault("ETCDCTL_API", "").isEmpty();
    }

    private boolean hasV3Variable() {
        for (String name : mayBeV3() ? GlobalOptions.otherVariables(env) : List.<String>of()) {
            if (v3Program().reads(name)) {
                return true;
            }
        }
        return false;
    }

    // A misplaced option of a v2 line must not make it act on v3's keys or users.
    private boolean isV3(BadFlag rejected) throws InterruptedException {
        return mayBeV3() && (v3Program().accepts(args, rejected) || clusterMeansV3(false));
    }

    /// Whether to run a line that v2 rejects as v3.
    ///
    /// @param despiteV2 whether to do so even if the cluster uses both APIs
    private boolean clusterMeansV3(boolean despiteV2) throws InterruptedException {
        if (!mayBeV3() || !v3Program().parses(args)) {
            return false;
        }
        if (hasV3Variable()) {
            return true;
        }
        // v3 would ignore v2's variable for the endpoints, and reach another cluster.
        if (GlobalOptions.hasV2Variable(env)) {
            return false;
        }
        try (Invocation run = v3Program().open(args)) {
            Cluster cluster = run.options().cluster(run.options().endpoints()).racing();
            ApiProbe probe = ApiProbe.forV3Line(
                    cluster, MemberWait.await(cluster, retryEnd(run), asked -> GrpcOnly.is(asked, run), terminal));
            responder = cluster.preferred().url();
            return probe.demandsV3()
                    || probe.suggestsV3()
                    || (despiteV2 && probe.use().usesV3());
        } catch (ClusterUnavailable | CommandFailure e) {
            return false;
        }
    }

    private Deadline retryEnd(Invocation run) throws CommandFailure {
        // Missing arguments are an error in both APIs, which is not worth a wait.
        if (run.words().isEmpty()) {
            return Deadline.in(Duration.ZERO);
        }
        return WAITING.contains(v3Program().path(args)) && !run.options().hasTimeout()
                ? Deadline.NONE
                : Deadline.in(run.options().commandTimeout());
    }

    private Target unknown(String word, ExitCode codeOfV2) throws CommandFailure {
        String message = "No help topic for '" + word + "'";
        if (mayBeV3()) {
            throw new CommandFailure(UNKNOWN_COMMAND, message);
        }
        return new Target.Text(terminal, message + "\n", codeOfV2);
    }

    private Target verb(Arguments globals, List<String> words, List<Verb> verbs, String path)
            throws CommandFailure, InterruptedException {
        String name = words.getFirst();
        List<String> rest = words.subList(1, words.size());
        Verb verb = Verb.named(name, verbs);
        if (verb == null) {
            boolean known = v3Program().knows(List.of((path + name).split(" ", -1)));
            if (known && mayBeV3()) {
                return v3();
            }
            if (known) {
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS,
                        "Error: " + path + name
                                + " is not a v2 command; ETCDCTL_API=3 etcdctl --help lists the supported v3 commands");
            }
            // Exit code 0 is that of 2.3.8, but `auth enabel` must not look like a success.
            return unknown(name, path.isEmpty() ? ExitCode.OK : ExitCode.BAD_ARGUMENTS);
        }
        if (verb instanceof Verb.Group group) {
            return rest.isEmpty() || isHelp(rest.getFirst())
                    ? show(Help.verb(path + name, group))
                    : verb(globals, rest, group.verbs(), path + name + " ");
        }
        return leaf(globals, (Verb.Leaf) verb, rest, path + name);
    }

    private Target leaf(Arguments globals, Verb.Leaf leaf, List<String> rest, String path)
            throws CommandFailure, InterruptedException {
        List<Flag> flags = new ArrayList<>(leaf.flags());
        flags.add(GlobalOptions.HELP);
        flags.addAll(GlobalOptions.ANYWHERE);
        Operands operands = Operands.of(leaf.usage());
        Arguments line;
        try {
            line = Arguments.ofVerb(flags, rest, operands.programAt());
            operands.refuseUnknownFlags(line);
        } catch (BadFlag e) {
            return isV3(e) || isV3WithLateDebug(globals, leaf, rest)
                    ? v3()
                    : incorrectUsage(e, Help.verb(path, leaf), "-v");
        }
        ArgumentEncoding.check(args, ownsProcess);
        if (line.isSet(GlobalOptions.HELP)) {
            return hasV3Variable() && v3Program().parses(args) ? v3() : show(Help.verb(path, leaf));
        }
        GlobalOptions options;
        Subcommand subcommand;
        try {
            if (!SELF_CHECKING.contains(globals.words().getFirst())) {
                Operands.refuseSurplus(line, operands.max(), path);
            }
            options = GlobalOptions.read(line.after(globals), env, terminal);
            subcommand = leaf.reader().read(line, terminal);
        } catch (CommandFailure e) {
            if (clusterMeansV3(true)) {
                return v3();
            }
            throw e;
        }
        // A cursor must not advance past events that an unknown format leaves unprinted.
        if (subcommand instanceof Subcommand.Change
                || (subcommand instanceof Subcommand.Watch watch && watch.cursor() != null)) {
            Output.requireKnown(options.output());
        }
        // Only its v3 form reads v3's variables for TLS.
        if (subcommand instanceof RecoveryVerbs.Examine
                && hasV3Variable()
                && !hasV2Option(line, leaf)
                && !GlobalOptions.hasV2Variable(env)
                && v3Program().parses(args)) {
            return v3();
        }
        if (!mayBeV3() || !ApiChoice.isInBoth(subcommand)) {
            return new Session(options, terminal, ownsProcess, null).choose(subcommand);
        }
        // v3's `elect` runs no program.
        boolean onlyV2 = hasV2Option(line, leaf)
                || (line.isGiven(GlobalOptions.DISCOVERY_SRV) && args.contains("-D"))
                || (path.equals("elect")
                        && subcommand instanceof HoldVerbs hold
                        && !hold.program().isEmpty());
        V3Line v3 = new V3Line(args, line.words(), onlyV2, options, env, terminal, ownsProcess, responder);
        return !onlyV2 && hasV3Variable()
                ? new Target.V3Form(v3, subcommand, true)
                : new Session(options, terminal, ownsProcess, v3).choose(subcommand);
    }

    // Only v3 accepts `--debug` after the command. The line is v3 if it would be without that option.
    private boolean isV3WithLateDebug(Arguments globals, Verb.Leaf leaf, List<String> rest)
            throws InterruptedException {
        if (!mayBeV3() || GlobalOptions.hasV2Variable(env) || !v3Program().parses(args)) {
            return false;
        }
        List<Flag> flags = new ArrayList<>(leaf.flags());
        flags.addAll(GlobalOptions.ALSO_IN_V3);
        Operands operands = Operands.of(leaf.usage());
        try {
            Arguments line = Arguments.ofVerb(flags, rest, operands.programAt());
            operands.refuseUnknownFlags(line);
            Operands.refuseSurplus(line, operands.max(), leaf.name());
            GlobalOptions options = GlobalOptions.read(line.after(globals), env, terminal);
            Subcommand subcommand = leaf.reader().read(line, terminal);
            V3Line v3 = new V3Line(args, line.words(), false, options, env, terminal, ownsProcess, responder);
            return ApiChoice.isInBoth(subcommand)
                    && new Session(options, terminal, ownsProcess, v3).choosesV3(subcommand);
        } catch (BadFlag e) {
            return false;
        } catch (CommandFailure e) {
            return clusterMeansV3(true);
        }
    }

    // By name, since comparing records is slow at first.
    private static boolean hasV2Option(Arguments line, Verb.Leaf leaf) {
        List<Flag> flags = new ArrayList<>(GlobalOptions.FLAGS);
        flags.addAll(leaf.flags());
        for (Flag flag : flags) {
            if (line.isGiven(flag)
                    && Flag.named(GlobalOptions.ALSO_IN_V3, flag.name()) == null
                    && !(leaf.name().equals("lock") && flag.name().equals(HoldVerbs.TTL.name()))) {
                return true;
            }
        }
        return false;
    }

    private Target help(List<String> words) throws CommandFailure {
        if (hasV3Variable() && (words.isEmpty() || v3Program().knows(words))) {
            return v3Help(words);
        }
        List<Verb> verbs = VerbTable.ALL;
        String text = "";
        String path = "";
        for (String word : words) {
            if (isHelp(word)) {
                continue;
            }
            Verb verb = Verb.named(word, verbs);
            if (verb == null) {
                boolean inV3 = mayBeV3() || SecretVerbs.GROUPS.contains(word);
                return inV3 && v3Program().knows(words) ? v3Help(words) : unknown(word, ExitCode.OK);
            }
            path = path.isEmpty() ? word : path + " " + word;
            text = Help.verb(path, verb);
            verbs = verb instanceof Verb.Group group ? group.verbs() : List.of();
        }
        return show(path.isEmpty() ? Help.program(V3Verbs.all(terminal)) : text);
    }

    private Target v3Help(List<String> words) {
        return new Target.V3(
                v3Program(), Stream.concat(Stream.of("--help"), words.stream()).toList());
    }

    /// Reports on standard output, like 2.3.8. That version always exits with 0, which hides the error from scripts.
    ///
    /// @param compatibleFlag the one flag that keeps exit code 0 in the commands of that version
    private Target incorrectUsage(BadFlag fault, String help, String compatibleFlag) {
        ExitCode code = fault.word().equals(compatibleFlag) && OriginalLine.matches(args)
                ? ExitCode.OK
                : ExitCode.BAD_ARGUMENTS;
        return new Target.Text(terminal, "Incorrect Usage.\n\n" + fault.getMessage() + "\n\n" + help, code);
    }

    private Target show(String text) {
        return new Target.Text(terminal, text, ExitCode.OK);
    }

    private static boolean isHelp(String word) {
        return word.equals("help") || word.equals("h") || FlagScanner.isHelp(word);
    }
}
