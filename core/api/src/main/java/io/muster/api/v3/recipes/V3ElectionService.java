package io.muster.api.v3.recipes;

import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Service;
import io.muster.api.v3.kv.V3KvService;
import io.muster.api.v3.watch.V3WatchService;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.CampaignResponse;
import io.muster.grpc.v3.LeaderKey;
import io.muster.grpc.v3.LeaderRequest;
import io.muster.grpc.v3.LeaderResponse;
import io.muster.grpc.v3.ProclaimRequest;
import io.muster.grpc.v3.ProclaimResponse;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.ResignRequest;
import io.muster.grpc.v3.ResignResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// `v3electionpb.Election`.
public final class V3ElectionService implements V3Service {
    private static final String NAME = "v3electionpb.Election/";
    private static final V3Error NOT_LEADER = new V3Error(V3Error.Code.UNKNOWN, "election: not leader");
    private static final V3Error NO_LEADER = new V3Error(V3Error.Code.UNKNOWN, "election: no leader");
    private static final V3Error NO_LEADER_KEY = new V3Error(V3Error.Code.UNKNOWN, "\"leader\" field must be provided");

    private final V3Context context;
    private final V3KvService kv;
    private final V3WatchService watches;
    private final KeyQueues queues;

    public V3ElectionService(V3Context context, V3KvService kv, V3WatchService watches, KeyQueues queues) {
        this.context = context;
        this.kv = kv;
        this.watches = watches;
        this.queues = queues;
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                V3Method.unary(
                        NAME + "Campaign",
                        CampaignRequest.getDefaultInstance(),
                        CampaignResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, call) -> KeyQueues.withEtcdCode(campaign(request, call))),
                V3Method.unary(
                        NAME + "Proclaim",
                        ProclaimRequest.getDefaultInstance(),
                        ProclaimResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, call) -> KeyQueues.withEtcdCode(proclaim(request, call))),
                new V3Method.Unary<>(
                        NAME + "Leader",
                        LeaderRequest.getDefaultInstance(),
                        LeaderResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, call) -> KeyQueues.withEtcdCode(leader(request, call))),
                new V3Method.Streaming<>(
                        NAME + "Observe",
                        LeaderRequest.getDefaultInstance(),
                        LeaderResponse.getDefaultInstance(),
                        Requires.USER,
                        (responses, call) -> new ElectionObserver(context, watches, responses, call)),
                V3Method.unary(
                        NAME + "Resign",
                        ResignRequest.getDefaultInstance(),
                        ResignResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, call) -> KeyQueues.withEtcdCode(resign(request, call))));
    }

    private CompletableFuture<Result<CampaignResponse>> campaign(CampaignRequest request, V3Call call) {
        return queues.acquire(request.getName(), request.getLease(), request.getValue(), true, NOT_LEADER, call)
                .thenApply(result -> result.map(head -> CampaignResponse.newBuilder()
                        .setHeader(context.header(head.enqueuedAt()))
                        .setLeader(LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(head.key().getKey())
                                .setRev(head.key().getCreateRevision())
                                .setLease(head.key().getLease()))
                        .build()));
    }

    private CompletableFuture<Result<ProclaimResponse>> proclaim(ProclaimRequest request, V3Call call) {
        if (!request.hasLeader()) {
            return CompletableFuture.completedFuture(NO_LEADER_KEY.result());
        }
        LeaderKey leader = request.getLeader();
        return queues.lease(leader.getLease(), call)
                .thenCompose(granted -> granted.then(lease ->
                        kv.txn(QueueKeys.update(leader.getKey(), leader.getRev(), request.getValue(), lease), call)))
                .thenApply(result -> result.flatMap(txn -> txn.getSucceeded()
                        ? Result.of(ProclaimResponse.newBuilder()
                                .setHeader(txn.getHeader())
                                .build())
                        : NOT_LEADER.result()));
    }

    private CompletableFuture<Result<V3Reply<LeaderResponse>>> leader(LeaderRequest request, V3Call call) {
        return kv.range(QueueKeys.first(request.getName()).build(), call)
                .thenApply(result -> result.flatMap(V3ElectionService::leader));
    }

    private static Result<V3Reply<LeaderResponse>> leader(V3Reply<RangeResponse> range) {
        LeaderResponse.Builder head =
                LeaderResponse.newBuilder().setHeader(range.head().getHeader());
        if (range.outline() instanceof Outline.Listed<RangeResponse> key) {
            // `kv` has the same number and type as `kvs`.
            return Result.of(new V3Reply<>(
                    new Outline.Listed<>(head.build(), LeaderResponse.KV_FIELD_NUMBER, key.fieldBytes(), key.parts()),
                    range.release()));
        }
        RangeResponse whole = range.takeWhole();
        return whole.getKvsCount() > 0
                ? Result.of(V3Reply.of(head.setKv(whole.getKvs(0)).build()))
                : NO_LEADER.result();
    }

    private CompletableFuture<Result<ResignResponse>> resign(ResignRequest request, V3Call call) {
        if (!request.hasLeader()) {
            return CompletableFuture.completedFuture(NO_LEADER_KEY.result());
        }
        return kv.txn(
                        QueueKeys.dequeue(
                                request.getLeader().getKey(),
                                request.getLeader().getRev()),
                        call)
                .thenApply(result -> result.map(txn ->
                        ResignResponse.newBuilder().setHeader(txn.getHeader()).build()));
    }
}
