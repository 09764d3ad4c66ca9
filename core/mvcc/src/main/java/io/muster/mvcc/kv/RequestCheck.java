package io.muster.mvcc.kv;

import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is checked before a request is read or proposed, in etcd's order. Each check returns null for a valid request.
public final class RequestCheck {
    /// Protobuf parsers stop at 100 nested messages, and each transaction takes two.
    public static final int MAX_TXN_DEPTH = 48;

    private static final V3Error TOO_DEEP = new V3Error(
            V3Error.Code.INVALID_ARGUMENT,
            "etcdserver: txn request is nested more than " + MAX_TXN_DEPTH + " levels deep; split it");

    private RequestCheck() {}

    public static @Nullable V3Error check(RangeRequest request) {
        if (request.getKey().isEmpty()) {
            return V3Error.KEY_NOT_PROVIDED;
        }
        return request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED
                ? V3Error.INVALID_SORT_OPTION
                : null;
    }

    /// The checks of `RangeStream`.
    public static @Nullable V3Error checkStream(RangeRequest request) {
        V3Error invalid = check(request);
        if (invalid != null) {
            return invalid;
        }
        // With the order NONE and another target, etcd sorts each chunk by itself and skips keys.
        if (request.getSortOrder() == RangeRequest.SortOrder.DESCEND
                || request.getSortTarget() != RangeRequest.SortTarget.KEY) {
            return new V3Error(V3Error.Code.UNIMPLEMENTED, "RangeStream does not support custom sort orders");
        }
        return isFiltered(request)
                ? new V3Error(V3Error.Code.UNIMPLEMENTED, "RangeStream does not support revision filters")
                : null;
    }

    static boolean isFiltered(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    public static @Nullable V3Error check(PutRequest request) {
        if (request.getKey().isEmpty()) {
            return V3Error.KEY_NOT_PROVIDED;
        }
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            return V3Error.VALUE_PROVIDED;
        }
        return request.getIgnoreLease() && request.getLease() != 0 ? V3Error.LEASE_PROVIDED : null;
    }

    public static @Nullable V3Error check(DeleteRangeRequest request) {
        return request.getKey().isEmpty() ? V3Error.KEY_NOT_PROVIDED : null;
    }

    public static @Nullable V3Error check(TxnRequest request, int maxTxnOps) {
        V3Error error = check(request, maxTxnOps, 1);
        if (error != null) {
            return error;
        }
        // Nesting allows 100,000 scans of all keys in one request, which would occupy every member for hours.
        long maxScans = 2L * maxTxnOps;
        if (scans(request) > maxScans) {
            return new V3Error(
                    V3Error.Code.INVALID_ARGUMENT,
                    V3Error.TOO_MANY_OPS.text() + ": more than " + maxScans
                            + " have a range_end; split the request, or raise --max-txn-ops");
        }
        return WriteSet.of(request.getSuccessList()) == null || WriteSet.of(request.getFailureList()) == null
                ? V3Error.DUPLICATE_KEY
                : null;
    }

    /// Whether no branch, nested or not, has a put or a delete.
    public static boolean isReadOnly(TxnRequest request) {
        return isReadOnly(request.getSuccessList()) && isReadOnly(request.getFailureList());
    }

    /// The most comparisons and operations with a `range_end` that can run.
    private static long scans(TxnRequest request) {
        long compares = 0;
        for (Compare compare : request.getCompareList()) {
            compares += compare.getRangeEnd().isEmpty() ? 0 : 1;
        }
        return compares + Math.max(scans(request.getSuccessList()), scans(request.getFailureList()));
    }

    private static long scans(List<RequestOp> ops) {
        long count = 0;
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                count += scans(op.getRequestTxn());
            } else if (!op.getRequestRange().getRangeEnd().isEmpty()
                    || !op.getRequestDeleteRange().getRangeEnd().isEmpty()) {
                count++;
            }
        }
        return count;
    }

    private static boolean isReadOnly(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            if (!(op.hasRequestTxn() ? isReadOnly(op.getRequestTxn()) : op.hasRequestRange())) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable V3Error check(TxnRequest request, int maxOps, int depth) {
        int ops = Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (ops > maxOps) {
            return V3Error.TOO_MANY_OPS;
        }
        if (depth > MAX_TXN_DEPTH) {
            return TOO_DEEP;
        }
        for (Compare compare : request.getCompareList()) {
            V3Error error = check(compare);
            if (error != null) {
                return error;
            }
        }
        V3Error error = check(request.getSuccessList(), maxOps - ops, depth);
        return error == null ? check(request.getFailureList(), maxOps - ops, depth) : error;
    }

    private static @Nullable V3Error check(List<RequestOp> ops, int maxNestedOps, int depth) {
        for (RequestOp op : ops) {
            V3Error error =
                    switch (op.getRequestCase()) {
                        case REQUEST_RANGE -> check(op.getRequestRange());
                        case REQUEST_PUT -> check(op.getRequestPut());
                        case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
                        case REQUEST_TXN -> check(op.getRequestTxn(), maxNestedOps, depth + 1);
                        case REQUEST_NOT_SET -> V3Error.KEY_NOT_FOUND;
                    };
            if (error != null) {
                return error;
            }
        }
        return null;
    }

    private static @Nullable V3Error check(Compare compare) {
        if (compare.getKey().isEmpty()) {
            return V3Error.KEY_NOT_PROVIDED;
        }
        if (compare.getResult() == Compare.CompareResult.UNRECOGNIZED) {
            return invalid("result " + compare.getResultValue() + "; use EQUAL, GREATER, LESS or NOT_EQUAL");
        }
        return compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED
                ? invalid("target " + compare.getTargetValue() + "; use VERSION, CREATE, MOD, VALUE or LEASE")
                : null;
    }

    private static V3Error invalid(String what) {
        return new V3Error(V3Error.Code.INVALID_ARGUMENT, "etcdserver: invalid compare " + what);
    }
}
