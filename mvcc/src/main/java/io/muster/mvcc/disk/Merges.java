package io.muster.mvcc.disk;

import java.nio.file.Path;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The RocksDB compactions that free space on request.
final class Merges {
    /// Blob files are rewritten if more than this part of them is garbage.
    private static final int GARBAGE_PART = 10;

    private static final int MAX_ROUNDS = 32;

    private Merges() {}

    /// Drops deleted rows, and the blob files that hold no other value.
    static void mergeAll(RocksDB db, ColumnFamilyHandle table) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
            db.compactRange(table, null, null, options);
        }
    }

    /// Moves the remaining values to new blob files, oldest first, in rounds that take about half of the free space.
    /// Call it after [#mergeAll], which finds the garbage.
    ///
    /// RocksDB's own collection is off otherwise: it would rewrite old values at every merge, garbage or not.
    static void collectBlobs(RocksDB db, ColumnFamilyHandle table, Path directory) throws RocksDBException {
        long total = db.getLongProperty(table, "rocksdb.live-blob-file-size");
        long garbage = db.getLongProperty(table, "rocksdb.live-blob-file-garbage-size");
        if (garbage <= total / GARBAGE_PART) {
            return;
        }
        long room = Math.max(1, directory.toFile().getUsableSpace() / 2);
        int rounds = Math.clamp(Math.ceilDiv(total - garbage, room), 1, MAX_ROUNDS);
        try {
            collectOldest(db, table, 1.0 / rounds);
            for (int i = 0; i < rounds; i++) {
                mergeAll(db, table);
            }
        } finally {
            collectOldest(db, table, 0);
        }
    }

    private static void collectOldest(RocksDB db, ColumnFamilyHandle table, double share) throws RocksDBException {
        db.setOptions(
                table,
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(share > 0)
                        .setBlobGarbageCollectionAgeCutoff(share)
                        .build());
    }
}
