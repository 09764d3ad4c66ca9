package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.v3.SecondLock;
import io.muster.keyspace.wire.ApiUse;
import org.jspecify.annotations.Nullable;

/// Adds the v3 lock to a v2 lock when the user has not chosen an API. The fixed order prevents a deadlock.
final class BothLocks {
    private static final int OUTAGES_MAX = 3;

    private final Cluster cluster;
    private final HoldVerbs wanted;
    private final @Nullable V3Line v3;
    private final Terminal terminal;
    private int outages;

    /// @param v3 null if the user has chosen v2
    BothLocks(Cluster cluster, HoldVerbs wanted, @Nullable V3Line v3, Terminal terminal) {
        this.cluster = cluster;
        this.wanted = wanted;
        this.v3 = v3;
        this.terminal = terminal;
    }

    /// The v3 lock that is needed, if any. The v2 lock is held, because v3 may have come into use during the wait.
    @Nullable
    SecondLock second(Presence turn) throws CommandFailure, InterruptedException {
        if (v3 == null) {
            return null;
        }
        // A proxy may never serve the version, or with --no-sync the list of members.
        Deadline end = Deadline.in(v3.options().totalTimeout());
        ApiProbe probe = ApiProbe.of(cluster);
        while (!probe.knowsUse()
                && turn.loss().isEmpty()
                && (!end.hasPassed() || (!probe.hasResponded() && v3.options().sync()))) {
            Thread.sleep(RetryingClient.PAUSE);
            probe = ApiProbe.of(cluster);
        }
        ApiUse use = probe.use();
        // Without a response, only v3 itself can tell whether it has a holder.
        return !probe.knowsUse() || use.usesV3() || use.isAtLeast3(0) || use.has(ApiUse.Fact.DUAL)
                ? new SecondLock(v3.open("lock"))
                : null;
    }

    /// Waits for the second lock. Returns false if both must be released and acquired again.
    boolean complete(Presence turn, @Nullable SecondLock second) throws CommandFailure, InterruptedException {
        if (v3 == null) {
            return true;
        }
        if (second != null && (!turn.loss().isEmpty() || !acquire(turn, second, v3))) {
            return false;
        }
        return awaitRenewal(turn, wanted);
    }

    /// Whether the v2 lock is still held. As in [Row], the next short delay must not end the program.
    static boolean awaitRenewal(Presence turn, HoldVerbs wanted) throws InterruptedException {
        while (turn.loss().isEmpty() && turn.untilDoubt().compareTo(wanted.ttl().dividedBy(6)) <= 0) {
            Thread.sleep(RetryingClient.PAUSE);
        }
        return turn.loss().isEmpty();
    }

    private boolean acquire(Presence turn, SecondLock second, V3Line line) throws CommandFailure, InterruptedException {
        String gap = ", so " + wanted.what() + " does not exclude v3 clients; choose one API with ETCDCTL_API";
        return switch (second.acquire(
                turn, wanted.value(), wanted.ttl(), wanted.limit().end())) {
            case HELD -> true;
            case TAKEN -> {
                wanted.limit().check("a v3 client has " + wanted.what());
                yield false;
            }
            case UNAVAILABLE -> {
                if (++outages == OUTAGES_MAX) {
                    throw CommandFailure.error(ExitCode.SERVER_ERROR, "v3 is unavailable" + gap);
                }
                yield false;
            }
            case CLOSED -> {
                terminal.printError("Warning: the endpoints do not serve v3" + gap);
                yield true;
            }
            case DENIED -> {
                // A line that was written for v2 must keep working.
                if (!line.hasV2Option() && !line.hasV2Credentials()) {
                    throw CommandFailure.error(ExitCode.SERVER_ERROR, "v3 denies access" + gap);
                }
                terminal.printError("Warning: v3 denies access" + gap);
                yield true;
            }
        };
    }
}
