package io.muster.api.v3;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadLanesTest {
    private static final int LONG_READS = 20;
    private static final int PAUSES = 3;

    private final AtomicInteger threads = new AtomicInteger();
    private final ReadLanes lanes = new ReadLanes(
            List.of(new ReadLanes.Size(1, 10), new ReadLanes.Size(1, 100), new ReadLanes.Size(1, Long.MAX_VALUE)),
            PAUSES,
            task -> {
                threads.incrementAndGet();
                Thread.ofPlatform().daemon().start(() -> {
                    task.run();
                    threads.decrementAndGet();
                });
            });

    @Test
    void shorterReadsOvertakeAnyNumberOfLongOnesOnFewThreads() {
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        AtomicInteger inLastLane = new AtomicInteger();
        List<CompletableFuture<Integer>> scans = new ArrayList<>();
        for (int i = 0; i < LONG_READS; i++) {
            int number = i;
            scans.add(lanes.query(() -> {
                work(101);
                inLastLane.incrementAndGet();
                await(disk);
                return number;
            }));
        }

        assertEquals(5, await(lanes.query(() -> work(5))));
        assertEquals(50, await(lanes.query(() -> work(50))));
        eventually("one running and some paused reads", () -> inLastLane.get() == 1 && threads.get() <= 1 + PAUSES);

        disk.complete(true);
        for (int i = 0; i < LONG_READS; i++) {
            assertEquals(i, await(scans.get(i)));
        }
        assertEquals(LONG_READS, inLastLane.get());
        eventually("the end of all threads", () -> threads.get() == 0);
    }

    @Test
    void longReadRunsOnceIfNothingElseDoes() {
        AtomicInteger runs = new AtomicInteger();
        assertEquals(1_000, await(lanes.query(() -> runs.incrementAndGet() * work(1_000))));
    }

    @Test
    void failedReadGivesUpItsPlace() {
        Throwable fault = await(lanes.query(() -> {
                    work(20);
                    throw new IllegalStateException();
                })
                .handle((_, thrown) -> thrown));
        assertInstanceOf(IllegalStateException.class, fault);
        assertTrue(await(lanes.query(() -> work(20) > 0)));
    }

    private int work(int rows) {
        for (int row = 0; row < rows; row++) {
            lanes.worked(1);
        }
        return rows;
    }
}
