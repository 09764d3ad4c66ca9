package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
import io.muster.client.ExitCode;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.v3.FirstLock;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.Tenure;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.Command;
import io.muster.keyspace.wire.ApiUse.Fact;
import org.jspecify.annotations.Nullable;

/// Adds the v2 lock to a v3 lock when the user has not chosen an API, and v2 is in use or the cluster is dual.
/// See [BothLocks].
final class V2Lock implements FirstLock {
    private final Invocation run;
    private final V3Options options;
    private final @Nullable HoldVerbs wanted;
    private final Terminal terminal;
    private @Nullable Presence turn;
    private boolean denied;

    /// @param wanted null if the user has chosen v3, or v2 cannot have a lock of that name
    V2Lock(Invocation run, @Nullable HoldVerbs wanted, Terminal terminal) throws CommandFailure {
        this.run = run;
        this.options = run.options();
        this.wanted = wanted;
        this.terminal = terminal;
    }

    @Override
    public void acquire() throws CommandFailure, InterruptedException {
        if (wanted == null) {
            return;
        }
        ApiProbe probe = probe();
        if (!probe.needsV2Lock()) {
            return;
        }
        try {
            awaitTurn(probe, wanted);
        } catch (CommandFailure e) {
            // v3 authentication may have closed v2 during the wait.
            if (!ApiProbe.forV3Line(cluster(null)).lacksV2()) {
                throw e;
            }
        }
    }

    private void awaitTurn(ApiProbe probe, HoldVerbs hold) throws CommandFailure, InterruptedException {
        // v3's user may be unknown in v2, where the role guest may suffice.
        RetryingClient client = client(options.credentials());
        if (!admits(client, hold)) {
            client = client(null);
            denied = options.credentials() == null || !admits(client, hold);
        }
        if (denied) {
            warn("v2 denies access", hold);
        } else {
            Row row = new Row(client, hold.directory(), terminal);
            turn = probe.use().has(Fact.V2_KEYS) ? row.awaitTurn(hold) : row.awaitTurnAsCompanion(hold);
        }
    }

    @Override
    public boolean protects(Tenure second) throws CommandFailure, InterruptedException {
        if (wanted == null || denied) {
            return true;
        }
        if (turn != null) {
            if (!BothLocks.awaitRenewal(turn, wanted)) {
                return false;
            }
            second.dependOn(turn);
            return true;
        }
        // v2 may have come into use during the wait.
        ApiProbe probe = probe();
        if (probe.servesOnlyGrpc()) {
            warn("the endpoints serve only gRPC", wanted);
        } else if (probe.isRefused()) {
            warn("v2 denies access", wanted);
        }
        return !probe.needsV2Lock() && second.loss().isEmpty();
    }

    @Override
    public void close() {
        if (turn != null) {
            turn.close();
        }
    }

    // Without a response, a v2 client may hold the lock.
    private ApiProbe probe() throws CommandFailure, InterruptedException {
        Cluster cluster = cluster(null);
        Deadline end = options.hasTimeout() ? Deadline.in(options.commandTimeout()) : Deadline.NONE;
        try {
            return ApiProbe.forV3Line(
                    cluster, MemberWait.await(cluster, end, asked -> GrpcOnly.is(asked, run), terminal));
        } catch (ClusterUnavailable e) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS,
                    "cannot tell whether a v2 client holds " + run.words().getFirst() + ": " + e.lastError()
                            + "; set ETCDCTL_API=3 to hold it only in v3");
        }
    }

    private RetryingClient client(@Nullable Credentials user) throws CommandFailure {
        return new RetryingClient(cluster(user), terminal, options.commandTimeout());
    }

    private Cluster cluster(@Nullable Credentials user) throws CommandFailure {
        Cluster cluster = options.cluster(options.endpoints(), user).racing();
        cluster.prefer(run.client().preferredUrl());
        return cluster;
    }

    // Entries have numbers for names, so this write changes nothing.
    private static boolean admits(RetryingClient client, HoldVerbs wanted) throws CommandFailure, InterruptedException {
        var removal = new Command.Delete(HoldVerbs.named(wanted.directory().path(), "_access"), false, false);
        return client.send(removal).response().status() != 401
                && client.read(wanted.directory()).response().status() != 401;
    }

    private void warn(String reason, HoldVerbs hold) {
        terminal.printError("Warning: " + reason + ", so " + hold.what()
                + " does not exclude v2 clients; choose one API with ETCDCTL_API");
    }
}
