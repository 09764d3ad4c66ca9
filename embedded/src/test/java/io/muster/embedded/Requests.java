package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.MemberRemoveRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.storage.DataDir;
import java.time.Duration;

/// v3 requests to a member, each on a new connection.
final class Requests {
    private Requests() {}

    static void put(MusterMember member, String value) {
        assertInstanceOf(V3Channel.Reply.Response.class, tryPut(member, value, Duration.ofSeconds(60)));
    }

    static V3Channel.Reply tryPut(MusterMember member, String value, Duration timeout) {
        return call(
                member,
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key"))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build(),
                timeout);
    }

    static String get(MusterMember member) {
        var reply = assertInstanceOf(
                V3Channel.Reply.Response.class,
                call(
                        member,
                        RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key"))
                                .build(),
                        Duration.ofSeconds(60)));
        return ((RangeResponse) reply.message()).getKvs(0).getValue().toStringUtf8();
    }

    /// Asks a member to remove itself. It may refuse until all members have been connected for a while.
    static void tryRemove(MusterMember member) {
        long id = DataDir.inspect(member.dataDirectory()).orElseThrow().memberId();
        var _ = call(member, MemberRemoveRequest.newBuilder().setID(id).build(), Duration.ofSeconds(5));
    }

    private static V3Channel.Reply call(MusterMember member, Message request, Duration timeout) {
        try (V3Channel channel = V3Channel.plain(member.clientUrl().toString(), timeout)) {
            return channel.call(request).join();
        }
    }
}
