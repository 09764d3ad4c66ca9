package io.muster.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.api.V3Error;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The behaviour of the store, with a full copy of the keys for every revision.
final class NaiveStore {
    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient V3Error error;

        Refusal(V3Error error) {
            super(error.text(), null, false, false);
            this.error = error;
        }
    }

    private final List<Map<ByteString, KeyValue>> copies = new ArrayList<>(List.of(Map.of(), Map.of()));
    private final List<Revision> history = new ArrayList<>();
    private final Set<Long> leases = new HashSet<>();
    private final List<Event> pending = new ArrayList<>();
    private Map<ByteString, KeyValue> keys = new TreeMap<>(KeyRange.ORDER);
    long compacted = -1;

    long revision() {
        return copies.size() - 1L;
    }

    int size() {
        return keys.size();
    }

    Result<Message> apply(V3Command command) {
        Result<Message> result = attempt(() -> switch (command.getKindCase()) {
            case PUT -> put(command.getPut());
            case DELETE_RANGE -> delete(command.getDeleteRange());
            case TXN -> txn(command.getTxn());
            case COMPACT -> compact(command.getCompact().getRevision());
            default -> lease(command.getLease());
        });
        if (result instanceof Result.Ok && !pending.isEmpty()) {
            copies.add(keys);
            history.add(new Revision(revision(), List.copyOf(pending)));
        }
        pending.clear();
        keys = new TreeMap<>(KeyRange.ORDER);
        keys.putAll(copies.getLast());
        return result;
    }

    Result<RangeResponse> read(RangeRequest request) {
        return attempt(() -> range(request));
    }

    /// All revisions from one on, as they were when they were made.
    List<Revision> since(long revision) {
        return history.stream().filter(past -> past.number() >= revision).toList();
    }

    List<Revision> events(KeyRange range, long from, boolean prevKv) {
        return since(from).stream()
                .map(past -> new Revision(
                        past.number(),
                        past.events().stream()
                                .filter(event -> range.contains(event.getKv().getKey()))
                                .map(event -> prevKv && past.number() > compacted
                                        ? event
                                        : event.toBuilder().clearPrevKv().build())
                                .toList()))
                .filter(past -> !past.events().isEmpty())
                .toList();
    }

    private static <T> Result<T> attempt(Supplier<T> request) {
        try {
            return Result.of(request.get());
        } catch (Refusal refusal) {
            return refusal.error.result();
        }
    }

    private static void require(boolean condition, V3Error error) {
        if (!condition) {
            throw new Refusal(error);
        }
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder()
                .setRevision(revision() + (pending.isEmpty() ? 0 : 1))
                .build();
    }

    private static List<KeyValue> select(Map<ByteString, KeyValue> from, ByteString key, ByteString end) {
        return from.values().stream()
                .filter(kv -> KeyRange.of(key, end).contains(kv.getKey()))
                .toList();
    }

    private PutResponse put(PutRequest request) {
        KeyValue old = keys.getOrDefault(request.getKey(), KeyValue.getDefaultInstance());
        boolean exists = old.getVersion() > 0;
        require(request.getLease() == 0 || leases.contains(request.getLease()), V3Error.LEASE_NOT_FOUND);
        require(exists || !(request.getIgnoreValue() || request.getIgnoreLease()), V3Error.KEY_NOT_FOUND);
        KeyValue kv = KeyValue.newBuilder()
                .setKey(request.getKey())
                .setValue(request.getIgnoreValue() ? old.getValue() : request.getValue())
                .setLease(request.getIgnoreLease() ? old.getLease() : request.getLease())
                .setCreateRevision(exists ? old.getCreateRevision() : revision() + 1)
                .setModRevision(revision() + 1)
                .setVersion(old.getVersion() + 1)
                .build();
        emit(Event.newBuilder().setKv(kv));
        keys.put(kv.getKey(), kv);
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
        return (exists && request.getPrevKv() ? response.setPrevKv(old) : response).build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest request) {
        List<KeyValue> found = select(keys, request.getKey(), request.getRangeEnd());
        found.forEach(this::remove);
        return DeleteRangeResponse.newBuilder()
                .setHeader(header())
                .setDeleted(found.size())
                .addAllPrevKvs(request.getPrevKv() ? found : List.of())
                .build();
    }

    private void remove(KeyValue kv) {
        emit(Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(kv.getKey()).setModRevision(revision() + 1)));
        keys.remove(kv.getKey());
    }

    private void emit(Event.Builder event) {
        KeyValue previous = copies.getLast().get(event.getKv().getKey());
        if (previous != null && keys.containsKey(previous.getKey())) {
            event.setPrevKv(previous);
        }
        pending.add(event.build());
    }

    private RangeResponse range(RangeRequest r) {
        require(r.getRevision() <= revision(), V3Error.FUTURE_REVISION);
        require(r.getRevision() <= 0 || r.getRevision() >= compacted, V3Error.COMPACTED);
        List<KeyValue> all =
                select(r.getRevision() > 0 ? copies.get((int) r.getRevision()) : keys, r.getKey(), r.getRangeEnd());
        boolean takesAll = r.getLimit() <= 0
                || r.getSortOrder() != RangeRequest.SortOrder.NONE
                || (r.getMinModRevision() | r.getMaxModRevision() | r.getMinCreateRevision() | r.getMaxCreateRevision())
                        != 0;
        Comparator<KeyValue> order =
                switch (r.getSortTarget()) {
                    case VERSION -> Comparator.comparing(KeyValue::getVersion);
                    case CREATE -> Comparator.comparing(KeyValue::getCreateRevision);
                    case MOD -> Comparator.comparing(KeyValue::getModRevision);
                    case VALUE -> Comparator.comparing(KeyValue::getValue, KeyRange.ORDER);
                    default -> Comparator.comparing(KeyValue::getKey, KeyRange.ORDER);
                };
        List<KeyValue> sorted = all.stream()
                .limit(r.getCountOnly() ? 0 : takesAll ? all.size() : r.getLimit() + 1)
                .filter(kv -> r.getMinModRevision() == 0 || kv.getModRevision() >= r.getMinModRevision())
                .filter(kv -> r.getMaxModRevision() == 0 || kv.getModRevision() <= r.getMaxModRevision())
                .filter(kv -> r.getMinCreateRevision() == 0 || kv.getCreateRevision() >= r.getMinCreateRevision())
                .filter(kv -> r.getMaxCreateRevision() == 0 || kv.getCreateRevision() <= r.getMaxCreateRevision())
                .sorted(r.getSortOrder() == RangeRequest.SortOrder.DESCEND ? order.reversed() : order)
                .map(kv -> r.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv)
                .toList();
        boolean more = r.getLimit() > 0 && sorted.size() > r.getLimit();
        return RangeResponse.newBuilder()
                .setHeader(header())
                .addAllKvs(more ? sorted.subList(0, (int) r.getLimit()) : sorted)
                .setMore(more)
                .setCount(all.size())
                .build();
    }

    private TxnResponse txn(TxnRequest request) {
        List<RequestOp> chosen = flatten(request);
        for (RequestOp op : chosen) {
            PutRequest put = op.getRequestPut();
            require(
                    keys.containsKey(put.getKey()) || !(put.getIgnoreValue() || put.getIgnoreLease()),
                    V3Error.KEY_NOT_FOUND);
            require(put.getLease() == 0 || leases.contains(put.getLease()), V3Error.LEASE_NOT_FOUND);
        }
        for (RequestOp op : chosen) {
            long revision = op.getRequestRange().getRevision();
            require(revision <= revision(), V3Error.FUTURE_REVISION);
            require(revision == 0 || revision >= compacted, V3Error.COMPACTED);
        }
        return execute(request).setHeader(header()).build();
    }

    private List<RequestOp> branch(TxnRequest request) {
        return succeeds(request) ? request.getSuccessList() : request.getFailureList();
    }

    private List<RequestOp> flatten(TxnRequest request) {
        return branch(request).stream()
                .flatMap(op -> (op.hasRequestTxn() ? flatten(op.getRequestTxn()) : List.of(op)).stream())
                .toList();
    }

    private TxnResponse.Builder execute(TxnRequest request) {
        var response = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.getDefaultInstance())
                .setSucceeded(succeeds(request));
        for (RequestOp op : branch(request)) {
            ResponseOp.Builder part = ResponseOp.newBuilder();
            response.addResponses(
                    switch (op.getRequestCase()) {
                        case REQUEST_PUT -> part.setResponsePut(put(op.getRequestPut()));
                        case REQUEST_RANGE -> part.setResponseRange(range(op.getRequestRange()));
                        case REQUEST_TXN -> part.setResponseTxn(execute(op.getRequestTxn()));
                        default -> part.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
                    });
        }
        return response;
    }

    private boolean succeeds(TxnRequest request) {
        return request.getCompareList().stream().allMatch(compare -> {
            List<KeyValue> found = select(copies.getLast(), compare.getKey(), compare.getRangeEnd());
            return found.isEmpty()
                    ? compare.getTarget() != Compare.CompareTarget.VALUE
                            && holds(compare, KeyValue.getDefaultInstance())
                    : found.stream().allMatch(kv -> holds(compare, kv));
        });
    }

    private static boolean holds(Compare compare, KeyValue kv) {
        long order =
                switch (compare.getTarget()) {
                    case VERSION -> kv.getVersion() - compare.getVersion();
                    case CREATE -> kv.getCreateRevision() - compare.getCreateRevision();
                    case MOD -> kv.getModRevision() - compare.getModRevision();
                    case LEASE -> kv.getLease() - compare.getLease();
                    default -> KeyRange.ORDER.compare(kv.getValue(), compare.getValue());
                };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            default -> order != 0;
        };
    }

    private Message compact(long revision) {
        require(revision > compacted, V3Error.COMPACTED);
        require(revision <= revision(), V3Error.FUTURE_REVISION);
        compacted = revision;
        return CompactionResponse.newBuilder().setHeader(header()).build();
    }

    private Message lease(LeaseCommand command) {
        if (command.hasGrant()) {
            require(leases.add(command.getGrant().getID()), V3Error.LEASE_EXISTS);
            return LeaseGrantResponse.newBuilder()
                    .setHeader(header())
                    .setID(command.getGrant().getID())
                    .setTTL(command.getGrant().getTTL())
                    .build();
        }
        long id = command.getRevoke().getID();
        require(leases.remove(id), V3Error.LEASE_NOT_FOUND);
        keys.values().stream().filter(kv -> kv.getLease() == id).toList().forEach(this::remove);
        return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
    }
}
