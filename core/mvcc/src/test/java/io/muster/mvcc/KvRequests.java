package io.muster.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/// Short forms of requests. Each character of a key or value is one byte.
public final class KvRequests {
    private KvRequests() {}

    public static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    public static PutRequest.Builder put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    public static RangeRequest.Builder range(String key, String end) {
        return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    public static DeleteRangeRequest.Builder delete(String key, String end) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
    }

    public static TxnRequest.Builder txn(Message.Builder... success) {
        return TxnRequest.newBuilder().addAllSuccess(ops(success));
    }

    public static CompactionRequest.Builder compact(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision);
    }

    public static LeaseCommand.Builder grant(long id) {
        return LeaseCommand.newBuilder()
                .setGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(60));
    }

    public static LeaseCommand.Builder revoke(long id) {
        return LeaseCommand.newBuilder()
                .setRevoke(LeaseRevokeRequest.newBuilder().setID(id));
    }

    public static AlarmRequest.Builder alarm(AlarmRequest.AlarmAction action, long member, AlarmType type) {
        return AlarmRequest.newBuilder().setAction(action).setMemberID(member).setAlarm(type);
    }

    public static List<RequestOp> ops(Message.Builder... requests) {
        return Arrays.stream(requests)
                .map(request -> wrap(RequestOp.newBuilder(), request).build())
                .toList();
    }

    public static V3Command.Builder command(Message.Builder request) {
        return wrap(V3Command.newBuilder(), request);
    }

    public static <T> T ok(Result<T> result) {
        if (result instanceof Result.Ok<T> ok) {
            return ok.value();
        }
        throw new AssertionError(result);
    }

    /// Sets the field that has the request's type.
    private static <B extends Message.Builder> B wrap(B outer, Message.Builder request) {
        var field = outer.getDescriptorForType().getFields().stream()
                .filter(candidate -> candidate.getType().name().equals("MESSAGE")
                        && candidate.getMessageType().equals(request.getDescriptorForType()))
                .findFirst()
                .orElseThrow();
        outer.setField(field, request.build());
        return outer;
    }
}
