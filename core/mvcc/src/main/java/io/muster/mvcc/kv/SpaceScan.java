package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Finds the groups under a prefix that use the most space. It reads no values, keeps only the largest groups, and
/// works in steps that may each have their own view. For one thread at a time.
public final class SpaceScan {
    private static final int LARGEST = 50;
    private static final int ROW_WORK = 256;

    /// About 30,000 rows.
    private static final int STEP_WORK = 8 << 20;

    private static final Comparator<Share> BY_SIZE =
            Comparator.comparingLong(share -> share.space().bytes());

    private final KeyRange range;
    private final int prefixBytes;
    private final PriorityQueue<Share> largest = new PriorityQueue<>(BY_SIZE);
    private Space total = Space.NONE;
    private long groups;
    private @Nullable KeyGroup open;
    private Space openSpace = Space.NONE;

    // The next row of each table; null at its end.
    private byte @Nullable [] latestFrom;
    private byte @Nullable [] versionsFrom;

    /// Sizes as the quota counts versions.
    ///
    /// @param historyBytes the size of replaced and deleted versions that are not compacted
    public record Space(long keys, long liveBytes, long historyBytes) {
        static final Space NONE = new Space(0, 0, 0);

        public long bytes() {
            return liveBytes + historyBytes;
        }

        Space plus(Space other) {
            return new Space(keys + other.keys, liveBytes + other.liveBytes, historyBytes + other.historyBytes);
        }
    }

    /// The space of a group.
    ///
    /// @param complete false if the scan stopped in this group
    public record Share(KeyGroup group, Space space, boolean complete) {}

    /// What a scan has found.
    ///
    /// @param largest descending
    /// @param groups how many were seen
    /// @param next where the groups that were not reached start; null if there can be none
    public record Report(
            List<Share> largest,
            Space total,
            long groups,
            boolean complete,
            @Nullable ByteString next) {}

    /// All keys of the range must start with the same `prefixBytes` bytes.
    public SpaceScan(KeyRange range, int prefixBytes) {
        this.range = range;
        this.prefixBytes = prefixBytes;
        if (!range.isEmpty()) {
            latestFrom = range.start().toByteArray();
            versionsFrom = RowKeys.version(range.start(), 0, 0);
        }
    }

    public KeyRange range() {
        return range;
    }

    public boolean isDone() {
        return latestFrom == null && versionsFrom == null;
    }

    /// Reads the next rows of both tables, in the order of their keys.
    public void step(Keys keys) {
        ByteString end = range.end();
        try (Cursor latest = scan(keys, Table.LATEST, latestFrom, end == null ? null : end.toByteArray());
                Cursor versions =
                        scan(keys, Table.VERSIONS, versionsFrom, end == null ? null : RowKeys.version(end, 0, 0))) {
            Version live = nextLive(latest);
            Version ended = nextEnded(versions);
            long work = 0;
            while (work < STEP_WORK) {
                if (versions != null
                        && ended != null
                        && (live == null || KeyRange.ORDER.compare(ended.key(), live.key()) <= 0)) {
                    boolean kept = RowKeys.endOf(versions.key()) > keys.totals().compactRevision();
                    work += add(ended.key(), new Space(0, 0, kept ? ended.logicalBytes() : 0));
                    ended = nextEnded(versions);
                } else if (live != null) {
                    work += add(live.key(), new Space(1, live.logicalBytes(), 0));
                    live = nextLive(latest);
                } else {
                    break;
                }
            }
            latestFrom = latest == null || live == null ? null : latest.key();
            versionsFrom = versions == null || ended == null ? null : versions.key();
        }
    }

    /// Ends the scan, also if it is not done.
    public Report finish() {
        ByteString next = isDone() || open == null ? null : open.range().end();
        closeGroup(isDone());
        List<Share> shares = new ArrayList<>(largest);
        shares.sort(BY_SIZE.reversed().thenComparing(share -> share.group().name(), KeyRange.ORDER));
        return new Report(shares, total, groups, isDone(), next != null && range.contains(next) ? next : null);
    }

    // Returns the work.
    private int add(ByteString key, Space space) {
        if (open == null || !open.contains(key)) {
            closeGroup(true);
            open = KeyGroup.of(key, prefixBytes);
        }
        openSpace = openSpace.plus(space);
        return ROW_WORK + key.size();
    }

    // An incomplete group is always reported, because it may be the largest.
    private void closeGroup(boolean complete) {
        if (open != null && (openSpace.bytes() > 0 || !complete)) {
            groups++;
            total = total.plus(openSpace);
            largest.add(new Share(open, openSpace, complete));
            if (complete && largest.size() > LARGEST) {
                largest.remove();
            }
        }
        open = null;
        openSpace = Space.NONE;
    }

    private static @Nullable Cursor scan(Keys keys, Table table, byte @Nullable [] from, byte @Nullable [] to) {
        return from == null ? null : keys.tables().scan(table, from, to);
    }

    private static @Nullable Version nextLive(@Nullable Cursor rows) {
        return rows != null && rows.next() ? new KeyCursor.Newest(rows).version() : null;
    }

    private static @Nullable Version nextEnded(@Nullable Cursor rows) {
        return rows != null && rows.next() ? Version.read(RowKeys.keyOf(rows.key()), rows.value()) : null;
    }
}
