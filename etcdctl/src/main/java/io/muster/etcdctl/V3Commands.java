package io.muster.etcdctl;

import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.line.Arguments;
import io.muster.etcdctl.line.Arguments.BadFlag;
import io.muster.etcdctl.line.Flag;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The commands with `ETCDCTL_API=3`: snapshots of Muster clusters, and the status commands that installers call.
/// Options may stand anywhere in the line.
final class V3Commands {
    // The version whose options and output these commands have.
    private static final String VERSION = "etcdctl version: 3.4.23\nAPI version: 3.4\n";

    /// The commands of etcdctl 3 that have no v2 command of the same name.
    static final List<String> VERBS = List.of(
            "alarm",
            "check",
            "compaction",
            "defrag",
            "del",
            "endpoint",
            "lease",
            "make-mirror",
            "migrate",
            "move-leader",
            "put",
            "snapshot",
            "txn",
            "version");

    private static final Flag ALL_MEMBERS = Flag.toggle("cluster", "endpoint: use the client URLs of all members");
    private static final Flag DATA_DIR = Flag.text("data-dir", "restore: data directory (default NAME.etcd)");
    private static final Flag WAL_DIR = Flag.text("wal-dir", "restore: dedicated WAL directory");
    private static final Flag NAME = Flag.text("name", "restore: member name").withDefault("default");
    private static final Flag CLUSTER = Flag.text("initial-cluster", "restore: initial members of the new cluster")
            .withDefault("default=http://localhost:2380");
    private static final Flag TOKEN = Flag.text("initial-cluster-token", "restore: token of the new cluster")
            .withDefault("etcd-cluster");
    private static final Flag PEER_URLS = Flag.text("initial-advertise-peer-urls", "restore: peer URLs of the member")
            .withDefault("http://localhost:2380");
    private static final Flag SKIP_HASH =
            Flag.toggle("skip-hash-check", "restore: ignored; the checksum is always verified");
    private static final Flag BUMP = Flag.number(
                    "bump-revision",
                    "restore: increase the index by exactly this; if omitted, beyond all indexes used before")
            .withDefault("");
    private static final Flag MARK_COMPACTED =
            Flag.toggle("mark-compacted", "restore: watches from earlier indexes fail; implied by any increase");
    private static final List<Flag> RESTORE_FLAGS =
            List.of(DATA_DIR, WAL_DIR, NAME, CLUSTER, TOKEN, PEER_URLS, SKIP_HASH, BUMP, MARK_COMPACTED);
    private static final List<Flag> FLAGS = Stream.of(
                    V3Options.FLAGS, List.of(ALL_MEMBERS), RESTORE_FLAGS, List.of(GlobalOptions.HELP))
            .flatMap(List::stream)
            .toList();

    private final Map<String, String> env;
    private final Terminal terminal;

    V3Commands(Map<String, String> env, Terminal terminal) {
        this.env = env;
        this.terminal = terminal;
    }

    /// Whether a line that is invalid for v2 is one of these commands. etcdctl 3.4 needs no `ETCDCTL_API`.
    static boolean knows(List<String> args) {
        try {
            List<String> words = Arguments.everywhere(FLAGS, args).words();
            return words.equals(List.of("member", "list"))
                    || (!words.isEmpty()
                            && List.of("endpoint", "snapshot", "version").contains(words.getFirst()));
        } catch (BadFlag e) {
            return false;
        }
    }

    ExitCode perform(List<String> args) throws CommandFailure, InterruptedException {
        Arguments line;
        try {
            line = Arguments.everywhere(FLAGS, args).after(V3Options.variables(env));
        } catch (BadFlag e) {
            throw usage(
                    e.getMessage()
                            + "\netcdctl --help lists the supported v3 commands; for others, such as member add, set ETCDCTL_API=2");
        }
        List<String> words = line.words();
        String command = String.join(" ", words.subList(0, Math.min(2, words.size())));
        if (line.isSet(GlobalOptions.HELP)
                || List.of("", "help", "snapshot", "endpoint", "member").contains(command)) {
            terminal.out().print(help());
            return ExitCode.OK;
        }
        for (Flag flag : RESTORE_FLAGS) {
            if (line.isGiven(flag) && !command.equals("snapshot restore")) {
                throw usage("--" + flag.name() + " is only an option of snapshot restore");
            }
        }
        if (line.isGiven(ALL_MEMBERS) && !words.getFirst().equals("endpoint")) {
            throw usage("--cluster is only an option of endpoint health and endpoint status");
        }
        return switch (command) {
            case "version" -> {
                terminal.out().print(VERSION);
                yield ExitCode.OK;
            }
            case "endpoint health" -> status(line).health(line.isSet(ALL_MEMBERS));
            case "endpoint status" -> status(line).status(line.isSet(ALL_MEMBERS));
            case "member list" -> status(line).members();
            case "snapshot save" -> save(file(words), new V3Options(line, terminal));
            case "snapshot status" -> SnapshotCommands.status(file(words), line.text(V3Options.WRITE_OUT), terminal);
            case "snapshot restore" -> restore(line, file(words));
            default ->
                throw usage("unknown command \""
                        + (List.of("snapshot", "endpoint", "member").contains(words.getFirst())
                                ? command
                                : words.getFirst())
                        + "\" for ETCDCTL_API=3: see etcdctl --help, or set ETCDCTL_API=2 for the v2 commands");
        };
    }

    private V3Status status(Arguments line) throws CommandFailure {
        String format = line.text(V3Options.WRITE_OUT);
        if (line.words().size() > 2) {
            throw usage("unexpected argument '" + line.words().get(2) + "'; name members with --endpoints");
        }
        if (!List.of("simple", "json", "table", "fields").contains(format)) {
            throw usage("no such format: " + format + "; give simple, json, table or fields");
        }
        return new V3Status(new V3Options(line, terminal), format, line.isSet(V3Options.HEX), terminal);
    }

    private static String file(List<String> words) throws CommandFailure {
        if (words.size() != 3) {
            throw usage("snapshot " + words.get(1) + " expects one argument: the snapshot's file");
        }
        return words.get(2);
    }

    private ExitCode save(String file, V3Options options) throws CommandFailure {
        List<String> endpoints = options.endpoints();
        if (endpoints.size() > 1) {
            throw usage("snapshot must be requested to one selected node, not multiple [" + String.join(" ", endpoints)
                    + "]");
        }
        return SnapshotCommands.save(options.cluster(endpoints), file, terminal);
    }

    private ExitCode restore(Arguments line, String file) throws CommandFailure {
        String dataDir = line.text(DATA_DIR).isEmpty() ? line.text(NAME) + ".etcd" : line.text(DATA_DIR);
        OptionalLong bump = line.isGiven(BUMP) ? OptionalLong.of(line.number(BUMP)) : OptionalLong.empty();
        if (line.isSet(MARK_COMPACTED) && bump.equals(OptionalLong.of(0))) {
            throw usage("--mark-compacted contradicts --bump-revision 0; omit one of them");
        }
        return SnapshotCommands.restore(
                file,
                line.text(NAME),
                line.text(CLUSTER),
                line.text(TOKEN),
                List.of(line.text(PEER_URLS).split(",", -1)),
                bump,
                DataDirCommands.DataDirPaths.of(dataDir, line.text(WAL_DIR)),
                terminal);
    }

    private static CommandFailure usage(String message) {
        return new CommandFailure(ExitCode.BAD_USAGE, "Error: " + message);
    }

    private static String help() {
        return "etcdctl with ETCDCTL_API=3 checks Muster clusters, and saves and restores their snapshots.\n\n"
                + "Usage:\n   etcdctl endpoint health [options]          check that the endpoints have a quorum\n"
                + "   etcdctl endpoint status [options]          print the ID, role and Raft index of the endpoints\n"
                + "   etcdctl member list [options]              list the members\n"
                + "   etcdctl version                            print the version\n"
                + "   etcdctl snapshot save <file> [options]     save a snapshot of all keys\n"
                + "   etcdctl snapshot status <file> [options]   print a summary of a snapshot\n"
                + "   etcdctl snapshot restore <file> [options]  create a data directory for a new cluster's member\n\n"
                + "Options:\n" + Flag.table(FLAGS)
                + "\nEnvironment: "
                + V3Options.FLAGS.stream().map(V3Options::variable).collect(Collectors.joining(", ")) + ".\n";
    }
}
