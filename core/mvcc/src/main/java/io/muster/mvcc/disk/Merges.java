package io.muster.mvcc.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The RocksDB compactions that free space on request.
final class Merges {
    private static final int MAX_ROUNDS = 32;

    private static final long MIN_ROUND_BYTES = 64 << 20;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The share of the blob files that is not worth rewriting all of them for in the background.
    private static final double TOLERATED_GARBAGE = 0.1;

    private Merges() {}

    /// Drops deleted rows, and the blob files that hold no other value.
    static void mergeAll(RocksDB db, ColumnFamilyHandle table) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false)
                    .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
            db.compactRange(table, null, null, options);
        }
    }

    /// Moves the remaining values to new blob files, oldest first, in rounds that take at most half of the free space.
    /// Call it after [#mergeAll], which finds the garbage.
    ///
    /// RocksDB's own collection is off otherwise: it would rewrite old values at every merge, garbage or not.
    ///
    /// @param background whether to tolerate some garbage, and to pause between small rounds. Reading and deleting
    ///     gigabytes at once delays the Raft log's fsync by hundreds of milliseconds.
    static void collectBlobs(
            RocksDB db, ColumnFamilyHandle table, long freeBytes, boolean background, BooleanSupplier superseded)
            throws RocksDBException {
        long total = db.getLongProperty(table, "rocksdb.live-blob-file-size");
        long garbage = db.getLongProperty(table, "rocksdb.live-blob-file-garbage-size");
        if (garbage <= (background ? total * TOLERATED_GARBAGE : 0)) {
            return;
        }
        long wanted =
                background ? smallRound(db.getLongProperty(table, "rocksdb.live-sst-files-size")) : Long.MAX_VALUE;
        long room = Math.max(Math.min(wanted, freeBytes / 2), total / MAX_ROUNDS);
        long pause = 0;
        try {
            for (int files : rounds(BlobFiles.sizes(db), room)) {
                if (superseded.getAsBoolean()) {
                    return;
                }
                LockSupport.parkNanos(pause);
                pause = background ? PAUSE_NANOS : 0;
                // RocksDB takes a share of the present files, which become fewer, and rounds their number down.
                collectOldest(db, table, Math.min(1, (files + 0.5) / blobFiles(db, table)));
                mergeAll(db, table);
            }
        } finally {
            collectOldest(db, table, 0);
        }
    }

    // Each round also rewrites the rest of the table, which holds all small values.
    private static long smallRound(long tableBytes) {
        return Math.max(MIN_ROUND_BYTES, 2 * tableBytes);
    }

    /// The number of files in each round: as many as fit into `room` bytes, and at least one.
    static List<Integer> rounds(List<Long> sizes, long room) {
        List<Integer> rounds = new ArrayList<>();
        int files = 0;
        long bytes = 0;
        for (long size : sizes) {
            if (files > 0 && bytes + size > room) {
                rounds.add(files);
                files = 0;
                bytes = 0;
            }
            files++;
            bytes += size;
        }
        if (files > 0) {
            rounds.add(files);
        }
        return rounds;
    }

    private static long blobFiles(RocksDB db, ColumnFamilyHandle table) throws RocksDBException {
        return db.getLongProperty(table, "rocksdb.num-blob-files");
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
