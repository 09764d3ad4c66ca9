package io.muster.bench.chaos;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.MoveLeaderRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.TxnRequest;
import io.muster.testing.Eventually;
import java.time.Duration;
import java.util.Random;

/// The v3 calls with which a fault measures one member. They create no revision, so the v3 checks need not know them.
record Probe(V3Channel channel) implements AutoCloseable {
    private static final ByteString KEY = ByteString.copyFromUtf8("probe");

    Probe(ChaosMember member, Duration timeout) {
        this(V3Channel.plain(member.client().base(), timeout));
    }

    /// Makes a member the leader.
    static void moveLeader(ChaosCluster cluster, ChaosMember to) {
        Message move = MoveLeaderRequest.newBuilder()
                .setTargetID(Long.parseUnsignedLong(to.id(), 16))
                .build();
        Eventually.await(to.name() + " to lead", ChaosCluster.RECOVERY_LIMIT, () -> {
            try (Probe leader = new Probe(cluster.leader(), Duration.ofSeconds(5))) {
                return leader.succeeds(move) && to.leads();
            }
        });
    }

    /// Whether a write with a value of this size is acknowledged. Its put is in the branch that does not run, so the
    /// value passes through every log, but enlarges no store.
    boolean writes(int bytes) {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addFailureBuilder().getRequestPutBuilder().setKey(KEY).setValue(ByteString.copyFrom(value));
        return succeeds(txn.build());
    }

    /// Whether a linearizable read is answered.
    boolean reads() {
        return succeeds(RangeRequest.newBuilder().setKey(KEY).build());
    }

    /// Grants a lease, and returns its ID.
    long grant(Duration ttl) {
        Message grant = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
        return await(grant, LeaseGrantResponse.class).getID();
    }

    /// Sends a keepalive. Like etcd's clients, it does not wait for the response.
    void renew(long lease) {
        var _ = channel.call(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    boolean hasLease(long lease) {
        Message question = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return await(question, LeaseTimeToLiveResponse.class).getTTL() >= 0;
    }

    @Override
    public void close() {
        channel.close();
    }

    private boolean succeeds(Message request) {
        return channel.call(request).join() instanceof V3Channel.Reply.Response;
    }

    private <T> T await(Message request, Class<T> type) {
        V3Channel.Reply reply = Eventually.await(
                "a " + type.getSimpleName(),
                ChaosCluster.RECOVERY_LIMIT,
                () -> channel.call(request).join(),
                V3Channel.Reply.Response.class::isInstance);
        return type.cast(((V3Channel.Reply.Response) reply).message());
    }
}
