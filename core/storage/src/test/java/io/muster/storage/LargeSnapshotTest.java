package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeSnapshotTest {
    private static final SnapshotMeta META =
            new SnapshotMeta(20, 2, new SnapshotMeta.Group(3, List.of(7L, 8L), List.of(7L)));

    @Test
    void headerKeepsFormat1WhileTheLengthFits() {
        ByteBuffer header = new SnapshotHeader(META, Integer.MAX_VALUE).encode(0xC1);
        byte[] fields = new byte[header.limit() - 4];
        header.get(fields);
        assertEquals(
                "4d75737465725321 00000001 00000000000000c1 0000000000000014 0000000000000002 0000000000000003"
                                .replace(" ", "")
                        + "00000002 00000001 0000000000000007 0000000000000008 0000000000000007 7fffffff"
                                .replace(" ", ""),
                HexFormat.of().formatHex(fields));
    }

    @Test
    void headerHoldsAnyLength() throws Snapshot.Damaged {
        for (long length : new long[] {0, Integer.MAX_VALUE, 1L << 31, 5L << 40}) {
            SnapshotHeader header = new SnapshotHeader(META, length);
            ByteBuffer bytes = header.encode(0xC1);
            assertEquals(SnapshotHeader.length(META.group()), bytes.limit());
            assertEquals(header, SnapshotHeader.decode(bytes, 0xC1));
            ByteBuffer cut = bytes.slice(0, bytes.limit() - 1);
            assertThrows(Snapshot.Damaged.class, () -> SnapshotHeader.decode(cut, 0xC1));
        }
    }

    @Test
    @Tag("integration")
    void snapshotAbove2GibSurvivesARestart(@TempDir Path root) throws IOException {
        byte[] end = {1, 2, 3};
        long zeros = (1L << 31) + (1 << 20);
        try (Storage storage = open(root)) {
            storage.save(META, out -> {
                byte[] piece = new byte[1 << 20];
                for (long at = 0; at < zeros; at += piece.length) {
                    out.write(piece);
                }
                out.write(end);
            });
        }
        try (Storage storage = open(root)) {
            Snapshot snapshot = storage.recovered().snapshot().orElseThrow();
            assertEquals(zeros + end.length, snapshot.length());
            assertArrayEquals(end, snapshot.read(zeros, end.length));
            try (InputStream state = snapshot.open()) {
                assertEquals(snapshot.length(), state.transferTo(OutputStream.nullOutputStream()));
            }
        }
    }

    private static Storage open(Path root) {
        MemberIdentity identity = new MemberIdentity(0xC1, 7, List.of(new MemberInfo(7, "m", List.of(), List.of())));
        return Storage.open(
                DataDir.open(root, null, identity), new SparseDisk(), new SegmentSizes(4096, 4096), Retention.DEFAULT);
    }
}
