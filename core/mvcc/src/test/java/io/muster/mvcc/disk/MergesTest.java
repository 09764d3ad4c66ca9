package io.muster.mvcc.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class MergesTest {
    private static final int FILES = 8;

    @Test
    void roundsAreLimitedByBytes() {
        assertEquals(List.of(1, 1, 5), Merges.rounds(List.of(64L, 64L, 64L, 1L, 1L, 1L, 1L), 100));
        assertEquals(List.of(1, 1), Merges.rounds(List.of(64L, 64L), 0));
    }

    @ParameterizedTest
    @CsvSource({"1000000, false", "10000, false", "5000, false", "1000, false", "1000000, true", "20000, true"})
    void allGarbageIsCollectedHoweverManyRoundsItTakes(long freeBytes, boolean background, @TempDir Path store)
            throws RocksDBException {
        byte[] value = new byte[1000];
        NativeLibrary.load();
        try (var options = new Options().setCreateIfMissing(true).setEnableBlobFiles(true);
                var flush = new FlushOptions();
                var db = RocksDB.open(options, store.toString())) {
            for (byte i = 0; i < FILES; i++) {
                db.put(new byte[] {0, i}, value);
                db.put(new byte[] {1, i}, value);
                db.flush(flush);
                db.delete(new byte[] {1, i});
            }
            Merges.mergeAll(db, db.getDefaultColumnFamily());

            Merges.collectBlobs(db, db.getDefaultColumnFamily(), freeBytes, background, () -> true);
            assertNotEquals(0, db.getLongProperty("rocksdb.live-blob-file-garbage-size"));
            Merges.collectBlobs(db, db.getDefaultColumnFamily(), freeBytes, background, () -> false);

            assertEquals(0, db.getLongProperty("rocksdb.live-blob-file-garbage-size"));
            for (byte i = 0; i < FILES; i++) {
                assertArrayEquals(value, db.get(new byte[] {0, i}));
            }
        }
    }
}
