package io.muster.mvcc.kv;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The memory for the windows of all large sorts of a store. A sort takes it back from those that have not been read
/// since its own previous pass, so clients that stall cannot slow it down. Thread-safe.
public final class SortMemory {
    private final long most;
    // Guarded by this, like the fields of all holders.
    private final Set<Holder<?>> holders = new LinkedHashSet<>();
    private long used;
    /// Counts the uses of all holders, in place of a clock.
    private long uses;

    public SortMemory(long bytes) {
        this.most = bytes;
    }

    public synchronized long used() {
        return used;
    }

    synchronized <T> Holder<T> holder() {
        return new Holder<>();
    }

    /// The memory of one sort, which has one window at a time.
    final class Holder<T> {
        private long bytes;
        private long lastPass = uses;
        private long lastUse;
        private @Nullable T window;
        private boolean closed;

        /// Drops the window, and reserves up to `wanted` bytes for the next one. A quarter is left to other sorts.
        long reserve(long wanted) {
            synchronized (SortMemory.this) {
                drop();
                for (Holder<?> other : List.copyOf(holders)) {
                    if (wanted > available() && other.window != null && other.lastUse <= lastPass) {
                        other.drop();
                    }
                }
                lastPass = uses;
                if (!closed) {
                    bytes = Math.min(wanted, available());
                    used += bytes;
                    holders.add(this);
                }
                return bytes;
            }
        }

        /// Keeps a window in the reserved memory.
        void keep(T filled) {
            synchronized (SortMemory.this) {
                window = closed ? null : filled;
                lastUse = ++uses;
            }
        }

        /// Null if it was dropped.
        @Nullable
        T window() {
            synchronized (SortMemory.this) {
                lastUse = ++uses;
                return window;
            }
        }

        void drop() {
            synchronized (SortMemory.this) {
                used -= bytes;
                bytes = 0;
                window = null;
                holders.remove(this);
            }
        }

        void close() {
            synchronized (SortMemory.this) {
                closed = true;
                drop();
            }
        }

        private long available() {
            return (most - used) / 4 * 3;
        }
    }
}
