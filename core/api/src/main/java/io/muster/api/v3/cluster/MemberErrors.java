package io.muster.api.v3.cluster;

import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.Optional;
import java.util.function.Supplier;

/// Translates the outcomes of membership requests into etcd's v3 errors.
final class MemberErrors {
    private MemberErrors() {}

    static <T> Result<T> ofChange(CommandOutcome outcome, Supplier<T> success) {
        if (outcome instanceof Failure failure) {
            return error(failure).result();
        }
        return switch (((MembershipOutcome) outcome).verdict()) {
            case DONE -> Result.of(success.get());
            case PEER_URL_TAKEN -> V3Error.PEER_URL_EXISTS.result();
            case ID_TAKEN -> V3Error.MEMBER_EXISTS.result();
            case UNKNOWN, REMOVED -> V3Error.MEMBER_NOT_FOUND.result();
            case TOO_FEW_STARTED, LAST_VOTER -> V3Error.NOT_ENOUGH_STARTED.result();
            case UNHEALTHY -> V3Error.UNHEALTHY.result();
            case TOO_MANY_LEARNERS -> V3Error.TOO_MANY_LEARNERS.result();
            case NOT_A_LEARNER -> V3Error.MEMBER_NOT_LEARNER.result();
            case LEARNER_NOT_READY -> V3Error.LEARNER_NOT_READY.result();
        };
    }

    static <T> Result<T> ofBarrier(Optional<Failure> failure, Supplier<T> success) {
        return failure.isPresent() ? error(failure.get()).result() : Result.of(success.get());
    }

    // The causes already have etcd's texts.
    private static V3Error error(Failure failure) {
        return failure.cause().equals(V3Error.TOO_MANY_REQUESTS.text())
                ? V3Error.TOO_MANY_REQUESTS
                : new V3Error(V3Error.Code.UNAVAILABLE, failure.cause());
    }
}
