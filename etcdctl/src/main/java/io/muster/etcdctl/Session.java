package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.net.Deadline;
import io.muster.keyspace.Read;

/// The run of one command against one cluster.
final class Session {
    private final GlobalOptions options;
    private final Terminal terminal;
    private final Cluster cluster;
    private final boolean ownsProcess;

    /// @param ownsProcess false when the command runs inside another program
    Session(GlobalOptions options, Terminal terminal, boolean ownsProcess) {
        this.ownsProcess = ownsProcess;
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
            learnMembers(subcommand.retryEnd(options.totalTimeout()));
            debug("got endpoints(", ",", ") after sync");
        }
        debug("Cluster-Endpoints: ", ", ", "");
        return subcommand.perform(this);
    }

    private void learnMembers(Deadline retryEnd) throws CommandFailure, InterruptedException {
        while (true) {
            try {
                EndpointSync.run(cluster);
                return;
            } catch (CommandFailure e) {
                if (!e.code().equals(ExitCode.NO_CONNECTION)) {
                    throw e;
                }
                if (retryEnd.hasPassed()) {
                    throw options.urlWarning().isPresent()
                            ? new CommandFailure(
                                    ExitCode.BAD_ARGUMENTS, options.urlWarning().get())
                            : e;
                }
                Thread.sleep(RetryingClient.PAUSE);
            }
        }
    }

    KeyCommands keys() {
        return new KeyCommands(cluster, output());
    }

    ExitCode get(Read read) throws CommandFailure {
        try {
            return keys().get(read);
        } catch (CommandFailure e) {
            if (!e.lines().startsWith("Error:  100:") || !ownsProcess || !Terminal.errorsGoToTerminal()) {
                throw e;
            }
            throw new CommandFailure(
                    e.code(), e.lines() + V3Hint.forMissing(read.key().toString(), cluster));
        }
    }

    WatchCommands watches() {
        return new WatchCommands(cluster, output());
    }

    Recipes recipes() {
        return new Recipes(cluster, options, terminal, ownsProcess);
    }

    DataDirCommands dataDirs() {
        return new DataDirCommands(terminal);
    }

    /// Follows an old member, whose API is asked only if the user named it.
    ExitCode follow(DataDirCommands.DataDirPaths from) throws CommandFailure, InterruptedException {
        return dataDirs().follow(new Following(from, options.isNamed() ? new OldServer(cluster) : null, terminal));
    }

    Exporter exporter() {
        return new Exporter(cluster, terminal);
    }

    Importer importer() {
        return new Importer(cluster, terminal);
    }

    ExitCode show(String text) {
        terminal.out().print(text);
        return ExitCode.OK;
    }

    ExitCode complete(String shell) throws CommandFailure {
        terminal.out().print(Completion.script(shell, V3Verbs.all(terminal)));
        return ExitCode.OK;
    }

    MemberCommands members() {
        return new MemberCommands(new AdminClient(cluster), terminal);
    }

    AccessControl access() {
        return new AccessControl(new AdminClient(cluster), terminal);
    }

    ExitCode doctor() throws CommandFailure, InterruptedException {
        return new DoctorCommand(cluster, terminal).run(options.output());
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
