package io.muster.member.health;

import io.muster.common.os.HeapShare;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.Executor;

/// The part of the heap that holds long-lived objects.
public interface Heap {
    /// Up to this use, a collection is short even if everything is live.
    long SMALL_BYTES = 192 << 20;

    /// The capacity in bytes.
    long mostBytes();

    /// The bytes in use, including garbage.
    long usedBytes();

    /// The bytes that were in use after the last full collection; 0 before the first.
    long liveBytes();

    /// Runs a full collection, which pauses the process.
    void collect();

    /// The heap of this process: its old generation, with any collector.
    static Heap ofProcess() {
        return new OldGeneration(ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
                .max(Comparator.comparingLong(pool -> pool.getUsage().getMax())));
    }

    /// A heap whose long collections the other members are told about.
    ///
    /// @param pause runs such a collection on the caller's thread
    record Announced(Heap heap, Executor pause) implements Heap {
        @Override
        public long mostBytes() {
            return heap.mostBytes();
        }

        @Override
        public long usedBytes() {
            return heap.usedBytes();
        }

        @Override
        public long liveBytes() {
            return heap.liveBytes();
        }

        @Override
        public void collect() {
            if (heap.usedBytes() > SMALL_BYTES) {
                pause.execute(heap::collect);
            } else {
                heap.collect();
            }
        }
    }

    /// Another program's heap, whose use says nothing about the member. It never counts as full.
    record Unmanaged(long mostBytes) implements Heap {
        @Override
        public long usedBytes() {
            return 0;
        }

        @Override
        public long liveBytes() {
            return 0;
        }

        @Override
        public void collect() {}
    }

    /// The old generation. Long-lived objects move there, and it is measured after each full collection.
    ///
    /// @param pool empty when the collector does not report one; the heap then seems to be empty
    record OldGeneration(Optional<MemoryPoolMXBean> pool) implements Heap {
        // As the launcher sets it.
        private static final long SMALL_YOUNG_BYTES = 32 << 20;

        @Override
        public long mostBytes() {
            long most = pool.map(old -> old.getUsage().getMax()).orElse(0L);
            long young = HeapShare.heapBytes() - most;
            if (young > 0 && young <= SMALL_YOUNG_BYTES) {
                // Requests need the third of the heap that a usual young generation would keep free.
                return Math.min(most, (most + SMALL_YOUNG_BYTES) / 3 * 2);
            }
            return most > 0 ? most : HeapShare.heapBytes();
        }

        @Override
        public long usedBytes() {
            return pool.map(old -> old.getUsage().getUsed()).orElse(0L);
        }

        @Override
        public long liveBytes() {
            return pool.map(MemoryPoolMXBean::getCollectionUsage)
                    .map(MemoryUsage::getUsed)
                    .orElse(0L);
        }

        @Override
        public void collect() {
            System.gc();
        }
    }
}
