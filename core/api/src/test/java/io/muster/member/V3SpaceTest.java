package io.muster.member;

import static io.muster.member.V3Writes.compact;
import static io.muster.member.V3Writes.get;
import static io.muster.member.V3Writes.ok;
import static io.muster.member.V3Writes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.storage.SnapshotContent;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class V3SpaceTest {
    /// The kept keys share their files with the replaced values, and no write follows the compaction.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSpaceOfCompactedHistoryReturnsWithoutDefragmentation(boolean duringBackup, @TempDir Path root) {
        byte[] bytes = new byte[600_000];
        new Random(1).nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        String kept = value.substring(0, 1000);
        try (TestCluster cluster = TestCluster.startStable(root, 1)) {
            Member member = cluster.member(1);
            long revision = 0;
            for (int i = 0; i < 50; i++) {
                put(member, "kept" + i, kept);
                revision = put(member, "replaced", value);
            }
            assertTrue(member.v3().diskBytes() > 30_000_000);

            SnapshotContent backup = duringBackup ? member.state().join() : null;
            ok(member.v3().propose(compact(revision)));
            if (backup != null) {
                member.v3().purged().join();
                var requested = member.v3().defragment();
                assertThrows(TimeoutException.class, () -> requested.get(1, TimeUnit.SECONDS));
                assertTrue(member.v3().diskBytes() > 30_000_000);
                backup.release();
                assertTrue(ok(requested) < 2_000_000);
            }

            Eventually.await("the space", Duration.ofMinutes(2), member.v3()::diskBytes, size -> size < 2_000_000);
            assertEquals(kept, get(member, "kept0"));
            assertEquals(value, get(member, "replaced"));
        }
    }

    @Test
    void theSpaceReturnsAfterALongRead(@TempDir Path root) throws InterruptedException {
        byte[] bytes = new byte[600_000];
        new Random(1).nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        try (TestCluster cluster = TestCluster.startStable(root, 1)) {
            Member member = cluster.member(1);
            long revision = 0;
            for (int i = 0; i < 50; i++) {
                put(member, "kept" + i, value.substring(0, 1000));
                revision = put(member, "replaced", value);
            }
            try (var _ = member.v3().view()) {
                ok(member.v3().propose(compact(revision)));
                member.v3().purged().join();
                // Long enough for a defragmentation that does not wait.
                Thread.sleep(2000);
            }

            Eventually.await("the space", Duration.ofMinutes(2), member.v3()::diskBytes, size -> size < 2_000_000);
        }
    }

    @Test
    void defragmentationFreesASmallShareOfGarbage(@TempDir Path root) {
        byte[] bytes = new byte[150_000];
        new Random(1).nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        try (TestCluster cluster = TestCluster.startStable(root, 1)) {
            Member member = cluster.member(1);
            for (int i = 0; i < 20; i++) {
                put(member, "key" + i, value);
            }
            long before = ok(member.v3().defragment());
            ok(member.v3().propose(compact(put(member, "key0", ""))));

            assertTrue(ok(member.v3().defragment()) < before - 100_000);
            assertEquals(value, get(member, "key1"));
        }
    }
}
