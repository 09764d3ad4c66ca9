package io.muster.mvcc.kv;

import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The revisions and sizes of the keyspace.
///
/// @param compactRevision -1 before the first compaction, as in etcd
/// @param liveBytes the size of the newest versions
/// @param historyBytes the size of all versions that were ever replaced or deleted, and of all deletions
/// @param compactedBytes the part of `historyBytes` that is compacted
/// @param digest a running checksum of all changes
public record Totals(
        long revision,
        long compactRevision,
        long keys,
        long liveBytes,
        long historyBytes,
        long compactedBytes,
        long digest,
        Lineage lineage) {
    public static final Totals EMPTY = new Totals(1, -1, 0, 0, 0, 0, 0, Lineage.OWN);
    public static final int BYTES = 7 * Long.BYTES;

    private static final long DIGEST_MULTIPLIER = 0x9e3779b97f4a7c15L;

    public static Totals read(ByteBuffer row, Lineage lineage) {
        return new Totals(
                row.getLong(),
                row.getLong(),
                row.getLong(),
                row.getLong(),
                row.getLong(),
                row.getLong(),
                row.getLong(),
                lineage);
    }

    public void write(ByteBuffer row) {
        row.putLong(revision).putLong(compactRevision).putLong(keys);
        row.putLong(liveBytes).putLong(historyBytes).putLong(compactedBytes).putLong(digest);
    }

    public long logicalBytes() {
        return liveBytes + historyBytes - compactedBytes;
    }

    Totals after(Change change, long checksum) {
        long replaced = change.before() == null ? 0 : change.before().logicalBytes();
        long added = change.after() == null ? 0 : change.after().logicalBytes();
        long deletion = change.after() == null ? Version.OVERHEAD + change.key().size() : 0;
        return new Totals(
                change.revision(),
                compactRevision,
                keys + change.addedKeys(),
                liveBytes + added - replaced,
                historyBytes + replaced + deletion,
                compactedBytes,
                (digest + checksum) * DIGEST_MULTIPLIER,
                lineage);
    }

    /// The same keys at a later revision, with all history compacted.
    public Totals continuedAt(long later) {
        return new Totals(later, later, keys, liveBytes, historyBytes, historyBytes, digest, lineage);
    }

    public Totals compacted(long at, long bytes) {
        return new Totals(revision, at, keys, liveBytes, historyBytes, bytes, digest, lineage);
    }

    public Totals inheriting() {
        return with(digest, Lineage.INHERITING);
    }

    /// Restarts the digest from the newest versions, which are the same wherever the import began.
    public Totals settled(TableReader tables) {
        long sum = 0;
        var checksum = new CRC32C();
        try (Cursor rows = tables.scan(Table.LATEST, new byte[0], null)) {
            while (rows.next()) {
                checksum.reset();
                checksum.update(rows.key());
                checksum.update(rows.value());
                sum = (sum + checksum.getValue()) * DIGEST_MULTIPLIER;
            }
        }
        // Other members may have found nothing to import.
        return with(sum, revision == EMPTY.revision ? Lineage.OWN : Lineage.INHERITED);
    }

    private Totals with(long newDigest, Lineage newLineage) {
        return new Totals(
                revision, compactRevision, keys, liveBytes, historyBytes, compactedBytes, newDigest, newLineage);
    }
}
