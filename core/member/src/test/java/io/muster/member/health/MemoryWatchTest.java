package io.muster.member.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.host.loop.Scheduler;
import io.muster.member.StatedHeap;
import io.muster.testing.Eventually;
import org.junit.jupiter.api.Test;

class MemoryWatchTest {
    @Test
    void garbageIsCollectedLongBeforeTheHeapIsFull() {
        var heap = new StatedHeap(4L << 30);
        heap.holdGarbage(2);
        try (var watch = new MemoryWatch(heap, () -> 0, Scheduler.SYSTEM, () -> {})) {
            watch.start();
            Eventually.await("looks at the heap", () -> heap.looks.get() > 7);
            assertEquals(0, heap.collections.get());

            heap.holdGarbage(5);

            Eventually.await("a collection", () -> heap.collections.get() == 1);
        }
    }

    @Test
    void aLargeV2KeyspaceIsNotCollectedForLessGarbageThanItsSize() {
        var heap = new StatedHeap(4L << 30);
        heap.holdLive(25);
        heap.holdGarbage(35);
        try (var watch = new MemoryWatch(heap, () -> 0, Scheduler.SYSTEM, () -> {})) {
            watch.start();
            Eventually.await("looks at the heap", () -> heap.looks.get() > 7);
            assertEquals(0, heap.collections.get());

            heap.holdGarbage(55);

            Eventually.await("a collection", () -> heap.collections.get() == 1);
        }
    }
}
