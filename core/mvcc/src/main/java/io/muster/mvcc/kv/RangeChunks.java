package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rest of a range in key order, as responses that are read while they are sent. A pass over the keys finds the
/// size of each; the values are read only once. Immutable.
public final class RangeChunks {
    /// Only the last chunk has a header, `more` and `count`. The others have at least one key.
    ///
    /// @param rest null for the last chunk
    public record Chunk(
            Outline<RangeResponse> outline, @Nullable RangeChunks rest) {}

    private final Selection selection;
    private final RangeCounts counts;
    private final KeyRange range;
    private final long earlierKeys;

    RangeChunks(Selection selection, RangeCounts counts) {
        this(selection, counts, selection.range(), 0);
    }

    private RangeChunks(Selection selection, RangeCounts counts, KeyRange range, long earlierKeys) {
        this.selection = selection;
        this.counts = counts;
        this.range = range;
        this.earlierKeys = earlierKeys;
    }

    /// Finds the next chunk, which ends with the key that reaches `maxBytes`. A request with filters must have no
    /// such limit.
    public Chunk read(long maxBytes) {
        long limit = selection.limit() - earlierKeys;
        long seen = 0;
        long taken = 0;
        long bytes = 0;
        boolean more = false;
        ByteString last = ByteString.EMPTY;
        boolean countOnly = selection.request().getCountOnly();
        try (KeyCursor cursor = selection.scan(range)) {
            while (!countOnly && !more && cursor.next()) {
                Version version = cursor.version();
                if (bytes >= maxBytes && taken < limit) {
                    return new Chunk(
                            outline(RangeResponse.getDefaultInstance(), taken, bytes),
                            new RangeChunks(selection, counts, selection.after(last), earlierKeys + taken));
                }
                seen++;
                if (selection.matches(version)) {
                    more = taken == limit;
                    if (!more) {
                        taken++;
                        bytes += selection.encodedBytes(version);
                        last = version.key();
                    }
                }
            }
            if (more || countOnly) {
                seen = counts.count(selection.keys(), range, selection.revision(), cursor, seen);
            }
        }
        if (more && !selection.isFiltered()) {
            counts.remember(selection.after(last), selection.revision(), seen - taken);
        }
        counts.remember(selection.range(), selection.revision(), earlierKeys + seen);
        RangeResponse head = RangeResponse.newBuilder()
                .setHeader(selection.keys().header())
                .setMore(more)
                .setCount(earlierKeys + seen)
                .build();
        return new Chunk(outline(head, taken, bytes), null);
    }

    private Outline<RangeResponse> outline(RangeResponse head, long keys, long bytes) {
        return Outline.listed(head, RangeResponse.KVS_FIELD_NUMBER, bytes, new FirstKeys(selection, range, keys));
    }

    /// The first `count` matching keys of a range.
    private record FirstKeys(Selection selection, KeyRange range, long count) implements Parts {
        @Override
        public Result<Next> read(ResponseMemory memory) {
            List<Version> versions = new ArrayList<>();
            try (KeyCursor cursor = selection.scan(range)) {
                for (long bytes = 0; bytes < BYTES && versions.size() < count && cursor.next(); ) {
                    Version version = cursor.version();
                    if (selection.matches(version)) {
                        versions.add(version);
                        bytes += selection.heapBytes(version);
                    }
                }
            }
            Parts rest = versions.size() == count
                    ? null
                    : new FirstKeys(
                            selection, selection.after(versions.getLast().key()), count - versions.size());
            return selection.load(versions, memory).map(part -> new Next(part, rest));
        }

        @Override
        public long heapBytes() {
            return selection.request().getSerializedSize();
        }
    }
}
