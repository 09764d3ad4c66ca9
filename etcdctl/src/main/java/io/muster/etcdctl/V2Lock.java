package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.Credentials;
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
    private final V3Options options;
    private final @Nullable HoldVerbs wanted;
    private final Terminal terminal;
    private @Nullable Presence turn;
    private boolean denied;

    /// @param wanted null if the user has chosen v3, or v2 cannot have a lock of that name
    V2Lock(Invocation run, @Nullable HoldVerbs wanted, Terminal terminal) throws CommandFailure {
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
        // v3's user may be unknown in v2, where the role guest may suffice.
        RetryingClient client = client(options.credentials());
        if (!admits(client, wanted)) {
            client = client(null);
            denied = options.credentials() == null || !admits(client, wanted);
        }
        if (denied) {
            warn("v2 denies access", wanted);
        } else {
            Row row = new Row(client, wanted.directory(), terminal);
            turn = probe.use().has(Fact.V2_KEYS) ? row.awaitTurn(wanted) : row.awaitTurnAsCompanion(wanted);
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
        if (!probe.hasResponded() || probe.servesOnlyGrpc()) {
            warn("the endpoints serve only gRPC", wanted);
        }
        return !probe.needsV2Lock();
    }

    @Override
    public void close() {
        if (turn != null) {
            turn.close();
        }
    }

    private ApiProbe probe() throws CommandFailure {
        return ApiProbe.forV3Line(options.cluster(options.endpoints(), null));
    }

    private RetryingClient client(@Nullable Credentials user) throws CommandFailure {
        Cluster cluster = options.cluster(options.endpoints(), user);
        return new RetryingClient(cluster, terminal, options.commandTimeout());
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
