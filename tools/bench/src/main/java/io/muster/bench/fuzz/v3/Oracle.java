package io.muster.bench.fuzz.v3;

import com.google.protobuf.Message;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchRequest;
import java.util.stream.Stream;

/// What the etcd of a comparison can be asked.
///
/// @param minor 6 for etcd 3.6
record Oracle(int minor) {
    boolean hasAuthStatus() {
        return minor >= 5;
    }

    boolean ignoresUntypedAlarms() {
        return minor >= 5;
    }

    boolean hasHashRevision() {
        return minor >= 6;
    }

    /// etcd's issue 22209.
    boolean omitsLeaseWithKeysOnly() {
        return minor >= 7;
    }

    /// Before 3.6, that depends on the bcrypt library that etcd was built with.
    boolean refusesLongPasswords() {
        return minor >= 6;
    }

    /// Whether etcd checks all permissions that a request needs. Most releases before 3.6 serve some requests that
    /// Muster rejects, after which the stores would differ.
    boolean checksPermissions(Message request) {
        return minor >= 6
                || switch (request) {
                    case RangeRequest _, PutRequest _, DeleteRangeRequest _ -> true;
                    case WatchRequest watch ->
                        !watch.getCreateRequest().getRangeEnd().equals(KeyRequests.FROM_KEY);
                    case TxnRequest txn ->
                        Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                                .allMatch(Oracle::isChecked);
                    default -> request.getDescriptorForType().getName().startsWith("Auth");
                };
    }

    private static boolean isChecked(RequestOp op) {
        return !op.hasRequestTxn()
                && !op.getRequestPut().getPrevKv()
                && op.getRequestPut().getLease() == 0;
    }
}
