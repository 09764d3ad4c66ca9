package io.muster.api.v3.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.muster.api.Dialect;
import io.muster.api.PeerUrlCheck;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Service;
import io.muster.grpc.v3.Member;
import io.muster.grpc.v3.MemberAddRequest;
import io.muster.grpc.v3.MemberAddResponse;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.MemberPromoteRequest;
import io.muster.grpc.v3.MemberPromoteResponse;
import io.muster.grpc.v3.MemberRemoveRequest;
import io.muster.grpc.v3.MemberRemoveResponse;
import io.muster.grpc.v3.MemberUpdateRequest;
import io.muster.grpc.v3.MemberUpdateResponse;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.MemberIds;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// `etcdserverpb.Cluster`. As in etcd, its headers have no revision.
public final class V3ClusterService implements V3Service {
    private static final String SERVICE = "etcdserverpb.Cluster/";

    private final V3Context context;
    private final PromotionMeters promotions;

    public V3ClusterService(V3Context context) {
        this.context = context;
        this.promotions = new PromotionMeters(context.meters());
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                V3Method.unary(
                        SERVICE + "MemberList",
                        MemberListRequest.getDefaultInstance(),
                        MemberListResponse.getDefaultInstance(),
                        Requires.USER,
                        (request, _) -> list(request)),
                V3Method.unary(
                        SERVICE + "MemberAdd",
                        MemberAddRequest.getDefaultInstance(),
                        MemberAddResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (request, call) -> checked(request.getPeerURLsList())
                                .then(urls -> add(urls, request.getIsLearner(), call))),
                V3Method.unary(
                        SERVICE + "MemberUpdate",
                        MemberUpdateRequest.getDefaultInstance(),
                        MemberUpdateResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (request, call) ->
                                checked(request.getPeerURLsList()).then(urls -> update(request.getID(), urls, call))),
                V3Method.unary(
                        SERVICE + "MemberRemove",
                        MemberRemoveRequest.getDefaultInstance(),
                        MemberRemoveResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (request, call) -> remove(request.getID(), call)),
                V3Method.unary(
                        SERVICE + "MemberPromote",
                        MemberPromoteRequest.getDefaultInstance(),
                        MemberPromoteResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (request, call) -> promote(request.getID(), call)));
    }

    private CompletableFuture<Result<MemberListResponse>> list(MemberListRequest request) {
        CompletableFuture<Result<List<Member>>> listed =
                request.getLinearizable() || context.member().isPartial()
                        ? context.member()
                                .keyspace()
                                .barrier()
                                .thenApply(failure -> MemberErrors.ofBarrier(failure, this::members))
                        : completedFuture(Result.of(members()));
        return listed.thenApply(result -> result.map(members -> MemberListResponse.newBuilder()
                .setHeader(context.header(0))
                .addAllMembers(members)
                .build()));
    }

    private CompletableFuture<Result<MemberAddResponse>> add(List<String> urls, boolean learner, V3Call call) {
        // etcd takes the time in seconds, and so refuses a member that is removed and added within one.
        long id = MemberIds.member(urls, Long.toString(context.scheduler().random()));
        MemberInfo added = new MemberInfo(id, "", urls, List.of(), learner);
        return change(
                        learner
                                ? new MemberChange.AddLearner(
                                        added, context.settings().maxLearners())
                                : new MemberChange.Add(added),
                        call)
                .thenApply(result -> result.map(members -> MemberAddResponse.newBuilder()
                        .setHeader(context.header(0))
                        .setMember(message(added))
                        .addAllMembers(members)
                        .build()));
    }

    private CompletableFuture<Result<MemberUpdateResponse>> update(long id, List<String> urls, V3Call call) {
        return change(new MemberChange.Move(id, urls), call)
                .thenApply(result -> result.map(members -> MemberUpdateResponse.newBuilder()
                        .setHeader(context.header(0))
                        .addAllMembers(members)
                        .build()));
    }

    // A member may be notified of its own removal before it has applied it.
    private CompletableFuture<Result<MemberRemoveResponse>> remove(long id, V3Call call) {
        return change(new MemberChange.Remove(id), call)
                .thenApply(result -> result.map(members -> MemberRemoveResponse.newBuilder()
                        .setHeader(context.header(0))
                        .addAllMembers(members.stream()
                                .filter(member -> member.getID() != id)
                                .toList())
                        .build()));
    }

    private CompletableFuture<Result<MemberPromoteResponse>> promote(long id, V3Call call) {
        return change(new MemberChange.Promote(id), call).thenApply(result -> {
            promotions.count(result);
            return result.map(members -> MemberPromoteResponse.newBuilder()
                    .setHeader(context.header(0))
                    .addAllMembers(members)
                    .build());
        });
    }

    // The log does not check who changes members, and a member that had no leader may have admitted the call by
    // outdated permissions.
    private CompletableFuture<Result<List<Member>>> change(MemberChange change, V3Call call) {
        return context.log()
                .linearize()
                .thenCompose(current -> current.then(_ -> {
                    V3Error denied = context.check(call.identity(), Requires.ROOT);
                    return denied != null
                            ? completedFuture(denied.<List<Member>>result())
                            : context.member()
                                    .changeForV3(change)
                                    .thenApply(outcome -> MemberErrors.ofChange(outcome, this::members));
                }));
    }

    private List<Member> members() {
        return context.member().members().stream()
                .map(V3ClusterService::message)
                .toList();
    }

    private Result<List<String>> checked(List<String> peerUrls) {
        Optional<String> objection = context.member().objectionTo(peerUrls);
        if (objection.isPresent()) {
            return new V3Error(V3Error.Code.INVALID_ARGUMENT, objection.get()).result();
        }
        try {
            return Result.of(PeerUrlCheck.check(peerUrls, Dialect.V3_4));
        } catch (IllegalArgumentException _) {
            return V3Error.MEMBER_BAD_URLS.result();
        }
    }

    private static Member message(MemberInfo member) {
        return Member.newBuilder()
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.learner())
                .build();
    }
}
