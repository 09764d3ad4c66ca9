package io.muster.api.v3.kv;

import com.google.protobuf.Message;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Service;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RangeStreamResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.kv.RequestCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `etcdserverpb.KV`.
public final class V3KvService implements V3Service {
    private static final String NAME = "etcdserverpb.KV/";

    private final V3Context context;
    private final KvMeters meters;

    public V3KvService(V3Context context) {
        this.context = context;
        this.meters = new KvMeters(context.meters());
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                new V3Method.Unary<>(
                        NAME + "Range",
                        RangeRequest.getDefaultInstance(),
                        RangeResponse.getDefaultInstance(),
                        Requires.USER,
                        this::range),
                new V3Method.Streaming<>(
                        NAME + "RangeStream",
                        RangeRequest.getDefaultInstance(),
                        RangeStreamResponse.getDefaultInstance(),
                        Requires.USER,
                        (responses, call) -> new RangeStream(context, meters, responses, call)),
                new V3Method.Unary<>(
                        NAME + "Put",
                        PutRequest.getDefaultInstance(),
                        PutResponse.getDefaultInstance(),
                        Requires.USER,
                        this::put),
                new V3Method.Unary<>(
                        NAME + "DeleteRange",
                        DeleteRangeRequest.getDefaultInstance(),
                        DeleteRangeResponse.getDefaultInstance(),
                        Requires.USER,
                        this::deleteRange),
                new V3Method.Unary<>(
                        NAME + "Txn",
                        TxnRequest.getDefaultInstance(),
                        TxnResponse.getDefaultInstance(),
                        Requires.USER,
                        this::txnOfAnySize),
                V3Method.unary(
                        NAME + "Compact",
                        CompactionRequest.getDefaultInstance(),
                        CompactionResponse.getDefaultInstance(),
                        Requires.ROOT,
                        this::compact));
    }

    public CompletableFuture<Result<V3Reply<RangeResponse>>> range(RangeRequest request, V3Call call) {
        return unless(RequestCheck.check(request), () -> context.readShared(
                        call.identity(),
                        !request.getSerializable(),
                        () -> cached(request, call),
                        whileAwaited(call, shared -> read(shared, request, call)))
                .thenApply(result -> result.map(reply -> {
                    meters.ranges.increment();
                    return reply.withHead(reply.head().toBuilder()
                            .setHeader(header(reply.head().getHeader()))
                            .build());
                })));
    }

    private CompletableFuture<Result<V3Reply<PutResponse>>> put(PutRequest request, V3Call call) {
        return unless(RequestCheck.check(request), () -> context.write(
                        V3Command.newBuilder().setPut(request), call.identity(), PutResponse.class)
                .thenApply(result -> result.map(reply -> {
                    meters.puts.increment();
                    return reply.withHead(reply.head().toBuilder()
                            .setHeader(header(reply.head().getHeader()))
                            .build());
                })));
    }

    public CompletableFuture<Result<V3Reply<DeleteRangeResponse>>> deleteRange(
            DeleteRangeRequest request, V3Call call) {
        return unless(RequestCheck.check(request), () -> context.write(
                        V3Command.newBuilder().setDeleteRange(request), call.identity(), DeleteRangeResponse.class)
                .thenApply(result -> result.map(reply -> {
                    meters.deletes.increment();
                    return reply.withHead(reply.head().toBuilder()
                            .setHeader(header(reply.head().getHeader()))
                            .build());
                })));
    }

    /// Runs a transaction whose response has only a few keys.
    public CompletableFuture<Result<TxnResponse>> txn(TxnRequest request, V3Call call) {
        return txnOfAnySize(request, call)
                .thenCompose(result -> result.then(reply -> reply.outline() instanceof Outline.Whole<TxnResponse>
                        ? CompletableFuture.completedFuture(Result.of(reply.takeWhole()))
                        : context.readPart(() -> Result.of(reply.outline().whole()))
                                .whenComplete((_, _) -> reply.release().run())));
    }

    private CompletableFuture<Result<V3Reply<TxnResponse>>> txnOfAnySize(TxnRequest request, V3Call call) {
        return unless(RequestCheck.check(request, context.settings().maxTxnOps()), () -> run(request, call)
                .thenApply(result -> result.map(reply -> {
                    meters.count(reply.outline());
                    return reply.withHead(reply.head().toBuilder()
                            .setHeader(header(reply.head().getHeader()))
                            .build());
                })));
    }

    private @Nullable Result<V3Reply<RangeResponse>> cached(RangeRequest request, V3Call call) {
        Result<RangeResponse> known = context.log().cachedRange(request, call.identity());
        // Without room for it, a read gets the response in a form that needs none.
        boolean fits = !(known instanceof Result.Ok<RangeResponse> ok)
                || call.client().memory().grow(ok.value().getSerializedSize()) == null;
        return known != null && fits ? known.map(V3Reply::of) : null;
    }

    private Result<V3Reply<RangeResponse>> read(SharedView shared, RangeRequest request, V3Call call) {
        long begun = context.scheduler().nanoTime();
        MvccView view = shared.view();
        Result<V3Reply<RangeResponse>> result = orStreamed(
                view.range(request, call.identity(), call.client().memory()),
                () -> view.outline(request, call.identity()).map(shared::reply));
        meters.rangeRead(result, context.scheduler().nanoTime() - begun);
        return result;
    }

    private CompletableFuture<Result<V3Reply<TxnResponse>>> run(TxnRequest request, V3Call call) {
        if (!RequestCheck.isReadOnly(request)) {
            return context.write(V3Command.newBuilder().setTxn(request), call.identity(), TxnResponse.class);
        }
        return context.readShared(
                call.identity(),
                !isSerializable(request),
                whileAwaited(
                        call,
                        shared -> orStreamed(
                                shared.view()
                                        .read(
                                                request,
                                                call.identity(),
                                                call.client().memory()),
                                () -> shared.view()
                                        .outline(request, call.identity())
                                        .map(shared::reply))));
    }

    private static <A extends Message> Result<V3Reply<A>> orStreamed(
            Result<A> whole, Supplier<Result<V3Reply<A>>> streamed) {
        return whole instanceof Result.Failed<A> failed && failed.error().equals(ResponseMemory.FULL)
                ? streamed.get()
                : whole.map(V3Reply::of);
    }

    // Clients that time out and retry would otherwise keep the readers busy with requests that nobody waits for.
    private static <A> Function<SharedView, Result<A>> whileAwaited(
            V3Call call, Function<SharedView, Result<A>> query) {
        CompletableFuture<Void> ended = call.client().ended().toCompletableFuture();
        return view -> ended.isDone() ? V3Error.CANCELLED.result() : query.apply(view);
    }

    // Unlike in etcd, comparisons without any range are linearizable: the client has not asked for less.
    private static boolean isSerializable(TxnRequest request) {
        return request.getSuccessCount() + request.getFailureCount() > 0
                && areSerializable(request.getSuccessList())
                && areSerializable(request.getFailureList());
    }

    private static boolean areSerializable(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (!op.getRequestRange().getSerializable()) {
                return false;
            }
        }
        return true;
    }

    private CompletableFuture<Result<CompactionResponse>> compact(CompactionRequest request, V3Call call) {
        return context.propose(V3Command.newBuilder().setCompact(request), call.identity(), CompactionResponse.class)
                .thenCompose(result -> result.then(
                        response -> (request.getPhysical() ? context.log().purged() : CompletableFuture.allOf())
                                .thenApply(_ -> Result.of(response.toBuilder()
                                        .setHeader(header(response.getHeader()))
                                        .build()))));
    }

    private ResponseHeader header(ResponseHeader ofStore) {
        return context.header(ofStore.getRevision());
    }

    private static <A> CompletableFuture<Result<A>> unless(
            @Nullable V3Error invalid, Supplier<CompletableFuture<Result<A>>> call) {
        return invalid == null ? call.get() : CompletableFuture.completedFuture(invalid.result());
    }
}
