package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.util.Map;

/// The run of one command against one cluster.
final class Session {
    private final GlobalOptions options;
    private final Terminal terminal;
    private final Cluster cluster;

    Session(GlobalOptions options, Terminal terminal) {
        this.options = options;
        this.terminal = terminal;
        this.cluster = new Cluster(
                options.endpoints(),
                options.timeout(),
                options.tls(),
                options.totalTimeout(),
                options.credentials(),
                options.debug()
                        ? (request, endpoint) -> terminal.printError("cURL Command: " + request.asCurl(endpoint))
                        : Cluster.Trace.NONE);
    }

    ExitCode perform(Subcommand subcommand) throws CommandFailure, InterruptedException {
        if (options.sync() && subcommand.wantsAllMembers()) {
            debug("start to sync cluster using endpoints(", ",", ")");
            learnMembers();
            debug("got endpoints(", ",", ") after sync");
        }
        debug("Cluster-Endpoints: ", ", ", "");
        return subcommand.perform(this);
    }

    private void learnMembers() throws CommandFailure {
        try {
            EndpointSync.run(cluster);
        } catch (CommandFailure e) {
            if (e.code().equals(ExitCode.NO_CONNECTION) && options.urlWarning().isPresent()) {
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS, options.urlWarning().get());
            }
            throw e;
        }
    }

    KeyCommands keys() {
        return new KeyCommands(cluster, output());
    }

    WatchCommands watches() {
        return new WatchCommands(cluster, output());
    }

    /// Waits for what the user wants, holds it, and gives it back.
    ExitCode hold(HoldVerbs wanted) throws CommandFailure, InterruptedException {
        Row row = new Row(cluster, wanted.directory(), wanted.ttl(), terminal);
        try (var _ = new InterruptCleanup();
                Presence turn = row.awaitTurn(wanted.value())) {
            Holding holding = new Holding(turn, terminal);
            if (wanted.program().isEmpty()) {
                terminal.printLine(turn.node().key().path());
                return holding.hold(wanted.what());
            }
            Node held = turn.node();
            Map<String, String> variables = Map.of(
                    "ETCD_LOCK_KEY", held.key().path(),
                    "ETCD_LOCK_INDEX", Long.toUnsignedString(held.createdIndex()));
            return holding.run(wanted.what(), wanted.program(), variables);
        }
    }

    ExitCode show(HoldVerbs.Leader wanted) throws CommandFailure {
        Row row = new Row(cluster, wanted.directory(), Duration.ZERO, terminal);
        Node leader = row.holder()
                .orElseThrow(() -> CommandFailure.error(
                        ExitCode.SERVER_ERROR, "nobody leads " + wanted.election() + ": add a value to stand for it"));
        terminal.printLine(String.valueOf(leader.value()));
        return ExitCode.OK;
    }

    ExitCode register(RegisterVerb wanted) throws CommandFailure {
        try (var _ = new InterruptCleanup()) {
            return wanted.run(cluster, options.tls(), terminal);
        }
    }

    ExitCode pop(QueueVerbs.Pop wanted) throws CommandFailure, InterruptedException {
        QueueTaker taker = new QueueTaker(cluster, wanted.queue(), wanted.ttl(), terminal);
        try (var _ = new InterruptCleanup()) {
            return taker.take(wanted.program());
        }
    }

    DataDirCommands dataDirs() {
        return new DataDirCommands(terminal);
    }

    /// Follows an old member, whose API is asked only if the user named it.
    ExitCode follow(DataDirCommands.DataDirPaths from) throws CommandFailure, InterruptedException {
        return dataDirs().follow(new Following(from, options.isNamed() ? new OldServer(cluster) : null, terminal));
    }

    ImportExport transfer() {
        return new ImportExport(cluster, terminal);
    }

    ExitCode show(String text) {
        terminal.out().print(text);
        return ExitCode.OK;
    }

    MemberCommands members() {
        return new MemberCommands(new AdminClient(cluster), terminal);
    }

    AccessControl access() {
        return new AccessControl(new AdminClient(cluster), terminal);
    }

    ClusterHealth health() {
        return new ClusterHealth(cluster, terminal);
    }

    private Output output() {
        return new Output(options.output(), terminal);
    }

    private void debug(String before, String separator, String after) {
        if (options.debug()) {
            terminal.printError(before + cluster.list(separator) + after);
        }
    }
}
