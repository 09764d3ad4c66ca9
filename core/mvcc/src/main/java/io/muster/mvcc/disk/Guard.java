package io.muster.mvcc.disk;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/// Keeps native objects alive while they are used: using a freed one would crash the JVM. Closing waits for running
/// calls, and closes the dependent objects first.
final class Guard {
    interface Call<T extends @Nullable Object> {
        T call() throws RocksDBException;
    }

    interface Action {
        void run() throws RocksDBException;
    }

    private final Path directory;
    private final @Nullable Guard parent;
    private final Runnable free;
    private final StampedLock lock = new StampedLock();
    private final Set<Guard> children = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private volatile boolean retired;
    private boolean freed;

    Guard(Path directory, Runnable free) {
        this(directory, null, free);
    }

    private Guard(Path directory, @Nullable Guard parent, Runnable free) {
        this.directory = directory;
        this.parent = parent;
        this.free = free;
    }

    /// Guards objects that depend on these. Call it within [#call].
    Guard child(Runnable freeChild) {
        Guard child = new Guard(directory, this, freeChild);
        children.add(child);
        return child;
    }

    /// Not reentrant.
    <T extends @Nullable Object> T call(Call<T> call) {
        long stamp = lock.readLock();
        try {
            if (closed) {
                throw Failures.closed();
            }
            return call.call();
        } catch (RocksDBException e) {
            throw Failures.of(directory, e);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    void run(Action action) {
        var _ = call(() -> {
            action.run();
            return true;
        });
    }

    /// Closes once the last dependent object is closed. No new one may be created.
    void retire() {
        retired = true;
        closeIfUnused();
    }

    void close() {
        closed = true;
        long stamp = lock.writeLock();
        try {
            if (freed) {
                return;
            }
            freed = true;
            children.forEach(Guard::close);
            free.run();
        } finally {
            lock.unlockWrite(stamp);
        }
        if (parent != null) {
            parent.children.remove(this);
            parent.closeIfUnused();
        }
    }

    private void closeIfUnused() {
        if (retired && !closed && children.isEmpty()) {
            close();
        }
    }
}
