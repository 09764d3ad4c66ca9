package io.muster.mvcc.check;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// What a request does to the keys of one revision. It knows the options that [RandomRequests] uses.
final class Model {
    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);

    private final EventLog log;
    private final long revision;
    private final List<Event> events = new ArrayList<>();
    private TreePMap<ByteString, KeyValue> keys;

    /// @param response without headers
    /// @param events those of the next revision; empty if the request changes nothing
    record Outcome(ResponseOp response, List<Event> events) {}

    private Model(EventLog log, long revision) {
        this.log = log;
        this.revision = revision;
        this.keys = log.keysAt(revision);
    }

    static Outcome run(RequestOp request, EventLog log, long revision) {
        Model model = new Model(log, revision);
        return new Outcome(model.run(request), model.events);
    }

    private ResponseOp run(RequestOp request) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        switch (request.getRequestCase()) {
            case REQUEST_RANGE -> response.setResponseRange(range(request.getRequestRange()));
            case REQUEST_PUT -> response.setResponsePut(put(request.getRequestPut()));
            case REQUEST_DELETE_RANGE -> response.setResponseDeleteRange(delete(request.getRequestDeleteRange()));
            case REQUEST_TXN -> response.setResponseTxn(txn(request.getRequestTxn()));
            case REQUEST_NOT_SET -> throw new IllegalArgumentException("an empty operation");
        }
        return response.build();
    }

    private RangeResponse range(RangeRequest request) {
        // A revision that the store does not have is an error, so it equals no response.
        if (request.getRevision() > revision || (request.getRevision() > 0 && request.getRevision() < log.base())) {
            return RangeResponse.newBuilder().setCount(-1).build();
        }
        List<KeyValue> found = select(
                request.getRevision() > 0 ? log.keysAt(request.getRevision()) : keys,
                request.getKey(),
                request.getRangeEnd());
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(found.size());
        if (request.getCountOnly()) {
            return response.build();
        }
        long limit = request.getLimit() > 0 ? request.getLimit() : found.size();
        (request.getSortOrder() == RangeRequest.SortOrder.DESCEND ? found.reversed() : found)
                .stream()
                        .limit(limit)
                        .map(key -> request.getKeysOnly()
                                ? key.toBuilder().clearValue().build()
                                : key)
                        .forEach(response::addKvs);
        return response.setMore(found.size() > limit).build();
    }

    private PutResponse put(PutRequest request) {
        KeyValue previous = keys.get(request.getKey());
        KeyValue next = KeyValue.newBuilder()
                .setKey(request.getKey())
                .setValue(request.getValue())
                .setLease(request.getLease())
                .setCreateRevision(previous == null ? revision + 1 : previous.getCreateRevision())
                .setModRevision(revision + 1)
                .setVersion(previous == null ? 1 : previous.getVersion() + 1)
                .build();
        keys = keys.plus(request.getKey(), next);
        events.add(event(Event.EventType.PUT, next, previous));
        return previous != null && request.getPrevKv()
                ? PutResponse.newBuilder().setPrevKv(previous).build()
                : PutResponse.getDefaultInstance();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest request) {
        List<KeyValue> found = select(keys, request.getKey(), request.getRangeEnd());
        for (KeyValue previous : found) {
            keys = keys.minus(previous.getKey());
            events.add(deletion(previous, revision + 1));
        }
        return DeleteRangeResponse.newBuilder()
                .setDeleted(found.size())
                .addAllPrevKvs(request.getPrevKv() ? found : List.of())
                .build();
    }

    private TxnResponse txn(TxnRequest request) {
        boolean succeeded = request.getCompareList().stream().allMatch(this::holds);
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (RequestOp operation : succeeded ? request.getSuccessList() : request.getFailureList()) {
            response.addResponses(run(operation));
        }
        return response.build();
    }

    // As in etcd, nested comparisons do not see the writes of their own transaction.
    private boolean holds(Compare compare) {
        List<KeyValue> found = select(log.keysAt(revision), compare.getKey(), compare.getRangeEnd());
        if (found.isEmpty()) {
            return compare.getTarget() != Compare.CompareTarget.VALUE && holds(compare, KeyValue.getDefaultInstance());
        }
        return found.stream().allMatch(key -> holds(compare, key));
    }

    private static boolean holds(Compare compare, KeyValue key) {
        int order =
                switch (compare.getTarget()) {
                    case VERSION -> Long.compare(key.getVersion(), compare.getVersion());
                    case CREATE -> Long.compare(key.getCreateRevision(), compare.getCreateRevision());
                    case MOD -> Long.compare(key.getModRevision(), compare.getModRevision());
                    case LEASE -> Long.compare(key.getLease(), compare.getLease());
                    default -> order(key.getValue(), compare.getValue());
                };
        return switch (compare.getResult()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            default -> order != 0;
        };
    }

    private static List<KeyValue> select(TreePMap<ByteString, KeyValue> keys, ByteString start, ByteString end) {
        List<KeyValue> found = new ArrayList<>();
        for (var entry = keys.ceilingEntry(start);
                entry != null && contains(start, end, entry.getKey());
                entry = keys.higherEntry(entry.getKey())) {
            found.add(entry.getValue());
        }
        return found;
    }

    /// Whether a request's `key` and `range_end` cover a key.
    static boolean contains(ByteString start, ByteString end, ByteString key) {
        return end.isEmpty()
                ? key.equals(start)
                : order(start, key) <= 0 && (end.equals(UNBOUNDED) || order(key, end) < 0);
    }

    private static int order(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other);
    }

    static Event deletion(KeyValue previous, long revision) {
        return event(
                Event.EventType.DELETE,
                KeyValue.newBuilder()
                        .setKey(previous.getKey())
                        .setModRevision(revision)
                        .build(),
                previous);
    }

    static Event event(Event.EventType type, KeyValue key, @Nullable KeyValue previous) {
        Event.Builder event = Event.newBuilder().setType(type).setKv(key);
        return (previous == null ? event : event.setPrevKv(previous)).build();
    }
}
