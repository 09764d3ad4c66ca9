package io.muster.bench.fuzz.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// Random requests of the KV and Watch services, on few keys so that they meet.
final class KeyRequests {
    /// Leases have the IDs from 1 up to this.
    static final int LEASES = 5;

    /// The `range_end` for all keys from `key` on.
    static final ByteString FROM_KEY = ByteString.copyFrom(new byte[1]);

    // As Latin-1: prefixes of each other, and the bytes that key encodings escape. With more than 12 keys, etcd's sort
    // would leave equal versions or values in an unspecified order.
    private static final List<String> KEYS =
            List.of("a", "a\0", "a\0\0", "a\0b", "a\1", "ab", "a\377", "b", "b/1", "\0", "\377", "\377\377");

    private final Random random;
    private long revision = 1;
    private long compacted;
    private boolean deletesFromKey;

    KeyRequests(Random random) {
        this.random = random;
    }

    void sawRevision(long newest) {
        revision = Math.max(revision, newest);
    }

    void sawCompaction(long at) {
        compacted = at;
    }

    long compacted() {
        return compacted;
    }

    RangeRequest range() {
        var range = RangeRequest.newBuilder().setKey(key()).setRangeEnd(rangeEnd(70));
        range.setLimit(chance(40) ? random.nextInt(-1, 6) : 0).setRevision(chance(40) ? revision() : 0);
        if (chance(40)) {
            range.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        return range.setSerializable(chance(30))
                .setKeysOnly(chance(15))
                .setCountOnly(chance(10))
                .setMinModRevision(bound())
                .setMaxModRevision(bound())
                .setMinCreateRevision(bound())
                .setMaxCreateRevision(bound())
                .build();
    }

    PutRequest put() {
        var put = PutRequest.newBuilder()
                .setKey(key())
                .setPrevKv(chance(40))
                .setIgnoreValue(chance(6))
                .setIgnoreLease(chance(6));
        return put.setValue(put.getIgnoreValue() && chance(80) ? ByteString.EMPTY : value())
                .setLease(chance(20) ? lease() : 0)
                .build();
    }

    DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(rangeEnd(20))
                .setPrevKv(chance(50))
                .build();
    }

    /// A transaction with up to this many levels of transactions inside.
    TxnRequest txn(int depth) {
        deletesFromKey = false;
        return nested(depth);
    }

    private TxnRequest nested(int depth) {
        var txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addSuccess(operation(depth));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            txn.addFailure(operation(depth));
        }
        return txn.build();
    }

    // Physical, so that etcd has finished before the next request.
    CompactionRequest compaction() {
        return CompactionRequest.newBuilder()
                .setRevision(Math.max(1, revision()))
                .setPhysical(true)
                .build();
    }

    WatchCreateRequest watch() {
        var watch = WatchCreateRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(rangeEnd(70))
                .setPrevKv(chance(50));
        if (chance(25)) {
            watch.addFiltersValue(random.nextInt(2));
        }
        return watch.setStartRevision(chance(60) ? Math.clamp(revision(), 0, revision + 1) : 0)
                .setWatchId(chance(20) ? random.nextInt(9) : 0)
                .build();
    }

    long revision() {
        return switch (random.nextInt(10)) {
            case 0 -> compacted + random.nextInt(-1, 2);
            case 1 -> revision + random.nextInt(3);
            default -> Math.max(1, revision - random.nextInt(25));
        };
    }

    long lease() {
        return random.nextInt(LEASES) + 1L;
    }

    ByteString key() {
        return random.nextInt(100) == 0
                ? ByteString.EMPTY
                : ByteString.copyFrom(KEYS.get(random.nextInt(KEYS.size())), StandardCharsets.ISO_8859_1);
    }

    /// Whether a request has a range that ends at or before its start, at any depth.
    static boolean hasEmptyRange(Message request) {
        var endField = request.getDescriptorForType().findFieldByName("range_end");
        if (endField != null) {
            var key =
                    (ByteString) request.getField(request.getDescriptorForType().findFieldByName("key"));
            var end = (ByteString) request.getField(endField);
            return !end.isEmpty()
                    && !end.equals(FROM_KEY)
                    && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0;
        }
        return request.getAllFields().values().stream()
                .<Object>flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
                .anyMatch(value -> value instanceof Message part && hasEmptyRange(part));
    }

    ByteString rangeEnd(int percent) {
        if (!chance(percent)) {
            return ByteString.EMPTY;
        }
        return chance(35) ? FROM_KEY : key();
    }

    boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private RequestOp operation(int depth) {
        var op = RequestOp.newBuilder();
        return (switch (random.nextInt(depth > 0 ? 10 : 8)) {
                    case 0, 1, 2 -> op.setRequestRange(range());
                    case 3, 4, 5, 6 -> op.setRequestPut(putInTxn());
                    case 7 -> op.setRequestDeleteRange(deleteInTxn());
                    default -> op.setRequestTxn(nested(depth - 1));
                })
                .build();
    }

    private DeleteRangeRequest deleteInTxn() {
        DeleteRangeRequest delete = delete();
        deletesFromKey |= delete.getRangeEnd().equals(FROM_KEY);
        return delete;
    }

    // etcd 3.4 panics if a put keeps the value or lease of a key that its transaction has deleted in this way.
    private PutRequest putInTxn() {
        PutRequest put = put();
        return deletesFromKey
                ? put.toBuilder().clearIgnoreValue().clearIgnoreLease().build()
                : put;
    }

    private Compare compare() {
        int target = random.nextInt(5);
        var compare = Compare.newBuilder()
                .setKey(key())
                .setRangeEnd(rangeEnd(25))
                .setResultValue(random.nextInt(4))
                .setTargetValue(target);
        // Sometimes the operand is that of another target.
        return (switch (chance(5) ? random.nextInt(5) : target) {
                    case 0 -> compare.setVersion(random.nextInt(4));
                    case 1 -> compare.setCreateRevision(chance(40) ? 0 : revision());
                    case 2 -> compare.setModRevision(chance(40) ? 0 : revision());
                    case 3 -> compare.setValue(value());
                    default -> compare.setLease(random.nextInt(LEASES + 1));
                })
                .build();
    }

    private long bound() {
        return chance(8) ? revision() : 0;
    }

    private ByteString value() {
        byte[] bytes = new byte[chance(2) ? 5000 : random.nextInt(3)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) random.nextInt(-1, 2);
        }
        return ByteString.copyFrom(bytes);
    }
}
