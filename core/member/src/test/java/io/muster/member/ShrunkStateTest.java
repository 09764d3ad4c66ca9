package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Store;
import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShrunkStateTest {
    private static final int SNAPSHOT_COUNT = 100;
    private static final int VALUE_BYTES = 1_200_000;

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMassDeleteIsSavedWithoutFurtherWrites(boolean duringASave) {
        try (TestCluster cluster = TestCluster.start(root, 1, SNAPSHOT_COUNT)) {
            CountDownLatch saves = new CountDownLatch(duringASave ? 1 : 0);
            cluster.disk(1).snapshotsHung = saves;
            cluster.set(1, "/d/e/large", "x".repeat(VALUE_BYTES));
            // The watch history must not hold the value too.
            IntStream.range(0, Store.DEFAULT_HISTORY_SIZE)
                    .mapToObj(_ -> cluster.keyspace(1).submit(new Command.Set(Key.of("/a"), false, "", null, false)))
                    .toList()
                    .forEach(TestCluster::await);
            for (int i = 0; i < SNAPSHOT_COUNT; i++) {
                cluster.set(1, "/a", "");
            }
            TestCluster.eventually(
                    "a large snapshot",
                    () -> duringASave || newestSnapshotBytes(cluster).anyMatch(bytes -> bytes > VALUE_BYTES));

            assertInstanceOf(
                    Event.class,
                    TestCluster.await(cluster.keyspace(1).submit(new Command.Delete(Key.of("/d"), true, true))));
            saves.countDown();

            TestCluster.eventually(
                    "a small snapshot", () -> newestSnapshotBytes(cluster).anyMatch(bytes -> bytes < VALUE_BYTES / 2));
        }
    }

    private static Stream<Long> newestSnapshotBytes(TestCluster cluster) {
        return Stream.of(
                cluster.dataDir(1).resolve("member/snap").toFile().listFiles((_, name) -> name.endsWith(".snap")))
                .max(Comparator.naturalOrder())
                .map(File::length)
                .stream();
    }
}
