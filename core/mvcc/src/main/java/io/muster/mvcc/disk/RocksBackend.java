package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.NoRows;
import io.muster.mvcc.backend.Table;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Opens its [Database] as far as it must and can: not at all until something is written, and only for reading while
/// the disk is full.
final class RocksBackend implements Backend {
    private static final int READ_ATTEMPTS = 5;

    private final Generation generation;
    private final boolean staged;
    private final boolean readOnly;

    private volatile @Nullable Database writer;
    private volatile @Nullable Database reader;
    private volatile boolean closed;

    private RocksBackend(Generation generation, boolean staged, boolean readOnly) {
        this.generation = generation;
        this.staged = staged;
        this.readOnly = readOnly;
    }

    /// @param staged whether its files stay incomplete until [#commit]
    static RocksBackend empty(Generation generation, boolean staged, boolean readOnly) {
        return new RocksBackend(generation, staged, readOnly);
    }

    static RocksBackend existing(Generation generation, boolean readOnly) {
        NativeLibrary.load();
        RocksBackend backend = new RocksBackend(generation, false, readOnly);
        try {
            backend.writer = readOnly ? null : Database.open(generation.path(), Database.Mode.WRITE);
        } catch (DiskFullException _) {
            // the first write tries again
        }
        if (backend.writer == null) {
            backend.reader = openForReading(generation);
        }
        return backend;
    }

    /// A running member may delete a file between the reading of its name and its opening.
    private static Database openForReading(Generation generation) {
        for (int attempt = 1; ; attempt++) {
            try {
                return Database.open(generation.path(), Database.Mode.READ);
            } catch (UncheckedIOException e) {
                if (attempt == READ_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    Generation generation() {
        return generation;
    }

    /// Makes a staged backend durable and complete.
    void commit() {
        writable().flush();
        generation.restrictFiles();
        generation.complete();
    }

    /// See [Database#checkpoint].
    void checkpoint(Path target) {
        writable().checkpoint(target);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return this.<byte @Nullable []>read(database -> database.get(table, key), null);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return read(database -> database.scan(table, from, to), NoRows.INSTANCE);
    }

    @Override
    public View view() {
        return read(Database::view, NoRows.INSTANCE);
    }

    @Override
    public long diskBytes() {
        return read(Database::diskBytes, 0L);
    }

    @Override
    public long openViews() {
        return read(Database::openViews, 0L);
    }

    @Override
    public void write(List<Mutation> mutations) {
        writable().write(mutations);
    }

    @Override
    public void flush() {
        Database database = writer();
        if (database != null) {
            database.flush();
            generation.restrictFiles();
        }
    }

    @Override
    public void idle() {
        Database database = writer();
        if (database != null) {
            database.idle();
        }
    }

    @Override
    public void reclaimSpace() {
        if (writer() != null || reader != null) {
            writable().reclaimSpace();
            generation.restrictFiles();
        }
    }

    @Override
    public void reclaimMostSpace(BooleanSupplier superseded) {
        if (writer() != null || reader != null) {
            writable().reclaimMostSpace(superseded);
            generation.restrictFiles();
        }
    }

    @Override
    public void awaitOpenViews(BooleanSupplier giveUp) {
        Database database = writer();
        if (database != null) {
            database.awaitOpenViews(giveUp);
        }
    }

    @Override
    public void verify(LongConsumer afterBytes) {
        Database database = this.<@Nullable Database>read(open -> open, null);
        if (database == null) {
            return;
        }
        try {
            database.verify(afterBytes);
        } catch (BackendClosedException | DamagedStoreException e) {
            // A writer may have replaced the reader, and deleted files that the reader lists.
            if (read(database::equals, true)) {
                throw e;
            }
            verify(afterBytes);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        Database database = reader;
        if (database != null) {
            database.close();
        }
        database = writer;
        if (database != null) {
            database.close();
            generation.restrictFiles();
        }
    }

    private <T extends @Nullable Object> T read(Function<Database, T> read, T whenEmpty) {
        Database database = writer();
        if (database == null && reader != null) {
            // The lock keeps the reader from being retired during the call.
            synchronized (this) {
                database = writer();
                if (database == null && reader != null) {
                    return read.apply(reader);
                }
            }
        }
        return database == null ? whenEmpty : read.apply(database);
    }

    private @Nullable Database writer() {
        if (closed) {
            throw Failures.closed();
        }
        return writer;
    }

    private Database writable() {
        Database database = writer();
        return database == null ? openForWriting() : database;
    }

    private synchronized Database openForWriting() {
        if (readOnly) {
            throw new IllegalStateException("the v3 store in " + generation.path() + " is open for reading only");
        }
        Database database = writer();
        if (database == null) {
            Database previous = reader;
            database = previous == null ? create() : Database.open(generation.path(), Database.Mode.WRITE);
            writer = database;
            if (previous != null) {
                previous.retire();
            }
        }
        return database;
    }

    private Database create() {
        NativeLibrary.load();
        generation.create();
        Database database = Database.open(generation.path(), Database.Mode.CREATE);
        try {
            generation.restrictFiles();
            if (!staged) {
                generation.complete();
            }
            return database;
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }
}
