package io.muster.etcdctl.undelete;

import io.muster.etcdctl.undelete.V2Calls.Result;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/// A v2 directory with a TTL into which keys are written. A write creates missing directories without a TTL, so one
/// that arrives after the expiry would make the directory permanent, and no condition can prevent that.
final class ExpiringDirectory {
    // For the difference between the clocks, and the way of a request.
    private static final Duration MARGIN = Duration.ofSeconds(2);
    private static final Duration NEAR = Duration.ofMinutes(2);

    private final V2Calls cluster;
    private final Node node;
    private volatile Instant end;
    private volatile boolean ended;

    ExpiringDirectory(V2Calls cluster, Node node) {
        this.cluster = cluster;
        this.node = node;
        this.end = Objects.requireNonNull(node.expiration());
    }

    Instant end() {
        return end;
    }

    /// Whether it may expire during a write. Such writes must not overlap, so that each can be undone.
    boolean endsSoon() {
        return cluster.now().plus(NEAR).isAfter(end);
    }

    /// Whether a write would find it. Its owner may have refreshed it.
    boolean lives() throws KeyspaceFailure, InterruptedException {
        if (!ended && isDue()) {
            if (cluster.read(node.key(), true) instanceof Result.Done(Node now)
                    && now.createdIndex() == node.createdIndex()) {
                end = Objects.requireNonNullElse(now.expiration(), Instant.MAX);
            } else {
                ended = true;
            }
        }
        return !ended;
    }

    /// Takes back a write that has created this directory again, and returns whether it had.
    boolean undoIfLate(Node written) throws KeyspaceFailure, InterruptedException {
        if (!isDue() || !wasCreatedWith(node.key(), written)) {
            return false;
        }
        ended = true;
        // None of these removes what another client has written meanwhile.
        var _ = cluster.write(() -> written.dir()
                ? new Command.Delete(written.key(), true, false)
                : new Command.CompareAndDelete(written.key(), new Condition("", written.modifiedIndex())));
        for (Key key = written.key().parent(); !key.isRoot() && wasCreatedWith(key, written); key = key.parent()) {
            var removal = new Command.Delete(key, true, false);
            var _ = cluster.write(() -> removal);
        }
        return true;
    }

    private boolean isDue() {
        return cluster.now().plus(MARGIN).isAfter(end);
    }

    private boolean wasCreatedWith(Key directory, Node written) throws KeyspaceFailure, InterruptedException {
        return cluster.read(directory, true) instanceof Result.Done(Node now)
                && now.createdIndex() == written.createdIndex();
    }
}
