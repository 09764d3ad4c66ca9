package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.TlsOptions;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.ApiUse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The run of one command against one cluster.
final class Session {
    private final GlobalOptions options;
    private final Terminal terminal;
    private final Cluster cluster;
    private final boolean ownsProcess;
    private @Nullable V3Line v3;
    private final boolean bare;
    // Empty if the line is for v2 whatever the cluster has.
    private Optional<ApiUse> use = Optional.empty();
    private boolean sharesUsers;

    /// @param ownsProcess false when the command runs inside another program
    /// @param v3 null if the user has chosen v2, or v3 lacks the command
    Session(GlobalOptions options, Terminal terminal, boolean ownsProcess, @Nullable V3Line v3) {
        this.v3 = v3;
        this.ownsProcess = ownsProcess;
        this.options = options;
        this.terminal = terminal;
        this.bare = v3 != null && v3.isBare();
        Cluster ofV2 = new Cluster(
                options.endpoints(),
                options.timeout(),
                options.tls(),
                options.totalTimeout(),
                options.credentials(),
                options.debug()
                        ? (request, endpoint) -> terminal.printError("cURL Command: " + request.asCurl(endpoint))
                        : Cluster.Trace.NONE);
        // The total timeout equals the command timeout of etcdctl 3.
        this.cluster = bare ? ofV2.racing() : ofV2;
    }

    /// The last step of [Router#choose], for a valid v2 line. It also syncs the endpoints if the line stays v2.
    Target choose(Subcommand subcommand) throws CommandFailure, InterruptedException {
        if (!options.sync() || !subcommand.wantsAllMembers()) {
            debug("Cluster-Endpoints: ", ", ", "");
            return new Target.V2(this, subcommand);
        }
        debug("start to sync cluster using endpoints(", ",", ")");
        HttpResponse members = askMembers(subcommand);
        // Also with an option of v2: a script that has enabled both APIs' authentication needs -u to undo that.
        sharesUsers = v3 != null && members.header(ApiUse.HEADER).contains(ApiUse.Fact.SHARED_USER.name());
        if (v3 == null || v3.hasV2Option()) {
            sync(members, subcommand);
            return new Target.V2(this, subcommand);
        }
        v3 = v3.startingAt(cluster.preferred().url());
        ApiChoice choice = new ApiChoice(subcommand, v3);
        ApiProbe probe = new ApiProbe(cluster, members);
        if (choice.isV3(probe)) {
            return new Target.V3Form(v3, subcommand, probe.demandsV3());
        }
        sync(members, subcommand);
        use = probe.isExact() ? Optional.of(probe.use()) : Optional.empty();
        return choice.v2OrBoth(this, probe);
    }

    ExitCode performAsV2(Subcommand subcommand) throws CommandFailure, InterruptedException {
        if (subcommand instanceof Subcommand.Get && use.isPresent()) {
            return OtherApi.get(subcommand, this, use.get());
        }
        return v3 != null && OtherApi.concerns(subcommand)
                ? new OtherApi(terminal, v3, cluster).perform(subcommand, this)
                : subcommand.perform(this);
    }

    /// Whether [#choose] would choose v3.
    boolean choosesV3(Subcommand subcommand) throws CommandFailure, InterruptedException {
        return v3 != null && new ApiChoice(subcommand, v3).isV3(ApiProbe.of(cluster));
    }

    private void sync(HttpResponse members, Subcommand subcommand) throws CommandFailure {
        EndpointSync.run(cluster, members, bare, subcommand instanceof HoldVerbs);
        debug("got endpoints(", ",", ") after sync");
        debug("Cluster-Endpoints: ", ", ", "");
    }

    private HttpResponse askMembers(Subcommand subcommand) throws CommandFailure, InterruptedException {
        boolean mayBeGrpc = v3 != null && !v3.hasV2Option() && !v3.hasV2Credentials();
        try {
            return MemberWait.await(cluster, retryEnd(subcommand), mayBeGrpc ? v3 : null, terminal);
        } catch (ClusterUnavailable e) {
            throw options.urlWarning().isPresent()
                    ? new CommandFailure(
                            ExitCode.BAD_ARGUMENTS, options.urlWarning().get())
                    : e.asError(ExitCode.NO_CONNECTION);
        }
    }

    private Deadline retryEnd(Subcommand subcommand) {
        if (!bare) {
            return subcommand.retryEnd(options.totalTimeout());
        }
        // etcdctl 3 waits without limit in these commands.
        return subcommand instanceof HoldVerbs || subcommand instanceof Subcommand.Watch
                ? Deadline.NONE
                : Deadline.in(options.totalTimeout());
    }

    TlsOptions tls() {
        return options.tls();
    }

    KeyCommands keys() {
        return new KeyCommands(cluster, output());
    }

    ExitCode watchBoth(WatchRequest request, ApiProbe probe, V3Line line) throws CommandFailure, InterruptedException {
        return new WatchOfBoth(cluster, output(), line).run(request, probe);
    }

    /// Fails if the user has not chosen an API, and v2's authentication has left v3 open. Muster's does not.
    void requireV3Protected() throws CommandFailure {
        ApiProbe probe = v3 == null ? null : ApiProbe.of(cluster);
        if (probe != null && !probe.isExact() && probe.isV3Open()) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "v2 authentication is now enabled, but the v3 API is still open to everybody; enable"
                            + " authentication there too (ETCDCTL_API=3). With ETCDCTL_API=2, this is no error");
        }
    }

    WatchCommands watches() {
        return new WatchCommands(cluster, output());
    }

    Recipes recipes() {
        return new Recipes(cluster, options, terminal, ownsProcess, v3);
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
        boolean onlyV2 = v3 == null || v3.hasV2Option();
        return new AccessControl(
                new AdminClient(onlyV2 ? cluster : cluster.waitingAtLeast(ApiProbe.V3_TIMEOUT)),
                terminal,
                use.isPresent() && use.get().has(ApiUse.Fact.UNDECIDED),
                sharesUsers);
    }

    ExitCode doctor(boolean strict) throws CommandFailure, InterruptedException {
        return new DoctorCommand(cluster, !options.isNamed(), terminal).run(options.output(), strict);
    }

    ConfirmNewCommand confirmNew() {
        return new ConfirmNewCommand(cluster, terminal);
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
