package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/// One open RocksDB.
final class Database implements Backend {
    enum Mode {
        CREATE,
        WRITE,
        READ,
        /// Reads, and opens although table files or blob files are damaged or missing.
        SALVAGE;

        boolean writes() {
            return this == CREATE || this == WRITE;
        }
    }

    private static final long VIEW_POLL_NANOS = 20_000_000;
    private static final long IDLE_FLUSH_BYTES = 2 << 20;
    /// A failed flush stops all writes, including the deletions that would free space.
    private static final long IDLE_FLUSH_FREE_BYTES = 256 << 20;

    private final BatchBytes batches = new BatchBytes(this::familyId);
    private final Path directory;
    private final RocksDB db;
    private final RocksSettings settings;
    private final Map<Table, ColumnFamilyHandle> families = new EnumMap<>(Table.class);
    private final Map<Table, Integer> familyIds = new EnumMap<>(Table.class);
    private final Map<Table, Tombstones> tombstones = new EnumMap<>(Table.class);
    private final Guard guard;
    private final AtomicBoolean cancelled;
    private final boolean writing;

    private Database(Path directory, RocksDB db, RocksSettings settings, List<ColumnFamilyHandle> handles, Mode mode) {
        this.directory = directory;
        this.db = db;
        this.settings = settings;
        Iterator<ColumnFamilyHandle> handle = handles.iterator();
        for (Table table : Table.values()) {
            ColumnFamilyHandle family = handle.next();
            families.put(table, family);
            familyIds.put(table, family.getID());
        }
        // Clients delete ranges of these tables, and scan them afterwards.
        for (Table table : List.of(Table.LATEST, Table.LEASES)) {
            tombstones.put(table, new Tombstones(table, this::newView));
        }
        this.writing = mode.writes();
        this.cancelled = new AtomicBoolean(!writing);
        this.guard = new Guard(directory, () -> {
            db.close();
            settings.close();
        });
    }

    static Database open(Path directory, Mode mode) {
        if (mode.writes()) {
            Failures.requireSpace(directory);
        }
        List<Path> earlierBlobs = mode == Mode.WRITE ? BlobFiles.in(directory) : List.of();
        RocksSettings settings = new RocksSettings(mode);
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (Table table : Table.values()) {
            byte[] name = table.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
            descriptors.add(new ColumnFamilyDescriptor(name, settings.of(table)));
        }
        // RocksDB requires it; it stays empty.
        descriptors.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, settings.of(Table.META)));
        List<ColumnFamilyHandle> families = new ArrayList<>();
        Database database;
        try {
            RocksDB db = !mode.writes()
                    ? RocksDB.openReadOnly(settings.database, directory.toString(), descriptors, families)
                    : RocksDB.open(settings.database, directory.toString(), descriptors, families);
            database = new Database(directory, db, settings, families, mode);
        } catch (RocksDBException e) {
            settings.close();
            throw Failures.of(directory, e);
        }
        try {
            if (mode != Mode.SALVAGE) {
                database.guard.run(() -> BlobFiles.requireComplete(database.db, directory));
            }
            if (!earlierBlobs.isEmpty()) {
                database.guard.run(() -> BlobFiles.deleteUnused(database.db, directory, earlierBlobs));
            }
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return guard.<byte @Nullable []>call(() -> db.get(family(table), settings.read, key));
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        Tombstones runs = tombstones.get(table);
        return runs == null
                ? open(guard, null, table, from, to, /* limited= */ false)
                : new SkippingCursor(runs, newView(), /* ownsSource= */ true, from, to);
    }

    @Override
    public View view() {
        return newView();
    }

    @Override
    public void write(List<Mutation> mutations) {
        tombstones.values().forEach(runs -> runs.beforeWrite(mutations));
        try {
            guard.run(() -> {
                try (WriteBatch batch = batches.toBatch(mutations)) {
                    db.write(settings.write, batch);
                }
            });
        } finally {
            tombstones.values().forEach(runs -> runs.afterWrite(mutations));
        }
    }

    @Override
    public void flush() {
        guard.run(() -> {
            requireNoBackgroundError();
            db.flush(settings.flush, List.copyOf(families.values()));
        });
    }

    @Override
    public void idle() {
        guard.run(() -> {
            if (db.getAggregatedLongProperty("rocksdb.cur-size-active-mem-table") >= IDLE_FLUSH_BYTES
                    && directory.toFile().getUsableSpace() >= IDLE_FLUSH_FREE_BYTES) {
                requireNoBackgroundError();
                db.flush(settings.flushWithoutWaiting, List.copyOf(families.values()));
            }
        });
    }

    @Override
    public void reclaimSpace() {
        reclaim(/* background= */ false, () -> false);
    }

    @Override
    public void reclaimMostSpace(BooleanSupplier superseded) {
        reclaim(/* background= */ true, superseded);
    }

    private void reclaim(boolean background, BooleanSupplier superseded) {
        flush();
        for (Table table : EnumSet.complementOf(EnumSet.of(Table.LATEST))) {
            guard.run(() -> Merges.mergeAll(db, family(table)));
        }
        guard.run(() -> Merges.collectBlobs(
                db, family(Table.VALUES), directory.toFile().getUsableSpace(), background, superseded));
        // Last, because it is merged at once and may need the space freed above.
        guard.run(() -> Merges.mergeAll(db, family(Table.LATEST)));
    }

    @Override
    public void awaitOpenViews(BooleanSupplier giveUp) {
        long written = guard.call(db::getLatestSequenceNumber);
        while (guard.call(() -> hasViewBefore(written)) && !giveUp.getAsBoolean()) {
            LockSupport.parkNanos(VIEW_POLL_NANOS);
        }
    }

    @Override
    public long openViews() {
        return guard.call(() -> db.getLongProperty(family(Table.META), "rocksdb.num-snapshots"));
    }

    private boolean hasViewBefore(long sequence) throws RocksDBException {
        // 0 without a view. A view of an empty database keeps no rows.
        long oldest = db.getLongProperty(family(Table.META), "rocksdb.oldest-snapshot-sequence");
        return oldest > 0 && oldest < sequence;
    }

    @Override
    public void verify(LongConsumer afterBytes) {
        LongConsumer whileOpen = bytes -> {
            afterBytes.accept(bytes);
            guard.run(() -> {});
        };
        new Verification(directory, this::liveFiles, familyId(Table.VALUES), whileOpen).run();
    }

    Verification.Live liveFiles() {
        return guard.call(() -> Verification.Live.of(db, writing));
    }

    /// Fills a new directory with hard links to the files, or with copies on a file system without links.
    void checkpoint(Path target) {
        flush();
        guard.run(() -> {
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(target.toString());
            }
        });
    }

    /// Includes what the next flush will write.
    @Override
    public long diskBytes() {
        return guard.call(() -> db.getAggregatedLongProperty("rocksdb.total-sst-files-size")
                + db.getAggregatedLongProperty("rocksdb.total-blob-file-size")
                + db.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"));
    }

    /// Closes once the open views and cursors are closed.
    void retire() {
        guard.retire();
    }

    @Override
    public void close() {
        // Ends a flush, a compaction or a stalled write, which closing would wait for.
        if (!cancelled.getAndSet(true)) {
            guard.run(() -> db.cancelAllBackgroundWork(false));
        }
        guard.close();
    }

    /// After a failed flush, RocksDB resumes only when no flush is queued, and each one that is requested meanwhile
    /// stays queued for a second. An empty write reports the failure without that.
    private void requireNoBackgroundError() throws RocksDBException {
        try (WriteBatch empty = new WriteBatch()) {
            db.write(settings.writeWithoutWaiting, empty);
        } catch (RocksDBException e) {
            boolean stalled = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
            if (!stalled) {
                throw e;
            }
        }
    }

    private ColumnFamilyHandle family(Table table) {
        return Objects.requireNonNull(families.get(table));
    }

    private int familyId(Table table) {
        return Objects.requireNonNull(familyIds.get(table));
    }

    private SnapshotView newView() {
        return guard.call(SnapshotView::new);
    }

    private RocksCursor open(
            Guard owner, @Nullable Snapshot snapshot, Table table, byte[] from, byte @Nullable [] to, boolean limited) {
        return owner.call(() -> {
            ReadOptions options = new ReadOptions().setSnapshot(snapshot);
            if (limited) {
                options.setMaxSkippableInternalKeys(Tombstones.LONG_RUN);
            }
            // Without the bound, RocksDB would step over all deleted rows after the range.
            Slice end = to == null ? null : new Slice(to);
            if (end != null) {
                options.setIterateUpperBound(end);
            }
            RocksIterator rows = db.newIterator(family(table), options);
            Guard rowsGuard = owner.child(() -> {
                rows.close();
                options.close();
                if (end != null) {
                    end.close();
                }
            });
            return new RocksCursor(rows, rowsGuard, from, limited);
        });
    }

    private final class SnapshotView implements View, Tombstones.Source {
        private final Snapshot snapshot = db.getSnapshot();
        private final long sequence = snapshot.getSequenceNumber();
        private final ReadOptions options = new ReadOptions().setSnapshot(snapshot);
        private final Guard viewGuard = guard.child(() -> {
            options.close();
            db.releaseSnapshot(snapshot);
        });

        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            return viewGuard.<byte @Nullable []>call(() -> db.get(family(table), options, key));
        }

        @Override
        public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
            Tombstones runs = tombstones.get(table);
            return runs == null
                    ? open(table, from, to, /* limited= */ false)
                    : new SkippingCursor(runs, this, /* ownsSource= */ false, from, to);
        }

        @Override
        public RocksCursor open(Table table, byte[] from, byte @Nullable [] to, boolean limited) {
            return Database.this.open(viewGuard, snapshot, table, from, to, limited);
        }

        @Override
        public long sequence() {
            return sequence;
        }

        @Override
        public void close() {
            viewGuard.close();
        }
    }
}
