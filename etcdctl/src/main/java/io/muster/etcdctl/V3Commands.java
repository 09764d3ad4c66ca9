package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.Endpoint;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.TlsOptions;
import io.muster.etcdctl.line.Arguments;
import io.muster.etcdctl.line.Arguments.BadFlag;
import io.muster.etcdctl.line.Flag;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The commands with `ETCDCTL_API=3`. There is only `snapshot`, for snapshots of our own servers. Options may
/// stand anywhere in the line.
final class V3Commands {
    private static final Flag ENDPOINTS =
            Flag.text("endpoints", "client URL of a single member").withDefault("127.0.0.1:2379");
    private static final Flag WRITE_OUT = Flag.text("write-out", "status format: simple, json, table or fields")
            .withLetter("w")
            .withDefault("simple");
    private static final Flag USER = Flag.text("user", "user[:password]; prompts for the password if omitted");
    private static final Flag CERT = Flag.text("cert", "PEM client certificate for TLS");
    private static final Flag KEY = Flag.text("key", "PEM client key; may be the certificate file");
    private static final Flag CA_CERT = Flag.text("cacert", "PEM CA bundle that verifies server certificates");
    private static final Flag DIAL_TIMEOUT = Flag.duration("dial-timeout", "2s", "connection timeout");
    private static final Flag DATA_DIR = Flag.text("data-dir", "restore: data directory (default NAME.etcd)");
    private static final Flag WAL_DIR = Flag.text("wal-dir", "restore: dedicated WAL directory");
    private static final Flag NAME = Flag.text("name", "restore: member name").withDefault("default");
    private static final Flag CLUSTER = Flag.text("initial-cluster", "restore: initial members of the new cluster")
            .withDefault("default=http://localhost:2380");
    private static final Flag TOKEN = Flag.text("initial-cluster-token", "restore: token of the new cluster")
            .withDefault("etcd-cluster");
    private static final Flag PEER_URLS = Flag.text("initial-advertise-peer-urls", "restore: peer URLs of the member")
            .withDefault("http://localhost:2380");
    private static final List<Flag> FLAGS = List.of(
            ENDPOINTS,
            WRITE_OUT,
            USER,
            CERT,
            KEY,
            CA_CERT,
            DIAL_TIMEOUT,
            DATA_DIR,
            WAL_DIR,
            NAME,
            CLUSTER,
            TOKEN,
            PEER_URLS,
            GlobalOptions.HELP);

    private final Map<String, String> env;
    private final Terminal terminal;

    V3Commands(Map<String, String> env, Terminal terminal) {
        this.env = env;
        this.terminal = terminal;
    }

    ExitCode perform(List<String> args) throws CommandFailure, InterruptedException {
        Arguments line;
        try {
            line = Arguments.everywhere(FLAGS, args);
        } catch (BadFlag e) {
            throw new CommandFailure(ExitCode.BAD_USAGE, "Error: " + e.getMessage());
        }
        List<String> words = line.words();
        if (line.isSet(GlobalOptions.HELP) || words.isEmpty() || words.equals(List.of("snapshot"))) {
            terminal.out().print(help());
            return ExitCode.OK;
        }
        if (!words.getFirst().equals("snapshot")) {
            throw new CommandFailure(
                    ExitCode.BAD_USAGE,
                    "Error: unknown command \"" + words.getFirst()
                            + "\" for ETCDCTL_API=3: it has snapshot save, status"
                            + " and restore only; set ETCDCTL_API=2 for the v2 keyspace");
        }
        if (words.size() != 3) {
            throw new CommandFailure(
                    ExitCode.BAD_USAGE,
                    "Error: snapshot " + words.get(1) + " expects one argument: the snapshot's file");
        }
        for (Flag flag : List.of(DATA_DIR, WAL_DIR, NAME, CLUSTER, TOKEN, PEER_URLS)) {
            if (line.isGiven(flag) && !words.get(1).equals("restore")) {
                throw new CommandFailure(
                        ExitCode.BAD_USAGE, "Error: --" + flag.name() + " is only an option of snapshot restore");
            }
        }
        String file = words.get(2);
        return switch (words.get(1)) {
            case "save" -> SnapshotCommands.save(cluster(line), file, terminal);
            case "status" -> SnapshotCommands.status(file, line.text(WRITE_OUT), terminal);
            case "restore" -> restore(line, file);
            default ->
                throw new CommandFailure(
                        ExitCode.BAD_USAGE,
                        "Error: unknown command \"" + words.get(1) + "\" for snapshot: it has save, status, restore");
        };
    }

    private ExitCode restore(Arguments line, String file) throws CommandFailure {
        String dataDir = line.text(DATA_DIR).isEmpty() ? line.text(NAME) + ".etcd" : line.text(DATA_DIR);
        return SnapshotCommands.restore(
                file,
                line.text(NAME),
                line.text(CLUSTER),
                line.text(TOKEN),
                List.of(line.text(PEER_URLS).split(",", -1)),
                DataDirCommands.DataDirPaths.of(dataDir, line.text(WAL_DIR)),
                terminal);
    }

    private Cluster cluster(Arguments line) throws CommandFailure {
        String given = optionOrVariable(line, ENDPOINTS);
        if (given.indexOf(',') >= 0) {
            throw new CommandFailure(
                    ExitCode.BAD_USAGE,
                    "Error: snapshot must be requested to one selected node, not multiple [" + given.replace(',', ' ')
                            + "]");
        }
        TlsOptions tls;
        List<Endpoint> endpoints = new ArrayList<>();
        try {
            tls = new TlsOptions(
                    optionOrVariable(line, CERT), optionOrVariable(line, KEY), optionOrVariable(line, CA_CERT));
            boolean secure = !optionOrVariable(line, CERT).isEmpty()
                    || !optionOrVariable(line, CA_CERT).isEmpty();
            endpoints.add(Endpoint.parse(given.contains("://") ? given : (secure ? "https://" : "http://") + given));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.BAD_USAGE, "Error: " + e.getMessage());
        }
        return new Cluster(
                endpoints,
                line.duration(DIAL_TIMEOUT),
                tls,
                line.duration(DIAL_TIMEOUT),
                GlobalOptions.credentials(optionOrVariable(line, USER), terminal),
                Cluster.Trace.NONE);
    }

    // A variable wins over the default.
    private String optionOrVariable(Arguments line, Flag flag) {
        String variable = "ETCDCTL_" + flag.name().replace('-', '_').toUpperCase(Locale.ROOT);
        String given = line.text(flag);
        return given.equals(flag.defaultValue()) ? env.getOrDefault(variable, given) : given;
    }

    private static String help() {
        return "etcdctl with ETCDCTL_API=3 saves and restores snapshots of Muster clusters.\n\n"
                + "Usage:\n   etcdctl snapshot save <file> [options]     save a snapshot of all keys\n"
                + "   etcdctl snapshot status <file> [options]   print a summary of a snapshot\n"
                + "   etcdctl snapshot restore <file> [options]  create a data directory for a new cluster's member\n\n"
                + "Options:\n" + Flag.table(FLAGS)
                + "\nEnvironment: ETCDCTL_ENDPOINTS, ETCDCTL_USER, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_CACERT.\n";
    }
}
