package io.muster.mvcc.disk;

import io.muster.common.admission.StoreDescriptors;
import io.muster.mvcc.backend.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionOptionsUniversal;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteOptions;

/// The options of one open database. The cache and the write buffers take memory only as they fill.
final class RocksSettings implements AutoCloseable {
    private static final long MIB = 1 << 20;
    /// Fixed, so that a newer RocksDB writes files that the previous release can read.
    private static final int FILE_FORMAT = 6;

    /// Values of this size are kept in blob files, which merging does not rewrite. Smaller ones are cheaper to read
    /// and compress in shared blocks.
    private static final int MIN_BLOB_BYTES = 512;

    /// What happens to a file that is mostly deletions.
    private enum Deletions {
        /// It is merged without waiting for more writes, which returns its space.
        MERGED,
        /// It waits for an ordinary merge, and scans skip its [Tombstones]. During a large delete, each flush would
        /// otherwise rewrite the table and drop nothing, because readers still see the rows.
        SKIPPED
    }

    private final Cache cache = new LRUCache(64 * MIB, 3, false, 0.5);
    private final BloomFilter filter = new BloomFilter(10);
    private final ColumnFamilyOptions scanned = tableOptions(cache, null, Deletions.MERGED);
    private final ColumnFamilyOptions lookedUp = tableOptions(cache, filter, Deletions.MERGED);
    private final ColumnFamilyOptions leases = tableOptions(cache, filter, Deletions.SKIPPED);
    private final ColumnFamilyOptions latest = tiered(tableOptions(cache, filter, Deletions.SKIPPED));
    private final ColumnFamilyOptions values = tableOptions(cache, filter, Deletions.MERGED)
            .setEnableBlobFiles(true)
            .setMinBlobSize(MIN_BLOB_BYTES)
            .setBlobFileSize(64 * MIB)
            .setBlobCompressionType(CompressionType.LZ4_COMPRESSION);

    final DBOptions database;
    final ReadOptions read = new ReadOptions();
    final WriteOptions write = new WriteOptions().setDisableWAL(true);
    final WriteOptions writeWithoutWaiting = new WriteOptions(write).setNoSlowdown(true);
    final FlushOptions flush = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);

    final FlushOptions flushWithoutWaiting =
            new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);

    RocksSettings(Database.Mode mode) {
        database = new DBOptions()
                .setCreateIfMissing(mode == Database.Mode.CREATE)
                .setCreateMissingColumnFamilies(mode == Database.Mode.CREATE)
                .setParanoidChecks(mode != Database.Mode.SALVAGE)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setDbWriteBufferSize(64 * MIB)
                // one flush and two compactions, so that a manual compaction does not stall writes
                .setMaxBackgroundJobs(3)
                // a reader keeps every file open, because a writer may delete it
                .setMaxOpenFiles(mode == Database.Mode.READ ? -1 : StoreDescriptors.perDatabase())
                // each shard rounds its part of that limit up
                .setTableCacheNumshardbits(4)
                .setMaxFileOpeningThreads(1)
                // a scan reads each blob file in order, and needs the kernel's read-ahead
                .setAdviseRandomOnOpen(false)
                // closing a cursor must not wait for files to be deleted
                .setAvoidUnnecessaryBlockingIO(true)
                // the Raft log's fsync must not queue behind a whole file
                .setBytesPerSync(MIB)
                .setAllowFAllocate(false)
                .setMaxManifestFileSize(4 * MIB)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    ColumnFamilyOptions of(Table table) {
        return switch (table) {
            case VALUES -> values;
            case LATEST -> latest;
            case VERSIONS, REVISIONS -> scanned;
            case LEASES -> leases;
            case META, AUTH -> lookedUp;
        };
    }

    /// Every flush of `LATEST` overlaps all its files. Merging runs of similar size rewrites a row far less often than
    /// merging into levels, but the largest merge needs free space for the whole table.
    private static ColumnFamilyOptions tiered(ColumnFamilyOptions table) {
        try (var merges = new CompactionOptionsUniversal()) {
            merges.setSizeRatio(20).setMinMergeWidth(3).setMaxSizeAmplificationPercent(50);
            return table.setCompactionStyle(CompactionStyle.UNIVERSAL)
                    .setCompactionOptionsUniversal(merges)
                    // or that merge would run every 30 days
                    .setTtl(0)
                    .setPeriodicCompactionSeconds(0)
                    // the number of runs, each of which a lookup checks
                    .setLevel0FileNumCompactionTrigger(6);
        }
    }

    /// @param filter null for a table that is never read by single keys
    private static ColumnFamilyOptions tableOptions(Cache cache, @Nullable BloomFilter filter, Deletions handling) {
        // Indexes and filters count against the cache, in small parts, so that memory does not grow with the store.
        BlockBasedTableConfig files = new BlockBasedTableConfig()
                .setFormatVersion(FILE_FORMAT)
                .setBlockCache(cache)
                .setFilterPolicy(filter)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true);
        var deletions = TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(10_000, 9_000, 0.5);
        try (deletions;
                Options options = new Options()) {
            options.setTablePropertiesCollectorFactory(handling == Deletions.MERGED ? List.of(deletions) : List.of());
            return new ColumnFamilyOptions(options)
                    .setTableFormatConfig(files)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    // A snapshot flushes after 16 MiB of log. A buffer of that size would add a flush just before.
                    .setWriteBufferSize(24 * MIB)
                    .setMaxWriteBufferNumber(3)
                    .setMemtablePrefixBloomSizeRatio(filter == null ? 0 : 0.004)
                    .setMemtableWholeKeyFiltering(filter != null)
                    .setArenaBlockSize(MIB / 16)
                    .setTargetFileSizeBase(32 * MIB)
                    // A flush has few keys, and each merge of level 0 rewrites all of the next level.
                    .setLevel0FileNumCompactionTrigger(8)
                    .setMaxBytesForLevelBase(128 * MIB)
                    // a compaction needs this much free space
                    .setMaxCompactionBytes(512 * MIB)
                    .setLevel0SlowdownWritesTrigger(40)
                    .setLevel0StopWritesTrigger(60);
        }
    }

    @Override
    public void close() {
        flushWithoutWaiting.close();
        flush.close();
        writeWithoutWaiting.close();
        write.close();
        read.close();
        values.close();
        latest.close();
        leases.close();
        lookedUp.close();
        scanned.close();
        database.close();
        filter.close();
        cache.close();
    }
}
