package io.muster.api.v3.recipes;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Service;
import io.muster.api.v3.kv.V3KvService;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.LockResponse;
import io.muster.grpc.v3.UnlockRequest;
import io.muster.grpc.v3.UnlockResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// `v3lockpb.Lock`.
public final class V3LockService implements V3Service {
    private static final String NAME = "v3lockpb.Lock/";
    private static final V3Error EXPIRED = new V3Error(V3Error.Code.UNKNOWN, "mutex: session is expired");

    private final V3Context context;
    private final V3KvService kv;
    private final KeyQueues queues;

    public V3LockService(V3Context context, V3KvService kv, KeyQueues queues) {
        this.context = context;
        this.kv = kv;
        this.queues = queues;
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                V3Method.unary(
                        NAME + "Lock",
                        LockRequest.getDefaultInstance(),
                        LockResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, call) -> KeyQueues.withEtcdCode(lock(request, call))),
                V3Method.unary(
                        NAME + "Unlock",
                        UnlockRequest.getDefaultInstance(),
                        UnlockResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, call) -> KeyQueues.withEtcdCode(unlock(request, call))));
    }

    private CompletableFuture<Result<LockResponse>> lock(LockRequest request, V3Call call) {
        return queues.acquire(request.getName(), request.getLease(), ByteString.EMPTY, false, EXPIRED, call)
                .thenApply(result -> result.map(head -> LockResponse.newBuilder()
                        .setHeader(context.header(head.confirmedAt()))
                        .setKey(head.key().getKey())
                        .build()));
    }

    private CompletableFuture<Result<UnlockResponse>> unlock(UnlockRequest request, V3Call call) {
        return kv.deleteRange(
                        DeleteRangeRequest.newBuilder().setKey(request.getKey()).build(), call)
                .thenApply(result -> result.map(deleted -> UnlockResponse.newBuilder()
                        .setHeader(deleted.takeWhole().getHeader())
                        .build()));
    }
}
