package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// A range in another order than its keys', as a response that is read while it is sent. Each pass over the keys finds
/// the next window of the order: as many keys as the budget has room for, at a few bytes each. For one thread at a
/// time, except [#close].
final class SortedRange implements AutoCloseable {
    private static final int ENTRY_BYTES = 56;
    /// What an entry takes for an excerpt of its value, besides the bytes.
    private static final int EXCERPT_OVERHEAD = 48;
    private static final int MIN_EXCERPT_BYTES = 64;
    /// A window of this size needs no budget, because it is dropped after one part.
    private static final int MIN_WINDOW = 2048;

    /// @param rank the sort target, unless that is the value
    /// @param excerpt of the value after [#common], if that is the sort target
    /// @param ordinal the position in key order
    private record Entry(
            long rank, ByteString excerpt, int ordinal, long mod, int sub, int valueBytes, int encodedBytes) {}

    /// The entries from a position in the order on.
    private record Window(long start, List<Entry> entries) {}

    private final Selection selection;
    private final SortMemory.Holder<Window> memory;
    private final boolean byValue;
    private final Comparator<Entry> order;
    /// The number of matching keys that are sorted.
    private long candidates;
    /// The length of the beginning that all their values share, and of the longest value.
    private int common = Integer.MAX_VALUE;

    private int longest;

    SortedRange(Selection selection, SortMemory memory) {
        this.selection = selection;
        this.memory = memory.holder();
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
        byte[] first = null;
        try (KeyCursor cursor = scan()) {
            for (; cursor.next(); count++) {
                Version version = cursor.version();
                if (selection.matches(version) && (selection.sortsAll() || candidates <= selection.limit())) {
                    candidates++;
                    bytes += selection.encodedBytes(version);
                    longest = Math.max(longest, version.valueBytes());
                    if (byValue && common > 0) {
                        byte[] value = selection.keys().value(version).toByteArray();
                        first = first == null ? value : first;
                        int differs = Arrays.mismatch(first, value);
                        common = Math.min(common, differs < 0 ? value.length : differs);
                    }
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

        @Override
        public long heapBytes() {
            return range.selection.request().getSerializedSize();
        }
    }

    private long total() {
        return Math.min(candidates, selection.limit());
    }

    private long bytesUpToLimit() {
        long bytes = 0;
        Entry previous = null;
        for (long position = 0; position < total(); ) {
            List<Entry> entries = fill(position, previous).entries();
            bytes += entries.stream().mapToLong(Entry::encodedBytes).sum();
            previous = entries.getLast();
            position += entries.size();
        }
        return bytes;
    }

    private Result<Parts.Next> read(long position, @Nullable Entry previous, ResponseMemory partMemory) {
        // A part must not depend on where a window ends, so it has at most as many keys as the smallest window.
        long end = Math.min(total(), position + MIN_WINDOW);
        Window window = memory.window();
        if (window == null
                || position < window.start()
                || end > window.start() + window.entries().size()) {
            window = fill(position, previous);
        }
        List<Version> versions = new ArrayList<>();
        Entry last = window.entries().getFirst();
        for (long bytes = 0; bytes < Parts.BYTES && position + versions.size() < end; ) {
            last = window.entries().get((int) (position + versions.size() - window.start()));
            versions.add(selection.keys().put(last.mod(), last.sub()));
            bytes += selection.heapBytes(versions.getLast());
        }
        long next = position + versions.size();
        Parts rest = next == total() ? null : new From(this, next, withExcerpt(last, MIN_EXCERPT_BYTES));
        Result<Parts.Next> part = selection.load(versions, partMemory).map(loaded -> new Parts.Next(loaded, rest));
        if (rest == null && part instanceof Result.Ok) {
            memory.drop();
        }
        return part;
    }

    // What memory is left once a window has all keys goes to longer excerpts, which save reading values again.
    private Window fill(long position, @Nullable Entry previous) {
        long wanted = total() - position;
        int overhead = byValue ? ENTRY_BYTES + EXCERPT_OVERHEAD : ENTRY_BYTES;
        int longestExcerpt = byValue ? longest - common : 0;
        int leastBytes = overhead + Math.min(longestExcerpt, MIN_EXCERPT_BYTES);
        long bytes = memory.reserve(wanted * ((long) overhead + longestExcerpt));
        long size = Math.min(wanted, Math.max(MIN_WINDOW, bytes / leastBytes));
        int excerptBytes = (int) Math.max(leastBytes, bytes / size) - overhead;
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
                    best.add(withExcerpt(entry, excerptBytes));
                    if (best.size() > size) {
                        best.remove();
                    }
                }
            }
        }
        Window window = new Window(position, best.stream().sorted(order).toList());
        if (size * leastBytes <= bytes) {
            memory.keep(window);
        } else {
            memory.drop();
        }
        return window;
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
        return new Entry(
                rank,
                byValue ? selection.keys().value(version).substring(common) : ByteString.EMPTY,
                ordinal,
                version.mod(),
                version.sub(),
                version.valueBytes(),
                Math.toIntExact(selection.encodedBytes(version)));
    }

    // A copy, because a substring would keep the whole value on the heap.
    private static Entry withExcerpt(Entry entry, int bytes) {
        if (entry.excerpt().isEmpty()) {
            return entry;
        }
        ByteString kept =
                entry.excerpt().substring(0, Math.min(bytes, entry.excerpt().size()));
        return new Entry(
                entry.rank(),
                ByteString.copyFrom(kept.asReadOnlyByteBuffer()),
                entry.ordinal(),
                entry.mod(),
                entry.sub(),
                entry.valueBytes(),
                entry.encodedBytes());
    }

    private int compareValues(Entry one, Entry other) {
        ByteBuffer first = one.excerpt().asReadOnlyByteBuffer();
        ByteBuffer second = other.excerpt().asReadOnlyByteBuffer();
        int shorter = Math.min(first.remaining(), second.remaining());
        int differs = first.mismatch(second);
        if (differs >= 0 && differs < shorter) {
            return Byte.compareUnsigned(
                    one.excerpt().byteAt(differs), other.excerpt().byteAt(differs));
        }
        if (common + shorter == Math.min(one.valueBytes(), other.valueBytes())) {
            return Integer.compare(one.valueBytes(), other.valueBytes());
        }
        return compareValues(withValue(one), withValue(other));
    }

    private Entry withValue(Entry entry) {
        return common + entry.excerpt().size() == entry.valueBytes()
                ? entry
                : entry(new Version(ByteString.EMPTY, 0, entry.mod(), entry.sub(), 0, 0, entry.valueBytes()), 0);
    }
}
