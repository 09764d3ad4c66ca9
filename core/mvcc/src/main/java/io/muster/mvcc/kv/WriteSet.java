package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RequestOp;
import io.muster.mvcc.api.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The keys that a branch of a transaction may put and delete.
///
/// It finds the overlaps that etcd finds, and no more: a delete without an upper end overlaps nothing, and a nested
/// delete does not overlap the puts of earlier nested transactions. Such a key changes twice in one revision.
final class WriteSet {
    private final Set<ByteString> puts = new TreeSet<>(KeyRange.ORDER);

    /// The starts and ends of disjoint ranges.
    private final NavigableMap<ByteString, ByteString> deletes = new TreeMap<>(KeyRange.ORDER);

    private WriteSet() {}

    /// Null if a key is put twice, or put and deleted.
    static @Nullable WriteSet of(List<RequestOp> ops) {
        var set = new WriteSet();
        for (RequestOp op : ops) {
            if (op.hasRequestDeleteRange()) {
                var delete = op.getRequestDeleteRange();
                KeyRange range = KeyRange.of(delete.getKey(), delete.getRangeEnd());
                if (range.end() != null && !range.isEmpty()) {
                    set.delete(range.start(), range.end());
                }
            }
        }
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                WriteSet success = of(op.getRequestTxn().getSuccessList());
                WriteSet failure = of(op.getRequestTxn().getFailureList());
                if (success == null || failure == null) {
                    return null;
                }
                success.puts.addAll(failure.puts);
                if (!success.puts.stream().allMatch(set::put)) {
                    return null;
                }
                success.deletes.forEach(set::delete);
                failure.deletes.forEach(set::delete);
            }
        }
        for (RequestOp op : ops) {
            if (op.hasRequestPut() && !set.put(op.getRequestPut().getKey())) {
                return null;
            }
        }
        return set;
    }

    private boolean put(ByteString key) {
        return deletedRange(key) == null && puts.add(key);
    }

    private void delete(ByteString start, ByteString end) {
        var first = deletedRange(start);
        var last = deletedRange(end);
        ByteString from = first == null ? start : first.getKey();
        ByteString to = last == null ? end : last.getValue();
        deletes.subMap(from, to).clear();
        deletes.put(from, to);
    }

    private Map.@Nullable Entry<ByteString, ByteString> deletedRange(ByteString key) {
        var range = deletes.floorEntry(key);
        return range != null && KeyRange.ORDER.compare(key, range.getValue()) < 0 ? range : null;
    }
}
