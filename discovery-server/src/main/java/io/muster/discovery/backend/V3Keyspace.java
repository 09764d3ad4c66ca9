package io.muster.discovery.backend;

import com.google.protobuf.ByteString;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftStatus;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.EtcdClient;
import io.muster.grpc.client.KeptVersions;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.Compare.CompareResult;
import io.muster.grpc.v3.Compare.CompareTarget;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.keyspace.Action;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.member.token.TokenKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keyspace of an external etcd, by its v3 API. Its revision is the index, and each condition of a command
/// is one of a transaction.
///
/// The registry expires tokens by itself, and refuses members with a time to live, so no lease is needed.
final class V3Keyspace implements EtcdApi {
    private static final String FILES_ONLY =
            "the etcd with the tokens has no v2 API: it keeps neither directories nor keys with a ttl";

    private final EtcdClient etcd;
    private volatile long clusterId;
    private volatile RaftStatus status = new RaftStatus(MemberRole.FOLLOWER, 0, 0, 0);
    private volatile long index;

    V3Keyspace(EtcdClient etcd) {
        this.etcd = etcd;
    }

    void close() {
        etcd.close();
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public RaftStatus status() {
        return status;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public CompletableFuture<Outcome> submit(KeyCommand command) {
        return switch (command) {
            case Command.Create create
            when !create.dir() && create.ttl() == null ->
                put(Action.CREATE, create.key(), create.value(), List.of(version(create.key(), CompareResult.EQUAL)));
            case Command.Set set
            when !set.dir() && set.ttl() == null && !set.refresh() ->
                put(Action.SET, set.key(), set.value(), List.of());
            case Command.Update update
            when !update.dir() && update.ttl() == null && !update.refresh() ->
                put(Action.UPDATE, update.key(), update.value(), List.of(version(update.key(), CompareResult.GREATER)));
            case Command.CompareAndSwap swap when swap.ttl() == null && !swap.refresh() -> swap(swap);
            case Command.Delete delete -> delete(Action.DELETE, delete.key(), delete.recursive(), List.of());
            case Command.CompareAndDelete delete ->
                delete(Action.COMPARE_AND_DELETE, delete.key(), false, conditions(delete.key(), delete.condition()));
            case Command.Create _, Command.CreateInOrder _, Command.Set _, Command.Update _, Command.CompareAndSwap _ ->
                CompletableFuture.completedFuture(new Failure(ErrorCode.INVALID_FIELD, FILES_ONLY, index));
        };
    }

    @Override
    public CompletableFuture<Outcome> get(Read read) {
        RangeRequest question = below(read.key())
                .setSerializable(read.consistency() == Read.Consistency.LOCAL)
                .build();
        return etcd.range(question).thenApply(reply -> switch (reply) {
            case GrpcReply.Answer<RangeResponse> answer -> {
                long now = seen(answer.message().getHeader());
                yield V3Layout.find(read.key(), nodes(answer.message().getKvsList()), read.recursive())
                        .<Outcome>map(node -> new Event(Action.GET, node, null, now))
                        .orElseGet(() -> notFound(read.key(), now));
            }
            case GrpcReply.Refused<RangeResponse> refused -> unavailable(refused.refusal());
        });
    }

    /// Waits for the first answer, which contains the index.
    @Override
    public Watch watch(WatchRequest follow, Watch.Listener listener) {
        return V3KeyWatch.begin(etcd, follow, listener);
    }

    /// The question for a key and all below it.
    static RangeRequest.Builder below(Key key) {
        return RangeRequest.newBuilder().setKey(V3Layout.stored(key)).setRangeEnd(V3Layout.end(key));
    }

    static Failure unavailable(Refusal refusal) {
        String text = refusal.text();
        return new Failure(
                ErrorCode.RAFT_INTERNAL,
                refusal.code() == Code.UNAVAILABLE ? text : "the etcd with the tokens refused: " + text,
                0);
    }

    private CompletableFuture<Outcome> swap(Command.CompareAndSwap swap) {
        Key key = swap.key();
        CompletableFuture<Boolean> overflows = key.name().equals(TokenKey.HEARTBEAT.name())
                ? KeptVersions.areTooMany(etcd, V3Layout.stored(key))
                : CompletableFuture.completedFuture(false);
        return overflows.thenCompose(refused -> refused
                ? CompletableFuture.completedFuture(new Failure(ErrorCode.RAFT_INTERNAL, KeptVersions.REFUSAL, index))
                : put(Action.COMPARE_AND_SWAP, key, swap.value(), conditions(key, swap.condition())));
    }

    private CompletableFuture<Outcome> put(Action action, Key key, String value, List<Compare> conditions) {
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder()
                        .setKey(V3Layout.stored(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .setPrevKv(true))
                .build();
        return change(key, conditions, List.of(put), (answer, now) -> {
            KeyValue before = answer.getResponses(0).getResponsePut().getPrevKv();
            Node previous =
                    before.getKey().isEmpty() ? null : V3Layout.node(before).orElse(null);
            long created = previous == null ? now : previous.createdIndex();
            return new Event(action, V3Layout.file(key, value, now, created), previous, now);
        });
    }

    private CompletableFuture<Outcome> delete(Action action, Key key, boolean recursive, List<Compare> conditions) {
        List<RequestOp> removals = new ArrayList<>(List.of(removal(V3Layout.stored(key), ByteString.EMPTY)));
        if (recursive) {
            ByteString slash = V3Layout.stored(key).concat(ByteString.copyFromUtf8("/"));
            removals.add(removal(slash, V3Layout.end(key)));
        }
        return change(key, conditions, removals, (answer, now) -> {
            List<Node> removed = answer.getResponsesList().stream()
                    .flatMap(part -> nodes(part.getResponseDeleteRange().getPrevKvsList()).stream())
                    .toList();
            Node before = V3Layout.find(key, removed, false).orElse(null);
            return before == null ? notFound(key, now) : new Event(action, removed(key, before, now), before, now);
        });
    }

    /// A removed node, as an event shows it.
    static Node removed(Key key, @Nullable Node before, long now) {
        return new Node(
                key,
                null,
                before != null && before.dir(),
                null,
                0,
                List.of(),
                now,
                before == null ? now : before.createdIndex());
    }

    private static RequestOp removal(ByteString first, ByteString end) {
        return RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(first)
                        .setRangeEnd(end)
                        .setPrevKv(true))
                .build();
    }

    private interface Success {
        Outcome of(TxnResponse answer, long now);
    }

    private CompletableFuture<Outcome> change(
            Key key, List<Compare> conditions, List<RequestOp> operations, Success success) {
        TxnRequest question = TxnRequest.newBuilder()
                .addAllCompare(conditions)
                .addAllSuccess(operations)
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(V3Layout.stored(key))))
                .build();
        return etcd.txn(question).thenApply(reply -> switch (reply) {
            case GrpcReply.Answer<TxnResponse> answer -> {
                long now = seen(answer.message().getHeader());
                yield answer.message().getSucceeded()
                        ? success.of(answer.message(), now)
                        : unmet(
                                key,
                                conditions,
                                answer.message()
                                        .getResponses(0)
                                        .getResponseRange()
                                        .getKvsList(),
                                now);
            }
            case GrpcReply.Refused<TxnResponse> refused -> unavailable(refused.refusal());
        });
    }

    private static Failure unmet(Key key, List<Compare> conditions, List<KeyValue> present, long now) {
        if (present.isEmpty()) {
            return notFound(key, now);
        }
        boolean absent = conditions.getFirst().getTarget() == CompareTarget.VERSION;
        return absent
                ? new Failure(ErrorCode.KEY_EXISTS, key.path(), now)
                : new Failure(
                        ErrorCode.COMPARE_FAILED,
                        "the modifiedIndex is " + present.getFirst().getModRevision(),
                        now);
    }

    private static Compare version(Key key, CompareResult result) {
        return compare(key, CompareTarget.VERSION, result).setVersion(0).build();
    }

    private static List<Compare> conditions(Key key, Condition condition) {
        Optional<Compare> index = Optional.of(condition.prevIndex())
                .filter(expected -> expected != 0)
                .map(expected -> compare(key, CompareTarget.MOD, CompareResult.EQUAL)
                        .setModRevision(expected)
                        .build());
        Optional<Compare> value = Optional.of(condition.prevValue())
                .filter(expected -> !expected.isEmpty())
                .map(expected -> compare(key, CompareTarget.VALUE, CompareResult.EQUAL)
                        .setValue(ByteString.copyFromUtf8(expected))
                        .build());
        return Stream.of(index, value).flatMap(Optional::stream).toList();
    }

    private static Compare.Builder compare(Key key, CompareTarget target, CompareResult result) {
        return Compare.newBuilder()
                .setKey(V3Layout.stored(key))
                .setTarget(target)
                .setResult(result);
    }

    private static List<Node> nodes(List<KeyValue> found) {
        return found.stream().flatMap(one -> V3Layout.node(one).stream()).toList();
    }

    private static Failure notFound(Key key, long now) {
        return new Failure(ErrorCode.KEY_NOT_FOUND, key.path(), now);
    }

    private long seen(ResponseHeader header) {
        clusterId = header.getClusterId();
        index = Math.max(index, header.getRevision());
        status = new RaftStatus(MemberRole.FOLLOWER, header.getRaftTerm(), header.getRevision(), 0);
        return header.getRevision();
    }
}
