package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.Cursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Remembers how many keys recent large ranges had, so that the pages of a list, and repeated lists, need not count
/// them again. Only for revisions that are applied completely. Any thread may use it.
public final class RangeCounts {
    private static final int MIN_COUNT = 64;
    private static final int MAX_RANGES = 512;
    private static final int MAX_BYTES = 4 << 20;

    private record Known(KeyRange range, long revision, long count) {
        long bytes() {
            return (long) range.start().size()
                    + (range.end() == null ? 0 : range.end().size());
        }
    }

    private final Deque<Known> recent = new ArrayDeque<>();
    private long bytes;

    /// The number of keys in a range, of which `cursor` has passed `seen`. The difference from a known count is read in
    /// step with the cursor, and the one that ends first decides.
    long count(Keys keys, KeyRange range, long revision, KeyCursor cursor, long seen) {
        Known known = nearest(range, revision, keys.totals().compactRevision());
        long counted = seen;
        if (known == null) {
            while (cursor.next()) {
                counted++;
            }
            return counted;
        }
        long derived = known.count();
        if (known.revision() == revision) {
            try (KeyCursor skipped = keys.scan(new KeyRange(known.range().start(), range.start()), revision)) {
                for (; skipped.next(); derived--, counted++) {
                    if (!cursor.next()) {
                        return counted;
                    }
                }
            }
            return derived;
        }
        try (Cursor changes = keys.changes(known.revision() + 1, 0, revision)) {
            for (; changes.next(); counted++) {
                if (!cursor.next()) {
                    return counted;
                }
                Change change = Change.read(changes);
                derived += range.contains(change.key()) ? change.addedKeys() : 0;
            }
        }
        return derived;
    }

    void remember(KeyRange range, long revision, long count) {
        if (count >= MIN_COUNT) {
            ByteString end = range.end();
            var kept = new KeyRange(KeyRange.detached(range.start()), end == null ? null : KeyRange.detached(end));
            add(new Known(kept, revision, count));
        }
    }

    private synchronized void add(Known known) {
        if (recent.removeFirstOccurrence(known)) {
            bytes -= known.bytes();
        }
        recent.addFirst(known);
        bytes += known.bytes();
        while (recent.size() > MAX_RANGES || bytes > MAX_BYTES) {
            bytes -= recent.removeLast().bytes();
        }
    }

    /// An earlier page of the same list, or else the same range at an earlier revision.
    private synchronized @Nullable Known nearest(KeyRange range, long revision, long compactRevision) {
        Known page = null;
        Known earlier = null;
        for (Known known : recent) {
            if (known.revision() > revision || !Objects.equals(known.range().end(), range.end())) {
                continue;
            }
            int order = KeyRange.ORDER.compare(known.range().start(), range.start());
            if (known.revision() == revision) {
                if (order <= 0
                        && (page == null || page.range().contains(known.range().start()))) {
                    page = known;
                }
            } else if (order == 0
                    && known.revision() >= compactRevision
                    && (earlier == null || earlier.revision() < known.revision())) {
                earlier = known;
            }
        }
        return page == null ? earlier : page;
    }
}
