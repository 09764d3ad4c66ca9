package io.muster.mvcc.disk;

import static io.muster.mvcc.backend.HexRows.bytes;
import static io.muster.mvcc.backend.HexRows.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.HexRows;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedFilesTest {
    @Test
    void withoutAManifestNoOlderRowComesBack(@TempDir Path root) throws IOException {
        Map<String, String> rows;
        try (RocksDirectory directory = new RocksDirectory(root)) {
            Backend backend = directory.current();
            backend.write(List.of(put(Table.LATEST, "01", "aa"), put(Table.LATEST, "02", "aa")));
            backend.write(List.of(new Mutation(Table.VALUES, bytes("01"), new byte[1000])));
            backend.reclaimSpace();
            backend.write(List.of(put(Table.LATEST, "01", "bb"), new Mutation(Table.LATEST, bytes("02"), null)));
            backend.flush();
            rows = HexRows.of(backend);
        }
        Path store = root.resolve("store-1");
        Files.delete(store.resolve(Files.readString(store.resolve("CURRENT")).strip()));
        // so many that the new MANIFEST has several blocks
        for (int number = 1000; number < 3000; number++) {
            Files.createFile(store.resolve("00" + number + ".blob"));
        }

        try (DamagedFiles files = new DamagedFiles(root)) {
            assertTrue(files.ignoresManifest());
            assertEquals(rows, HexRows.of(files));
            assertArrayEquals(bytes("bb"), files.get(Table.LATEST, bytes("01")));
        }
    }
}
