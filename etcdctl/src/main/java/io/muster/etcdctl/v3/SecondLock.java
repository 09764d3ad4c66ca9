package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.net.Deadline;
import io.muster.grpc.Code;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The v3 lock or leadership that a v2 command holds besides its own, so that it excludes the clients of both APIs.
public final class SecondLock implements AutoCloseable {
    private final Invocation run;
    private @Nullable LeaseSession session;
    private OptionalLong revision = OptionalLong.empty();

    /// The result of [#acquire].
    public enum Result {
        HELD,
        /// Somebody else held it until the deadline.
        TAKEN,
        /// No member or no quorum has responded.
        UNAVAILABLE,
        /// The member serves no v3 client.
        CLOSED,
        /// v3 needs other credentials.
        DENIED
    }

    /// @param run has the name as its first argument, and is closed with this lock
    public SecondLock(Invocation run) {
        this.run = run;
    }

    /// Waits for the lock. From then on, `first` counts as lost when this one is.
    public Result acquire(Tenure first, String value, Duration ttl, Deadline end)
            throws CommandFailure, InterruptedException {
        try {
            // Other calls would wait for an endpoint that speaks no gRPC, such as an earlier release.
            var read = RangeRequest.newBuilder().setKey(run.bytes(0).concat(GoText.bytes("/")));
            run.client().probe(read.setSerializable(true).build(), RangeResponse.class);
            LeaseSession lease = LeaseSession.grant(run.client(), ttl.toSeconds());
            session = lease;
            RangeResponse own = LockCommands.acquire(run, lease, GoText.bytes(value), end);
            if (own == null) {
                return Result.TAKEN;
            }
            revision = OptionalLong.of(own.getHeader().getRevision());
            first.dependOn(lease);
            return Result.HELD;
        } catch (CallFailure e) {
            if (e.deniesAccess()) {
                return Result.DENIED;
            }
            if (e.lacksV3() || e.code() == Code.FAILED_PRECONDITION) {
                return Result.CLOSED;
            }
            if (e.isTransient()) {
                return Result.UNAVAILABLE;
            }
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR,
                    "cannot hold " + run.words().getFirst() + " in v3 as well: " + e.text()
                            + "; set ETCDCTL_API=2 to hold it only in v2");
        }
    }

    /// The value of `ETCD_LOCK_REV`; empty unless the lock was acquired.
    public OptionalLong revision() {
        return revision;
    }

    @Override
    public void close() {
        if (session != null) {
            session.close();
        }
        run.close();
    }
}
