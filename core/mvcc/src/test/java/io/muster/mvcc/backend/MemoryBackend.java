package io.muster.mvcc.backend;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// A backend on the heap that can crash and run out of space. Like the one on disk, it refuses to be used once it is
/// closed, and so do its views and cursors.
public final class MemoryBackend implements Backend {
    private static final TreePMap<byte[], byte[]> NO_ROWS = TreePMap.empty(Arrays::compareUnsigned);

    private record Tables(Map<Table, TreePMap<byte[], byte[]>> rows, long bytes) {
        TreePMap<byte[], byte[]> of(Table table) {
            return rows.getOrDefault(table, NO_ROWS);
        }

        Tables with(List<Mutation> mutations) {
            Map<Table, TreePMap<byte[], byte[]>> changed = new EnumMap<>(Table.class);
            changed.putAll(rows);
            long size = bytes;
            for (Mutation mutation : mutations) {
                var table = changed.getOrDefault(mutation.table(), NO_ROWS);
                byte[] key = mutation.key().clone();
                byte[] value = mutation.value();
                size += size(key, value) - size(key, table.get(key));
                changed.put(mutation.table(), value == null ? table.minus(key) : table.plus(key, value.clone()));
            }
            return new Tables(changed, size);
        }

        private static long size(byte[] key, byte @Nullable [] value) {
            return value == null ? 0 : (long) key.length + value.length;
        }
    }

    /// The flushed tables, then the tables after each later write.
    private final List<Tables> versions = new ArrayList<>();

    private final AtomicInteger openReaders = new AtomicInteger();
    private volatile boolean closed;
    private volatile Runnable beforeWrite = () -> {};
    private boolean full;
    private volatile Damage damage = Damage.NONE;

    /// What first meets the damage in a store's files. Each includes the earlier ones.
    public enum Damage {
        NONE,
        CHECKS,
        WRITES,
        STARTS
    }

    public MemoryBackend() {
        this(new Tables(Map.of(), 0));
    }

    private MemoryBackend(Tables flushed) {
        versions.add(flushed);
    }

    /// Closes this backend and returns what a restart finds if every unflushed write is lost.
    public MemoryBackend crash() {
        return crash(0);
    }

    /// As [#crash()], but the first `kept` of the [#unflushedWrites] survive.
    public synchronized MemoryBackend crash(int kept) {
        close();
        MemoryBackend next = new MemoryBackend(versions.get(kept));
        next.damage = damage;
        return next;
    }

    /// Closes this backend and returns one with all of its writes.
    public synchronized MemoryBackend reopen() {
        return crash(unflushedWrites());
    }

    public synchronized int unflushedWrites() {
        return versions.size() - 1;
    }

    /// While the disk is full, writes fail, and so do flushes that have something to write.
    public synchronized void diskFull(boolean full) {
        this.full = full;
    }

    /// The views and cursors that are not closed. On disk, each would hold native memory.
    public int openReaders() {
        return openReaders.get();
    }

    /// Damages the store. It lasts through crashes.
    public void damage(Damage extent) {
        damage = extent;
    }

    public boolean isDamaged() {
        return damage != Damage.NONE;
    }

    /// Fails if the damage is of this extent or worse.
    public void meet(Damage extent) {
        if (damage.compareTo(extent) >= 0) {
            throw DamagedStoreException.ofRows("a block fails its checksum", null);
        }
    }

    @Override
    public void verify(LongConsumer afterBytes) {
        meet(Damage.CHECKS);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return latest().of(table).get(key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return new Rows(latest().of(table), from, to, null);
    }

    @Override
    public View view() {
        return new Frozen(latest());
    }

    @Override
    public void write(List<Mutation> mutations) {
        beforeWrite.run();
        append(mutations);
    }

    /// Runs before each write, and may block it while reads continue.
    public void beforeWrite(Runnable action) {
        beforeWrite = action;
    }

    private synchronized void append(List<Mutation> mutations) {
        Tables before = latest();
        meet(Damage.WRITES);
        requireSpace();
        versions.add(before.with(mutations));
    }

    @Override
    public synchronized void flush() {
        requireOpen();
        if (unflushedWrites() > 0) {
            requireSpace();
            versions.subList(0, unflushedWrites()).clear();
        }
    }

    @Override
    public void reclaimSpace() {
        flush();
    }

    @Override
    public long diskBytes() {
        return latest().bytes();
    }

    @Override
    public void close() {
        closed = true;
    }

    private synchronized Tables latest() {
        requireOpen();
        return versions.getLast();
    }

    private void requireOpen() {
        if (closed) {
            throw new BackendClosedException();
        }
    }

    private void requireSpace() {
        if (full) {
            throw new DiskFullException("no space left for the v3 store");
        }
    }

    private class Reader implements AutoCloseable {
        private final @Nullable Reader parent;
        private volatile boolean done;

        Reader(@Nullable Reader parent) {
            this.parent = parent;
            openReaders.incrementAndGet();
        }

        final void requireUsable() {
            requireOpen();
            if (done || (parent != null && parent.done)) {
                throw new IllegalStateException("the view or cursor is closed");
            }
        }

        @Override
        public final synchronized void close() {
            if (!done) {
                done = true;
                openReaders.decrementAndGet();
            }
        }
    }

    private final class Frozen extends Reader implements View {
        private final Tables tables;

        Frozen(Tables tables) {
            super(null);
            this.tables = tables;
        }

        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            requireUsable();
            return tables.of(table).get(key);
        }

        @Override
        public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
            requireUsable();
            return new Rows(tables.of(table), from, to, this);
        }
    }

    private final class Rows extends Reader implements Cursor {
        private final TreePMap<byte[], byte[]> rows;
        private final byte[] from;
        private final byte @Nullable [] to;
        private byte @Nullable [] target;
        private Map.@Nullable Entry<byte[], byte[]> row;

        Rows(TreePMap<byte[], byte[]> rows, byte[] from, byte @Nullable [] to, @Nullable Reader view) {
            super(view);
            this.rows = rows;
            this.from = from;
            this.to = to;
            this.target = from;
        }

        @Override
        public boolean next() {
            requireUsable();
            if (target != null) {
                row = rows.ceilingEntry(target);
                target = null;
            } else if (row != null) {
                row = rows.higherEntry(row.getKey());
            }
            if (row != null && to != null && Arrays.compareUnsigned(row.getKey(), to) >= 0) {
                row = null;
            }
            return row != null;
        }

        @Override
        public void seek(byte[] key) {
            requireUsable();
            target = Arrays.compareUnsigned(key, from) < 0 ? from : key;
        }

        @Override
        public byte[] key() {
            return current().getKey();
        }

        @Override
        public byte[] value() {
            return current().getValue();
        }

        private Map.Entry<byte[], byte[]> current() {
            requireUsable();
            if (row == null) {
                throw new IllegalStateException("the cursor is not at a row");
            }
            return row;
        }
    }
}
