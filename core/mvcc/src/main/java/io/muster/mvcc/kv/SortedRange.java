package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// A range in another order than its keys', as a response that is read while it is sent. Each pass over the keys finds
/// the next window of the order: as many keys as the budget has room for, at a few bytes each. For one thread at a
/// time, except [#close].
final class SortedRange implements AutoCloseable {
    private static final int ENTRY_BYTES = 56;
    private static final int PREFIX_BYTES = 64;
    private static final int ENTRY_WITH_PREFIX_BYTES = ENTRY_BYTES + 48 + PREFIX_BYTES;
    /// A window of this size needs no budget, because it is dropped after one part.
    private static final int MIN_WINDOW = 2048;

    /// @param rank the sort target, unless that is the value
    /// @param prefix the beginning of the value, if that is the sort target
    /// @param ordinal the position in key order
    private record Entry(
            long rank, ByteString prefix, int ordinal, long mod, int sub, int valueBytes, int encodedBytes) {}

    private final Selection selection;
    private final Budget budget;
    private final Reservation memory;
    private final boolean byValue;
    private final Comparator<Entry> order;
    /// The number of matching keys that are sorted.
    private long candidates;

    private List<Entry> window = List.of();
    private long windowStart;
    private long windowBytes;

    SortedRange(Selection selection, Budget budget) {
        this.selection = selection;
        this.budget = budget;
        this.memory = budget.reserve();
        this.byValue = selection.request().getSortTarget() == SortTarget.VALUE;
        Comparator<Entry> target = byValue ? this::compareValues : Comparator.comparingLong(Entry::rank);
        // Ties are in key order, in both directions.
        this.order = (selection.request().getSortOrder() == SortOrder.DESCEND ? target.reversed() : target)
                .thenComparingInt(Entry::ordinal);
    }

    /// Counts the keys, and finds the size of the response. Call it once.
    Outline<RangeResponse> outline() {
        long count = 0;
        long bytes = 0;
        try (KeyCursor cursor = scan()) {
            for (; cursor.next(); count++) {
                Version version = cursor.version();
                if (selection.matches(version) && (selection.sortsAll() || candidates <= selection.limit())) {
                    candidates++;
                    bytes += selection.encodedBytes(version);
                }
            }
        }
        boolean more = candidates > selection.limit();
        RangeResponse head = RangeResponse.newBuilder()
                .setHeader(selection.keys().header())
                .setMore(more)
                .setCount(count)
                .build();
        return Outline.listed(
                head, RangeResponse.KVS_FIELD_NUMBER, more ? bytesUpToLimit() : bytes, new From(this, 0, null));
    }

    @Override
    public void close() {
        memory.close();
    }

    /// The keys from a position in the order on.
    ///
    /// @param previous the key before that position
    private record From(
            SortedRange range, long position, @Nullable Entry previous) implements Parts {
        @Override
        public Result<Next> read(ResponseMemory memory) {
            return range.read(position, previous, memory);
        }
    }

    private long total() {
        return Math.min(candidates, selection.limit());
    }

    private long bytesUpToLimit() {
        long bytes = 0;
        Entry previous = null;
        for (long position = 0; position < total(); position += window.size()) {
            fill(position, previous);
            bytes += window.stream().mapToLong(Entry::encodedBytes).sum();
            previous = window.getLast();
        }
        drop();
        return bytes;
    }

    private Result<Parts.Next> read(long position, @Nullable Entry previous, ResponseMemory partMemory) {
        // A part must not depend on where a window ends, so it has at most as many keys as the smallest window.
        long end = Math.min(total(), position + MIN_WINDOW);
        if (position < windowStart || end > windowStart + window.size()) {
            fill(position, previous);
        }
        List<Version> versions = new ArrayList<>();
        Entry last = previous;
        for (long bytes = 0; bytes < Parts.BYTES && position + versions.size() < end; ) {
            last = window.get((int) (position + versions.size() - windowStart));
            versions.add(selection.keys().put(last.mod(), last.sub()));
            bytes += selection.heapBytes(versions.getLast());
        }
        long next = position + versions.size();
        Parts rest = next == total() ? null : new From(this, next, last);
        if (rest == null || windowBytes == 0) {
            drop();
        }
        return selection.load(versions, partMemory).map(part -> new Parts.Next(part, rest));
    }

    private void fill(long position, @Nullable Entry previous) {
        drop();
        long size = reserve(total() - position);
        var best = new PriorityQueue<>(order.reversed());
        try (KeyCursor cursor = scan()) {
            for (int ordinal = 0; ordinal < candidates && cursor.next(); ) {
                Version version = cursor.version();
                if (!selection.matches(version)) {
                    continue;
                }
                Entry entry = entry(version, ordinal++);
                if ((previous == null || order.compare(entry, previous) > 0)
                        && (best.size() < size || order.compare(entry, best.element()) < 0)) {
                    best.add(entry);
                    if (best.size() > size) {
                        best.remove();
                    }
                }
            }
        }
        window = best.stream().sorted(order).toList();
        windowStart = position;
    }

    /// Returns the number of keys for the next window. A quarter of the budget is left to other sorts.
    private long reserve(long wanted) {
        int entryBytes = byValue ? ENTRY_WITH_PREFIX_BYTES : ENTRY_BYTES;
        long size = Math.min(wanted, (budget.most() - budget.used()) / 4 * 3 / entryBytes);
        if (size >= Math.min(wanted, MIN_WINDOW) && memory.grow(size * entryBytes)) {
            windowBytes = size * entryBytes;
            return size;
        }
        return Math.min(wanted, MIN_WINDOW);
    }

    private void drop() {
        window = List.of();
        memory.shrink(windowBytes);
        windowBytes = 0;
    }

    private KeyCursor scan() {
        return selection.scan(selection.range());
    }

    private Entry entry(Version version, int ordinal) {
        long rank =
                switch (selection.request().getSortTarget()) {
                    case KEY, VALUE, UNRECOGNIZED -> ordinal;
                    case VERSION -> version.number();
                    case CREATE -> version.create();
                    case MOD -> version.mod();
                };
        ByteString prefix = byValue ? selection.keys().value(version) : ByteString.EMPTY;
        if (prefix.size() > PREFIX_BYTES) {
            // A substring would keep the whole value on the heap.
            prefix = ByteString.copyFrom(prefix.substring(0, PREFIX_BYTES).asReadOnlyByteBuffer());
        }
        return new Entry(
                rank,
                prefix,
                ordinal,
                version.mod(),
                version.sub(),
                version.valueBytes(),
                Math.toIntExact(selection.encodedBytes(version)));
    }

    private int compareValues(Entry one, Entry other) {
        int byPrefix = KeyRange.ORDER.compare(one.prefix(), other.prefix());
        return byPrefix != 0 || Math.max(one.valueBytes(), other.valueBytes()) <= PREFIX_BYTES
                ? byPrefix
                : KeyRange.ORDER.compare(value(one), value(other));
    }

    private ByteString value(Entry entry) {
        return selection
                .keys()
                .value(new Version(ByteString.EMPTY, 0, entry.mod(), entry.sub(), 0, 0, entry.valueBytes()));
    }
}
