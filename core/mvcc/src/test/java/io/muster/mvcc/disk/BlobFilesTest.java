package io.muster.mvcc.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlobFilesTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 32, 500, Integer.MAX_VALUE})
    void theTruncatedFileIsReportedAtTheStart(int lostBytes, @TempDir Path store) throws IOException {
        byte[] value = new byte[1000];
        new Random(1).nextBytes(value);
        NativeLibrary.load();
        try (Database database = Database.open(store, Database.Mode.CREATE)) {
            for (byte i = 0; i < 3; i++) {
                database.write(List.of(new Mutation(Table.VALUES, new byte[] {i}, value)));
                database.flush();
            }
        }
        Path newest;
        try (Stream<Path> files = Files.list(store)) {
            newest = files.filter(file -> file.toString().endsWith(".blob"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
        byte[] content = Files.readAllBytes(newest);
        Files.write(newest, Arrays.copyOf(content, Math.max(0, content.length - lostBytes)));

        for (Database.Mode mode : List.of(Database.Mode.READ, Database.Mode.WRITE)) {
            var failure = assertThrows(DamagedStoreException.class, () -> Database.open(store, mode));
            String message = String.valueOf(failure.getMessage());
            assertTrue(message.contains(newest.getFileName() + " is truncated"), message);
        }
    }

    @Test
    void onlyAWriterDeletesTheFileOfAnInterruptedFlush(@TempDir Path store) throws IOException {
        byte[] key = {1};
        byte[] value = new byte[1000];
        NativeLibrary.load();
        try (Database database = Database.open(store, Database.Mode.CREATE)) {
            database.write(List.of(new Mutation(Table.VALUES, key, value)));
            database.flush();
        }
        Path unfinished = Files.write(store.resolve("000099.blob"), new byte[2000]);

        Database.open(store, Database.Mode.READ).close();
        assertTrue(Files.exists(unfinished));

        try (Database database = Database.open(store, Database.Mode.WRITE)) {
            assertFalse(Files.exists(unfinished));
            assertArrayEquals(value, database.get(Table.VALUES, key));
        }
    }

    @Test
    void aDamagedFileThatBecomesObsoleteIsDeletedByTheNextStart(@TempDir Path store) throws IOException {
        byte[] key = {1};
        NativeLibrary.load();
        Path blob;
        try (Database database = Database.open(store, Database.Mode.CREATE)) {
            database.write(List.of(new Mutation(Table.VALUES, key, new byte[1000])));
            database.flush();
            blob = BlobFiles.in(store).getFirst();
            Files.write(blob, new byte[Math.toIntExact(Files.size(blob))]);
            database.write(List.of(new Mutation(Table.VALUES, key, new byte[1])));
            database.reclaimSpace();
            database.verify(_ -> {});
        }
        Database.open(store, Database.Mode.WRITE).close();
        assertFalse(Files.exists(blob));
    }
}
