package io.muster.keyspace.server.bootstrap;

import com.google.protobuf.ByteString;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.client.EtcdClient;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.Compare.CompareResult;
import io.muster.grpc.v3.Compare.CompareTarget;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.http.tls.ClientTls;
import io.muster.member.cluster.PublishedCluster;
import java.util.List;

/// The [PublicationSlot] of a token of v3 discovery.
public final class EtcdPublicationSlot implements PublicationSlot {
    private final EtcdClient client;
    private final ByteString key;

    /// @param tls for `https` endpoints
    public EtcdPublicationSlot(ClusterSource.Token source, ClientTls tls) {
        this.client = TokenJoin.connect(source.etcd(), tls);
        this.key = ByteString.copyFromUtf8(TokenErrors.REGISTRY + source.token() + "/" + PublishedCluster.NAME);
    }

    @Override
    public Content read() throws Failed, InterruptedException {
        List<KeyValue> found = message(TokenJoin.reply(
                        client.range(RangeRequest.newBuilder().setKey(key).build())))
                .getKvsList();
        return found.isEmpty()
                ? Content.NONE
                : new Content(
                        found.getFirst().getValue().toStringUtf8(),
                        found.getFirst().getModRevision());
    }

    @Override
    public void replace(Content before, String text) throws Failed, InterruptedException {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8(text))
                .build();
        GrpcReply<TxnResponse> reply = TokenJoin.reply(client.txn(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(CompareTarget.MOD)
                        .setResult(CompareResult.EQUAL)
                        .setModRevision(before.index()))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build()));
        if (reply instanceof GrpcReply.Refused<TxnResponse> refused
                && refused.refusal().code() == Code.UNIMPLEMENTED) {
            // Muster's service has no transactions, and compares the sequence number instead.
            var _ = message(TokenJoin.reply(client.put(put)));
        } else if (!message(reply).getSucceeded()) {
            throw new Failed(Kind.OVERTAKEN, "another publication came first");
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static <A> A message(GrpcReply<A> reply) throws Failed {
        return switch (reply) {
            case GrpcReply.Answer<A> answer -> answer.message();
            case GrpcReply.Refused<A> refused ->
                throw new Failed(
                        switch (refused.refusal().code()) {
                            case FAILED_PRECONDITION -> Kind.OVERTAKEN;
                            case PERMISSION_DENIED, UNAUTHENTICATED -> Kind.FORBIDDEN;
                            case INVALID_ARGUMENT, NOT_FOUND, UNIMPLEMENTED -> Kind.UNSUPPORTED;
                            default -> Kind.UNAVAILABLE;
                        },
                        refused.refusal().text());
        };
    }
}
