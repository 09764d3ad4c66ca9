package io.muster.member.queue;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;

/// The failures that clients get when the group cannot serve them. A lost quorum becomes a failure only
/// here.
public final class RaftFailures {
    /// No outcome arrived in time. The write may or may not have been made.
    public static final Failure TIMED_OUT = new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: request timed out", 0);

    /// Too many requests are waiting already.
    public static final Failure TOO_MANY_REQUESTS =
            new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: too many requests", 0);

    /// The member lagged behind, and a large snapshot is replacing its keyspace.
    public static final Failure CATCHING_UP =
            new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: member is catching up, retry or use another member", 0);

    /// The member is stopping.
    public static final Failure STOPPED = new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: server stopped", 0);

    private RaftFailures() {}

    /// The cluster has split, and this member's side has given way. The request was not proposed.
    public static Failure fenced(String reason) {
        return new Failure(
                ErrorCode.RAFT_INTERNAL, "etcdserver: member is fenced: " + reason + "; see etcdctl doctor", 0);
    }

    /// Some member might not be able to apply the command.
    public static Failure needsVersion(int version) {
        return new Failure(
                ErrorCode.RAFT_INTERNAL,
                "etcdserver: request needs cluster version " + version + "; upgrade and start all members",
                0);
    }
}
