package io.muster.member;

import static io.muster.member.TestCluster.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Outcome;
import io.muster.member.health.V2Allowance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class V2AllowanceTest {
    // The limit is 10 MB.
    private static final long HEAP_BYTES = 25 << 20;
    private static final String MEGABYTE = "x".repeat(1 << 20);
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path root;

    @Test
    void atTheLimitOnlyWritesThatAddDataAreRefused() {
        try (TestCluster cluster = TestCluster.startWithHeaps(root, 1, HEAP_BYTES)) {
            Keyspace bounded = bounded(cluster, 1);
            assertInstanceOf(Event.class, await(bounded.submit(set("/leased", "1", HOUR))));
            assertEquals(7, fill(bounded, i -> set("/big/" + i, MEGABYTE, null)));

            Failure refused = assertInstanceOf(Failure.class, await(bounded.submit(set("/a", "1", null))));
            assertTrue(refused.cause().contains("they may fill 10 MB"), refused.cause());
            assertTrue(V2Allowance.hasRefused(refused));
            assertInstanceOf(
                    Failure.class, await(bounded.submit(new Command.Set(Key.of("/d"), true, "", null, false))));
            assertInstanceOf(Failure.class, await(bounded.submit(refresh("/big/0"))));
            assertInstanceOf(Event.class, await(bounded.submit(refresh("/leased"))));
            assertInstanceOf(Event.class, cluster.set(1, "/a", "1"));
            Keyspace exempt = cluster.member(1).boundedKeyspace(() -> completedFuture(true));
            assertInstanceOf(Event.class, await(exempt.submit(set("/a", "2", null))));

            assertInstanceOf(Event.class, await(bounded.submit(new Command.Delete(Key.of("/big"), true, true))));
            assertInstanceOf(Event.class, await(bounded.submit(set("/a", "3", null))));
        }
    }

    @Test
    void everyWayToTakeMemoryCounts() {
        String wide = "€" + MEGABYTE;
        assertEquals(4, accepted("wide", i -> set("/" + i, wide, null)));
        assertEquals(7, accepted("history", _ -> set("/same", MEGABYTE, null)));
        assertEquals(6, accepted("expirations", i -> set("/" + MEGABYTE + "/" + i, "", HOUR)));
        assertEquals(119, accepted("directories", i -> set("/" + i + "/d".repeat(500), "", null)));
    }

    @Test
    void writersOnAllMembersStopAtTheLimitOfTheSmallestHeap() {
        try (TestCluster cluster = TestCluster.startWithHeaps(root, 3, id -> id == 3 ? HEAP_BYTES : 1L << 30)) {
            // A poll for the heaps may time out, so both members first show that they know the limit. Directories
            // leave next to nothing in the history.
            for (int i = 0; i < 130; i++) {
                assertInstanceOf(Event.class, cluster.set(1, "/old/" + i + "/d".repeat(500), ""));
            }
            for (long id : List.of(1L, 2L)) {
                TestCluster.eventually(
                        "the limit",
                        () -> await(bounded(cluster, id).submit(set("/old/probe", "", null))) instanceof Failure failure
                                && V2Allowance.hasRefused(failure));
            }
            for (long id : List.of(1L, 2L)) {
                await(bounded(cluster, id).submit(new Command.Delete(Key.of("/old"), true, true)));
            }

            List<CompletableFuture<Outcome>> writes = IntStream.range(0, 60)
                    .mapToObj(i -> bounded(cluster, 1 + i % 2).submit(set("/" + i, MEGABYTE, null)))
                    .toList();
            long stored = writes.stream()
                    .filter(write -> await(write) instanceof Event)
                    .count();
            assertTrue(stored >= 7 && stored <= 8, stored + " MB");
        }
    }

    private int accepted(String name, IntFunction<KeyCommand> writes) {
        try (TestCluster cluster = TestCluster.startWithHeaps(root.resolve(name), 1, HEAP_BYTES)) {
            return fill(bounded(cluster, 1), writes);
        }
    }

    private static int fill(Keyspace keyspace, IntFunction<KeyCommand> writes) {
        int count = 0;
        while (count < 150 && await(keyspace.submit(writes.apply(count))) instanceof Event) {
            count++;
        }
        return count;
    }

    private static Keyspace bounded(TestCluster cluster, long id) {
        return cluster.member(id).boundedKeyspace(() -> completedFuture(false));
    }

    private static KeyCommand set(String key, String value, @Nullable Duration ttl) {
        return new Command.Set(Key.of(key), false, value, ttl, false);
    }

    private static KeyCommand refresh(String key) {
        return new Command.Set(Key.of(key), false, "", HOUR, true);
    }
}
