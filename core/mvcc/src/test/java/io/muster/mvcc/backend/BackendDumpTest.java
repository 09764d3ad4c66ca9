package io.muster.mvcc.backend;

import static io.muster.mvcc.backend.HexRows.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackendDumpTest {
    /// One row in META. Stored dumps must stay readable.
    private static final String FORMAT_1 =
            "6d75737465722d76332d64756d700a00000001010000000400000000e53147464d455441e5b7"
                    + "c73c020000000100000001a207485701aa7f894353000000000000000000d3da29ea528182c2";

    private final MemoryBackend source = new MemoryBackend();

    @Test
    void copiesAllRowsInBoundedBatches() throws IOException {
        source.write(List.of(put(Table.META, "", ""), put(Table.AUTH, "ff", "01")));
        for (byte i = 0; i < 6; i++) {
            source.write(List.of(new Mutation(Table.VALUES, new byte[] {i}, new byte[600_000])));
        }
        byte[] dump = dump(source);

        MemoryBackend copy = load(dump);

        assertEquals(HexRows.of(source), HexRows.of(copy));
        assertEquals(4, copy.unflushedWrites());
        assertArrayEquals(dump, dump(copy));
        assertEquals(0, source.openReaders() + copy.openReaders());
    }

    @Test
    void readsFormatOne() throws IOException {
        assertEquals(Map.of("meta/01", "aa"), HexRows.of(load(HexRows.bytes(FORMAT_1))));
    }

    @Test
    void refusesEveryFlippedByteEveryTruncationAndTrailingData() throws IOException {
        source.write(List.of(put(Table.META, "01", "aa"), put(Table.AUTH, "02", "bb")));
        byte[] dump = dump(source);

        for (int i = 0; i < dump.length; i++) {
            byte[] flipped = dump.clone();
            flipped[i] ^= 0x40;
            assertRefused(flipped, "the v3 dump ");
            assertRefused(Arrays.copyOf(dump, i), "the v3 dump is incomplete");
        }
        assertRefused(Arrays.copyOf(dump, dump.length + 1), "the v3 dump is damaged: data follows its end");
    }

    @Test
    void namesALaterFormat() {
        byte[] dump = HexRows.bytes(FORMAT_1);
        dump["muster-v3-dump\n".length() + 3] = 2;

        assertRefused(dump, "the v3 dump has format 2, but this version reads format 1");
    }

    @Test
    void needsAnEmptyBackend() {
        source.write(List.of(put(Table.AUTH, "02", "bb")));

        assertThrows(
                IllegalArgumentException.class,
                () -> BackendDump.load(new ByteArrayInputStream(HexRows.bytes(FORMAT_1)), source));
        assertEquals(Map.of("auth/02", "bb"), HexRows.of(source));
    }

    private static void assertRefused(byte[] dump, String start) {
        String message =
                String.valueOf(assertThrows(IOException.class, () -> load(dump)).getMessage());
        assertTrue(message.startsWith(start), message);
    }

    private static byte[] dump(Backend backend) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Backend.View view = backend.view()) {
            BackendDump.write(view, out);
        }
        return out.toByteArray();
    }

    private static MemoryBackend load(byte[] dump) throws IOException {
        MemoryBackend backend = new MemoryBackend();
        BackendDump.load(new ByteArrayInputStream(dump), backend);
        return backend;
    }
}
