package io.muster.member.v3;

import io.muster.keyspace.Failure;
import io.muster.member.queue.RaftFailures;
import io.muster.mvcc.api.V3Error;

/// The errors that v3 clients get when the group or the disk cannot serve them.
public final class V3Failures {
    private static final String PREFIX = "etcdserver: ";

    private V3Failures() {}

    public static V3Error of(Failure failure) {
        if (failure.equals(RaftFailures.TIMED_OUT)) {
            return V3Error.TIMEOUT;
        }
        if (failure.equals(RaftFailures.STOPPED)) {
            return V3Error.STOPPED;
        }
        if (failure.equals(RaftFailures.TOO_MANY_REQUESTS)) {
            return V3Error.TOO_MANY_REQUESTS;
        }
        String cause = failure.cause().substring(PREFIX.length());
        if (cause.startsWith("no space")) {
            return noSpace(cause);
        }
        return cause.startsWith("no memory")
                ? because(V3Error.TOO_MANY_REQUESTS, cause)
                : new V3Error(V3Error.Code.UNAVAILABLE, failure.cause());
    }

    public static V3Error noSpace(String cause) {
        return because(V3Error.NO_SPACE, cause);
    }

    private static V3Error because(V3Error error, String cause) {
        return new V3Error(error.code(), error.text() + ": " + cause);
    }
}
