package io.muster.mvcc.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Scans of ranges with many deleted rows.
class TombstonesTest {
    private static final int ROWS = 10_000;
    private static final int FEW = 1000;

    private final Random random = new Random(7);
    private final NavigableSet<Integer> model = new TreeSet<>();
    private Table table = Table.LATEST;
    private Database database;

    // RocksDB counts by thread, so any database reports the work of all.
    private RocksDB counters;

    @BeforeEach
    void open(@TempDir Path path) throws RocksDBException {
        NativeLibrary.load();
        database = Database.open(path.resolve("store"), Database.Mode.CREATE);
        counters = RocksDB.open(path.resolve("counters").toString());
        counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
    }

    @AfterEach
    void close() {
        counters.setPerfLevel(PerfLevel.DISABLE);
        counters.close();
        database.close();
    }

    @ParameterizedTest
    @CsvSource({"LATEST, 1", "LATEST, 3000", "LEASES, 3000"})
    void firstScanAfterAscendingDeletesSkipsThem(Table scanned, int perWrite) {
        table = scanned;
        write(0, ROWS, true);
        for (int first = 100; first < ROWS - 1; first += perWrite) {
            write(first, Math.min(first + perWrite, ROWS - 1), false);
        }
        assertCheapScan();
    }

    @Test
    void secondScanAfterDeletesInAnyOrderSkipsThem() {
        write(0, ROWS, true);
        List<Integer> rows = new ArrayList<>(model.tailSet(100));
        Collections.shuffle(rows, random);
        rows.forEach(row -> write(row, row + 1, false));
        assertScan(model, database, 0, ROWS);
        assertCheapScan();
    }

    @Test
    void emptiedRangeStaysCheapWhileItIsRefilled() {
        write(0, ROWS, true);
        write(0, ROWS, false);
        for (int row = ROWS / 2; row < ROWS / 2 + 600; row++) {
            write(row, row + 1, true);
        }
        assertCheapScan();
    }

    @Test
    void viewsOfAnyAgeSeeTheirOwnRows() {
        for (int round = 0; round < 40; round++) {
            NavigableSet<Integer> before = new TreeSet<>(model);
            try (Backend.View old = database.view()) {
                for (int i = 0; i < 4; i++) {
                    int first = random.nextInt(3000);
                    write(first, first + (random.nextBoolean() ? 1 : random.nextInt(1200)), random.nextInt(5) < 2);
                    assertScan(model, database, random.nextInt(1000), random.nextInt(5000));
                    assertScan(before, old, random.nextInt(1000), random.nextInt(5000));
                }
            }
        }
        assertEquals(0, database.openViews());
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void searchEndsAtAPutThatItsViewMayLack(boolean putBeginsFirst) {
        var ranges = new EmptyRanges(table);
        List<Mutation> put = List.of(new Mutation(table, key(5), new byte[1]));
        var _ = ranges.beginWrite(putBeginsFirst ? put : List.of());
        EmptyRanges.Search search = ranges.beginSearch(key(0), null);
        assertNotNull(search);
        var _ = ranges.beginWrite(putBeginsFirst ? List.of() : put);
        ranges.found(search, key(9), 1);
        assertNotNull(ranges.next(key(4), 1));
        assertNull(ranges.next(key(5), 1));
    }

    private void assertCheapScan() {
        counters.getPerfContext().reset();
        try (Backend.View view = database.view();
                Cursor rows = view.scan(table, new byte[0], null)) {
            for (int row : model) {
                assertEquals(row, next(rows));
            }
            assertFalse(rows.next());
        }
        long skipped = counters.getPerfContext().getInternalDeleteSkippedCount();
        assertTrue(skipped < FEW, skipped + " deleted rows were read");
    }

    private void assertScan(NavigableSet<Integer> expected, TableReader reader, int from, int to) {
        try (Cursor rows = reader.scan(table, key(from), key(to))) {
            int position = from;
            for (Integer row = expected.ceiling(from); row != null && row < to; row = expected.ceiling(position)) {
                assertEquals(row, next(rows));
                position = row + 1;
                if (random.nextInt(200) == 0) {
                    position += random.nextInt(600);
                    rows.seek(key(position));
                }
            }
            assertFalse(rows.next());
        }
    }

    private void write(int from, int to, boolean puts) {
        List<Integer> rows = IntStream.range(from, to).boxed().toList();
        rows.forEach(puts ? model::add : model::remove);
        database.write(rows.stream()
                .map(row -> new Mutation(table, key(row), puts ? new byte[1] : null))
                .toList());
    }

    private static @Nullable Integer next(Cursor rows) {
        return rows.next() ? ByteBuffer.wrap(rows.key()).getInt() : null;
    }

    private static byte[] key(int row) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
    }
}
