package io.muster.backup.lineage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.ClientWrite;
import io.muster.backup.format.Head;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.etcd.BackupUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineageReaderTest {
    private static final TimelineId ID = new TimelineId(1, 2, 1);

    @Test
    void aReaderNoticesADelayedForkBeforeTheHead(@TempDir Path directory) throws IOException {
        try (ObjectStore store = ObjectStore.open(new BackupUrl.Directory(directory.toString()), DiskReserve.NONE)) {
            putChanges(store, 10, 0xa, 0xb);
            putChanges(store, 11, 0xb, 0xc);
            var write = new ClientWrite(11, 0xc, Instant.EPOCH);
            new Timeline(store, ID, Optional.empty())
                    .begin(new Head(1, 11, 0xc, Instant.EPOCH, 0, false, false, "", write, 1));
            LineageReader reader = new LineageReader(store, Optional.empty());
            assertEquals(1, reader.read().timelines().size());

            putChanges(store, 10, 0xa, 0xd);
            for (int i = 0; i < LineageReader.READS_PER_LOOK_BACK; i++) {
                var _ = reader.read();
            }

            assertEquals(2, reader.read().timelines().size());
        }
    }

    // The name tells all that the reader needs.
    private static void putChanges(ObjectStore store, long index, long previous, long fingerprint) throws IOException {
        String name = "%s/changes/%s-19700101T000000.000Z-from%d-%016x-%016x-w%d.log"
                .formatted(ID, BackupObject.sortKey(index), index, previous, fingerprint, index);
        store.put(name, out -> out.write(0));
    }
}
