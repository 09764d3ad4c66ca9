package io.muster.keyspace.server.v3.kv;

import com.google.protobuf.Message;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.V3Error;
import org.jspecify.annotations.Nullable;

/// To be replaced by the store's checks.
final class RequestCheck {
    private RequestCheck() {}

    static @Nullable V3Error check(Message request) {
        return null;
    }

    static @Nullable V3Error check(TxnRequest request, int maxOps) {
        return null;
    }

    static boolean isReadOnly(TxnRequest request) {
        return false;
    }
}
