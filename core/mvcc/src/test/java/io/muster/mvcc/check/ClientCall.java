package io.muster.mvcc.check;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A request and its outcome. Times may be those of any clock that all clients share.
public record ClientCall(Message request, long invoked, long returned, Result<? extends Message> result) {
    private static final TextFormat.Printer PRINTER = TextFormat.printer().emittingSingleLine(true);

    /// A call that may take effect at any later time, or never.
    public static ClientCall unanswered(Message request, long invoked) {
        return new ClientCall(request, invoked, Long.MAX_VALUE, V3Error.TIMEOUT.result());
    }

    @Nullable
    public Message response() {
        return result instanceof Result.Ok<? extends Message> ok ? ok.value() : null;
    }

    /// The error of a call that must have had no effect.
    @Nullable
    public V3Error rejection() {
        return result instanceof Result.Failed<?> failed && !isUnknown() ? failed.error() : null;
    }

    /// Whether it failed in a way that says nothing about the store.
    public boolean isUnknown() {
        return result instanceof Result.Failed<?> failed
                && (failed.error().code() == V3Error.Code.UNAVAILABLE
                        || failed.error().code() == V3Error.Code.RESOURCE_EXHAUSTED
                        || failed.error().text().startsWith(V3Error.NOT_CAPABLE.text()));
    }

    /// The revision in the response's header; 0 without a response.
    public long revision() {
        Message response = response();
        return response == null
                ? 0
                : ((ResponseHeader) response.getField(
                                response.getDescriptorForType().findFieldByName("header")))
                        .getRevision();
    }

    /// Whether it must see all that any client had seen before it was invoked.
    boolean isLinearizable() {
        return switch (request) {
            case RangeRequest range -> !range.getSerializable();
            case TxnRequest txn ->
                !Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(operation -> operation.getRequestRange().getSerializable());
            case HashKVRequest _ -> false;
            default -> true;
        };
    }

    /// The request as a transaction; null unless it reads or writes keys.
    @Nullable
    RequestOp operation() {
        RequestOp.Builder operation = RequestOp.newBuilder();
        return switch (request) {
            case RangeRequest range -> operation.setRequestRange(range).build();
            case PutRequest put -> operation.setRequestPut(put).build();
            case DeleteRangeRequest delete ->
                operation.setRequestDeleteRange(delete).build();
            case TxnRequest txn -> operation.setRequestTxn(txn).build();
            default -> null;
        };
    }

    /// The ranges, puts and deletes of all branches.
    Stream<RequestOp> leaves() {
        return Stream.ofNullable(operation()).flatMap(ClientCall::leaves);
    }

    private static Stream<RequestOp> leaves(RequestOp operation) {
        TxnRequest txn = operation.getRequestTxn();
        return operation.hasRequestTxn()
                ? Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .flatMap(ClientCall::leaves)
                : Stream.of(operation);
    }

    static String text(Message message) {
        return message.getDescriptorForType().getName() + " { " + PRINTER.printToString(message) + "}";
    }

    static String text(List<? extends Message> messages) {
        return messages.stream().map(ClientCall::text).toList().toString();
    }

    /// The kind of request with its revision or error, which is much cheaper than [#toString].
    public String summary() {
        return request.getClass().getSimpleName()
                + (result instanceof Result.Failed<?> failed
                        ? ": " + failed.error().text()
                        : " at revision " + revision());
    }

    @Override
    public String toString() {
        return text(request) + " -> "
                + switch (result) {
                    case Result.Ok<? extends Message> ok -> text(ok.value());
                    case Result.Failed<?> failed -> failed.error().text();
                };
    }
}
