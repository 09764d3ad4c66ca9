package io.muster.backup.deletion;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.backup.deletion.Deletion.Cause;
import io.muster.backup.restore.RestorePoint;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeletionListTest {
    private final DeletionList list = new DeletionList();

    @Test
    void joinsSingleKeysOnlyIfOneStateHasThemAll() {
        add(0, 10, 1, 1);
        add(100, 11, 1, 9);
        // Written after the run began.
        add(200, 13, 1, 12);
        // After a pause.
        add(5000, 14, 1, 1);
        add(5100, 15, 7, 1);
        add(5200, 16, 1, 1);
        assertEquals(
                List.of("10:2", "13:1", "14:1", "15:7", "16:1"),
                list.rows().stream()
                        .map(row -> row.position() + ":" + row.keys())
                        .toList());
    }

    @Test
    void manySmallDeletionsDoNotHideALargeOne() {
        add(0, 1, 500, 0);
        for (int revision = 2; revision <= 1000; revision++) {
            add(revision, revision, 1, revision - 1);
        }
        assertEquals(50, list.rows().size());
        assertEquals(950, list.omitted());
        assertEquals(500, list.rows().getFirst().keys());
        assertEquals(1000, list.rows().getLast().position());
    }

    private void add(long millis, long revision, long keys, long written) {
        var before = new RestorePoint.AtRevision(revision - 1);
        list.add(new Deletion(Instant.ofEpochMilli(millis), 3, revision, keys, Cause.REQUEST, "/a", before), written);
    }
}
