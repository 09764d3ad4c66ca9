package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class SnapshotDraftTest {
    private static final SnapshotMeta.Group GROUP = new SnapshotMeta.Group(0, List.of(7L), List.of(7L));
    private static final SnapshotMeta META = new SnapshotMeta(20, 2, GROUP);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final MemberFiles files = new SimulatedFiles(Path.of("/m"))
            .open(new MemberIdentity(0xC1, 7, List.of(new MemberInfo(7, "m", List.of(), List.of()))));
    private final byte[] state = new byte[Disk.UNFORCED_MAX + (2 << 20)];
    private final int checksum;

    SnapshotDraftTest() {
        new Random(1).nextBytes(state);
        CRC32C sum = new CRC32C();
        sum.update(state);
        checksum = (int) sum.getValue();
    }

    @Test
    void closedDraftResumesAtItsEnd() throws IOException {
        try (Storage storage = open();
                SnapshotDraft draft = storage.resume(META, state.length, checksum)) {
            draft.write(state, 0, 300_001);
        }
        assertEquals(300_001, complete());
    }

    @Test
    void draftResumesFromDurableBytesAfterACrash() throws IOException {
        for (int seed = 0; seed < 4; seed++) {
            try (Storage storage = open()) {
                SnapshotMeta meta = new SnapshotMeta(20 + seed, 2, GROUP);
                storage.resume(meta, state.length, checksum).write(state, 0, state.length - 1);
            }
            if (seed == 0) {
                disk.restart(new Random(seed));
            } else {
                disk.crash(new Random(seed));
            }
            long resumed = complete(new SnapshotMeta(20 + seed, 2, GROUP));
            assertTrue(seed > 0 || resumed > Disk.UNFORCED_MAX, "resumed at " + resumed);
        }
    }

    @Test
    void otherContentAndNewerSnapshotsRemoveAPartialDraft() throws IOException {
        try (Storage storage = open()) {
            try (SnapshotDraft draft = storage.resume(META, state.length, checksum)) {
                draft.write(state, 0, 1000);
            }
            try (SnapshotDraft other = storage.resume(META, state.length, checksum + 1)) {
                assertEquals(0, other.length());
            }
            assertEquals(1, disk.list(files.snap()).size());
            storage.save(new SnapshotMeta(21, 2, GROUP), _ -> {});
            assertEquals(List.of("0000000000000015-0000000000000002.snap"), disk.list(files.snap()));
        }
    }

    private long complete() throws IOException {
        return complete(META);
    }

    // Returns the offset at which the draft resumed.
    private long complete(SnapshotMeta meta) throws IOException {
        int resumed;
        try (Storage storage = open();
                SnapshotDraft draft = storage.resume(meta, state.length, checksum)) {
            resumed = (int) draft.length();
            draft.write(state, resumed, state.length - resumed);
            assertEquals(checksum, draft.checksum());
            storage.save(draft);
        }
        try (Storage storage = open();
                InputStream saved = storage.recovered().snapshot().orElseThrow().open()) {
            assertEquals(meta, storage.recovered().snapshot().orElseThrow().meta());
            assertArrayEquals(state, saved.readAllBytes());
        }
        return resumed;
    }

    private Storage open() {
        return Storage.open(files, disk, new SegmentSizes(4096, 4096), Retention.DEFAULT);
    }
}
