package io.muster.keyspace.server.token;

import com.google.protobuf.ByteString;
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
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.GrpcTransport;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenFailure.Kind;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenValue;
import java.util.Comparator;
import java.util.List;

/// The [TokenConnection] of a token of v3 discovery. Muster's service is told from an etcd by its lack of
/// transactions.
final class EtcdTokenConnection implements TokenConnection {
    private final EtcdClient client;
    private final String directory;

    private EtcdTokenConnection(EtcdClient client, String token) {
        this.client = client;
        this.directory = "/_etcd/registry/" + token + "/";
    }

    // Only a caller of this method loads the library for gRPC.
    static TokenConnection open(ClusterSource.Token source) throws StartFailure {
        return new EtcdTokenConnection(GrpcTransport.connect(source.etcd()), source.token());
    }

    @Override
    public TokenValue read(TokenKey key) {
        return range(RangeRequest.newBuilder().setKey(path(key))).stream()
                .map(found -> value(key, found))
                .findFirst()
                .orElseGet(() -> TokenValue.absent(key));
    }

    @Override
    public List<TokenValue> list() {
        ByteString prefix = ByteString.copyFromUtf8(directory + "members/");
        return range(RangeRequest.newBuilder()
                        .setKey(prefix)
                        .setRangeEnd(ByteString.copyFromUtf8(directory + "members0")))
                .stream()
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .map(found -> value(
                        new TokenKey(found.getKey().substring(prefix.size()).toStringUtf8()), found))
                .filter(value -> value.key().isRegistration())
                .toList();
    }

    @Override
    public TokenValue replace(TokenValue before, String text) {
        TokenKey key = before.key();
        if (key.equals(TokenKey.HEARTBEAT)
                && KeptVersions.areTooMany(client, path(key)).join()) {
            throw new TokenFailure(Kind.UNAVAILABLE, KeptVersions.REFUSAL);
        }
        PutRequest put = put(key, text);
        GrpcReply<TxnResponse> reply =
                ifUnchanged(before, RequestOp.newBuilder().setRequestPut(put));
        // Muster's service compares what these texts say about their predecessor instead.
        boolean numbered =
                List.of(TokenKey.CLUSTER, TokenKey.MOVED, TokenKey.HEARTBEAT).contains(key);
        long revision = numbered && isUnimplemented(reply)
                ? message(client.put(put).join()).getHeader().getRevision()
                : succeeded(reply);
        return new TokenValue(key, text, revision);
    }

    @Override
    public void delete(TokenValue before) {
        var deletion = DeleteRangeRequest.newBuilder().setKey(path(before.key()));
        var _ = succeeded(ifUnchanged(before, RequestOp.newBuilder().setRequestDeleteRange(deletion)));
    }

    @Override
    public boolean claim(String text) {
        GrpcReply<TxnResponse> empty =
                client.txn(TxnRequest.getDefaultInstance()).join();
        if (!isUnimplemented(empty)) {
            var _ = message(empty);
            return false;
        }
        var _ = message(client.put(put(TokenKey.CLAIM, text)).join());
        return true;
    }

    @Override
    public void close() {
        client.close();
    }

    private ByteString path(TokenKey key) {
        return ByteString.copyFromUtf8(directory + (key.isRegistration() ? "members/" : "") + key.name());
    }

    private List<KeyValue> range(RangeRequest.Builder request) {
        return message(client.range(request.build()).join()).getKvsList();
    }

    private PutRequest put(TokenKey key, String text) {
        return PutRequest.newBuilder()
                .setKey(path(key))
                .setValue(ByteString.copyFromUtf8(text))
                .build();
    }

    private GrpcReply<TxnResponse> ifUnchanged(TokenValue before, RequestOp.Builder change) {
        return client.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(path(before.key()))
                                .setTarget(CompareTarget.MOD)
                                .setResult(CompareResult.EQUAL)
                                .setModRevision(before.index()))
                        .addSuccess(change)
                        .build())
                .join();
    }

    /// Returns the revision of the change.
    private static long succeeded(GrpcReply<TxnResponse> reply) {
        TxnResponse response = message(reply);
        if (!response.getSucceeded()) {
            throw new TokenFailure(Kind.OVERTAKEN, "another write came first");
        }
        return response.getHeader().getRevision();
    }

    private static boolean isUnimplemented(GrpcReply<TxnResponse> reply) {
        return reply instanceof GrpcReply.Refused<TxnResponse> refused
                && refused.refusal().code() == Code.UNIMPLEMENTED;
    }

    private static TokenValue value(TokenKey key, KeyValue found) {
        return new TokenValue(key, found.getValue().toStringUtf8(), found.getModRevision());
    }

    private static <A> A message(GrpcReply<A> reply) {
        return switch (reply) {
            case GrpcReply.Answer<A> answer -> answer.message();
            case GrpcReply.Refused<A> refused ->
                throw new TokenFailure(
                        kind(refused.refusal()), refused.refusal().text());
        };
    }

    private static Kind kind(Refusal refusal) {
        return switch (refusal.code()) {
            case FAILED_PRECONDITION -> Kind.OVERTAKEN;
            // An earlier release of Muster's service denies the keys that it does not know.
            case PERMISSION_DENIED, UNAUTHENTICATED ->
                refusal.text().contains("cannot be put here") ? Kind.UNSUPPORTED : Kind.FORBIDDEN;
            case INVALID_ARGUMENT, UNIMPLEMENTED -> Kind.UNSUPPORTED;
            case NOT_FOUND -> Kind.UNKNOWN;
            default -> Kind.UNAVAILABLE;
        };
    }
}
