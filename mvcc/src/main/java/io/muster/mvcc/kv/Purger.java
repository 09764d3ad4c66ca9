package io.muster.mvcc.kv;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Deletes compacted history in small steps. Each change names the version that it ended, so a pass reads only the
/// changes since the previous compaction.
public final class Purger {
    private static final byte[] PROGRESS = "purge".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] RECLAIMED = "reclaimed".getBytes(StandardCharsets.US_ASCII);
    private static final int STEP_BYTES = 128 << 10;
    private static final long MIN_GARBAGE_BYTES = 32 << 20;

    /// The next change of the pass up to revision `target`.
    private record Progress(long target, long revision, int sub) {
        boolean isDone() {
            return revision > target;
        }

        byte[] row() {
            return ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                    .putLong(target)
                    .putLong(revision)
                    .putInt(sub)
                    .array();
        }
    }

    private final Backend backend;
    private Progress progress = new Progress(0, 1, 0);

    public Purger(Backend backend) {
        this.backend = backend;
        byte[] row = backend.get(Table.META, PROGRESS);
        if (row != null) {
            ByteBuffer fields = ByteBuffer.wrap(row);
            progress = new Progress(fields.getLong(), fields.getLong(), fields.getInt());
        }
    }

    /// Makes one step of at most `maxChanges`, and returns whether more is left.
    public boolean step(Totals totals, int maxChanges) {
        if (!isBehind(totals)) {
            return false;
        }
        // A new pass starts with the previous target, whose events were kept.
        long revision = progress.target();
        Progress from = progress.isDone() ? new Progress(totals.compactRevision(), revision, 0) : progress;
        List<Mutation> mutations = new ArrayList<>();
        Progress next = collect(new Keys(backend, totals), from, maxChanges, mutations);
        mutations.add(new Mutation(Table.META, PROGRESS, next.row()));
        backend.write(mutations);
        progress = next;
        return isBehind(totals);
    }

    /// The bytes that were purged since [#reclaimed]; 0 unless they are worth rewriting the store for. That takes half
    /// of its size, so a byte is rewritten at most twice for each one that is freed.
    public long garbageBytes(Totals totals) {
        long garbage = isBehind(totals) ? 0 : totals.compactedBytes() - reclaimedBytes();
        return garbage < Math.max(MIN_GARBAGE_BYTES, totals.logicalBytes() / 2) ? 0 : garbage;
    }

    /// Records that the backend has freed the space of [#garbageBytes].
    public void reclaimed(Totals totals, long bytes) {
        long sum = Math.min(reclaimedBytes() + bytes, totals.compactedBytes());
        byte[] row = ByteBuffer.allocate(Long.BYTES).putLong(sum).array();
        backend.write(List.of(new Mutation(Table.META, RECLAIMED, row)));
    }

    private long reclaimedBytes() {
        byte[] row = backend.get(Table.META, RECLAIMED);
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    private boolean isBehind(Totals totals) {
        return !progress.isDone() || progress.target() < totals.compactRevision();
    }

    private static Progress collect(Keys keys, Progress from, int maxChanges, List<Mutation> deletions) {
        long target = from.target();
        try (Cursor rows = keys.changes(from.revision(), from.sub(), target)) {
            long bytes = 0;
            for (int changes = 0; rows.next(); changes++) {
                Change change = Change.read(rows);
                if (changes >= maxChanges || bytes >= STEP_BYTES) {
                    return new Progress(target, change.revision(), change.sub());
                }
                bytes += Version.heapBytes(change.key());
                collect(change, target, deletions);
            }
        }
        return new Progress(target, target + 1, 0);
    }

    /// A watch may start at the compaction revision, so all of its events stay.
    private static void collect(Change change, long target, List<Mutation> deletions) {
        Version ended = change.before();
        if (ended != null) {
            deletions.add(
                    new Mutation(Table.VERSIONS, RowKeys.version(change.key(), change.revision(), change.sub()), null));
            if (ended.mod() < target) {
                deletions.add(new Mutation(Table.VALUES, RowKeys.value(ended), null));
                deletions.add(new Mutation(Table.REVISIONS, RowKeys.change(ended.mod(), ended.sub()), null));
            }
        }
        if (change.after() == null && change.revision() < target) {
            deletions.add(new Mutation(Table.REVISIONS, RowKeys.change(change.revision(), change.sub()), null));
        }
    }
}
