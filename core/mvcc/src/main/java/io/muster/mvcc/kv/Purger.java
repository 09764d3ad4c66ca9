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
    private static final int BATCH_BYTES = 128 << 10;
    // Writes wait for a step.
    private static final int MIN_STEP_CHANGES = 180;
    // A put causes at most two changes: itself, and the deletion of its key.
    private static final int CHANGES_PER_PUT = 3;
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
    private boolean running;
    private long dueChanges;

    public Purger(Backend backend) {
        this.backend = backend;
        byte[] row = backend.get(Table.META, PROGRESS);
        if (row != null) {
            ByteBuffer fields = ByteBuffer.wrap(row);
            progress = new Progress(fields.getLong(), fields.getLong(), fields.getInt());
        }
    }

    /// Lengthens the next step of a running purge, so that no rate of writes outruns it.
    public void countPuts(long puts) {
        if (running) {
            dueChanges += puts * CHANGES_PER_PUT;
        }
    }

    /// Makes one step, and returns whether more is left.
    public boolean step(Totals totals) {
        while (isBehind(totals)) {
            dueChanges -= purgeBatch(totals, Math.max(MIN_STEP_CHANGES, dueChanges));
            if (dueChanges <= 0) {
                break;
            }
        }
        dueChanges = 0;
        running = isBehind(totals);
        return running;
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

    /// Returns the number of purged changes.
    private int purgeBatch(Totals totals, long maxChanges) {
        // A new pass starts with the previous target, whose events were kept.
        long revision = progress.target();
        Progress from = progress.isDone() ? new Progress(totals.compactRevision(), revision, 0) : progress;
        long target = from.target();
        Progress next = new Progress(target, target + 1, 0);
        List<Mutation> mutations = new ArrayList<>();
        int changes = 0;
        try (Cursor rows = new Keys(backend, totals).changes(from.revision(), from.sub(), target)) {
            for (long bytes = 0; rows.next(); changes++) {
                Change change = Change.read(rows);
                if (changes >= maxChanges || bytes >= BATCH_BYTES) {
                    next = new Progress(target, change.revision(), change.sub());
                    break;
                }
                bytes += Version.heapBytes(change.key());
                collect(change, target, mutations);
            }
        }
        mutations.add(new Mutation(Table.META, PROGRESS, next.row()));
        backend.write(mutations);
        progress = next;
        return changes;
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
