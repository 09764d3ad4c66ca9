package io.muster.mvcc.backend;

import static io.muster.mvcc.backend.HexRows.bytes;
import static io.muster.mvcc.backend.HexRows.hex;
import static io.muster.mvcc.backend.HexRows.name;
import static io.muster.mvcc.backend.HexRows.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.BackendDirectory.Staging;
import io.muster.mvcc.disk.RocksDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// What the store and the simulator rely on, for both backends and for an [Overlay] on each.
@ParameterizedClass
@ValueSource(strings = {"memory", "disk"})
class BackendContractTest {
    private static final byte[] KEY_BYTES = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};
    private static final List<Table> TABLES = List.of(Table.values());

    private final String kind;
    private final Random random = new Random(41);
    private BackendDirectory directory;

    BackendContractTest(String kind) {
        this.kind = kind;
    }

    @BeforeEach
    void open(@TempDir Path path) {
        directory = kind.equals("memory") ? new MemoryDirectory() : new RocksDirectory(path.resolve("v3"));
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void readsAndViewsMatchASortedMap() {
        Backend backend = directory.current();
        NavigableMap<String, String> model = new TreeMap<>();
        for (int round = 0; round < 30; round++) {
            NavigableMap<String, String> before = new TreeMap<>(model);
            try (Backend.View view = backend.view()) {
                for (int i = 0; i < 5; i++) {
                    backend.write(mutate(model));
                }
                if (round % 15 == 14) {
                    backend.reclaimSpace();
                } else if (round % 7 == 6) {
                    backend.flush();
                }
                assertReads(before, view, _ -> {});
            }
            assertReads(model, backend, _ -> {});
        }
        assertEquals(model, HexRows.of(backend));
        assertTrue(backend.diskBytes() > 0);
    }

    // The disk backend pads a batch to a power of two, in an array that still has the previous batch.
    @Test
    void batchesOfEverySizeAroundThePaddingLimitsWriteOnlyTheirOwnRows() {
        Backend backend = directory.current();
        byte[] earlier = {1};
        byte[] key = {2};
        for (int limit = 64; limit <= 64 << 10; limit *= 2) {
            for (int size = limit - 32; size <= limit; size++) {
                byte[] value = new byte[size];
                random.nextBytes(value);
                backend.write(
                        List.of(new Mutation(Table.VALUES, key, value), new Mutation(Table.VALUES, earlier, key)));
                backend.write(List.of(new Mutation(Table.VALUES, earlier, null)));
                backend.write(List.of(new Mutation(Table.VALUES, key, value)));

                assertArrayEquals(value, backend.get(Table.VALUES, key));
                assertNull(backend.get(Table.VALUES, earlier));
            }
        }
    }

    @Test
    void anOverlayReadsLikeTheBackendAfterItsChanges() {
        Backend backend = directory.current();
        NavigableMap<String, String> model = new TreeMap<>();
        for (int round = 0; round < 60; round++) {
            NavigableMap<String, String> before = new TreeMap<>(model);
            Overlay lower = new Overlay(backend);
            mutate(model).forEach(change -> apply(lower, change));
            Overlay upper = new Overlay(lower);
            mutate(model).forEach(change -> apply(upper, change));

            // also changes the row that the cursor is at
            assertReads(model, upper, row -> {
                if (random.nextInt(4) == 0) {
                    Mutation change = new Mutation(row.table(), row.key(), random.nextBoolean() ? null : key());
                    apply(upper, change);
                    apply(model, change);
                }
            });

            assertEquals(before, HexRows.of(backend));
            upper.mutations().forEach(change -> apply(lower, change));
            backend.write(lower.mutations());
            assertEquals(model, HexRows.of(backend));
        }
    }

    @Test
    void aRestartKeepsAPrefixOfTheWritesThatIncludesTheFlushedOnes() {
        NavigableMap<String, String> model = new TreeMap<>();
        for (int round = 0; round < 3; round++) {
            Backend backend = directory.current();
            backend.write(mutate(model));
            backend.flush();
            List<Map<String, String>> allowed = new ArrayList<>(List.of(new TreeMap<>(model)));
            for (int i = 0; i < 3; i++) {
                backend.write(mutate(model));
                allowed.add(new TreeMap<>(model));
            }
            directory.close();

            model = HexRows.of(directory.current());
            assertTrue(allowed.contains(model));
        }
    }

    @Test
    void oneWriteKeepsItsOrderAndRowsOfAnyLength() {
        List<Mutation> changes = new ArrayList<>();
        // These lengths take one to four bytes in a serialized batch.
        for (int length : List.of(0, 1, 127, 128, 16_383, 16_384, 1 << 21)) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            changes.add(new Mutation(Table.VALUES, bytes, null));
            changes.add(new Mutation(Table.VALUES, bytes, bytes));
            changes.add(new Mutation(Table.AUTH, bytes, bytes));
            changes.add(new Mutation(Table.AUTH, bytes, null));
        }
        NavigableMap<String, String> model = new TreeMap<>();
        changes.forEach(change -> apply(model, change));

        directory.current().write(changes);
        directory.current().write(List.of());

        assertEquals(model, HexRows.of(directory.current()));
    }

    @Test
    void aCursorDoesNotSeeLaterWrites() {
        Backend backend = directory.current();
        backend.write(List.of(put(Table.META, "01", "aa")));
        try (Cursor rows = backend.scan(Table.META, bytes(""), null)) {
            backend.write(List.of(put(Table.META, "01", "bb"), put(Table.META, "02", "bb")));

            assertThrows(IllegalStateException.class, rows::value);
            assertTrue(rows.next());
            assertEquals("aa", hex(rows.value()));
            assertFalse(rows.next());
            assertThrows(IllegalStateException.class, rows::key);
        }
    }

    @Test
    void whatIsClosedRefusesToBeUsed() {
        Backend backend = directory.current();
        backend.write(List.of(put(Table.META, "01", "aa")));
        Backend.View closedView = backend.view();
        Cursor ofClosedView = closedView.scan(Table.META, bytes(""), null);
        Backend.View view = backend.view();
        Cursor rows = view.scan(Table.META, bytes(""), null);
        assertTrue(rows.next());

        closedView.close();
        assertThrows(IllegalStateException.class, ofClosedView::next);
        assertThrows(IllegalStateException.class, () -> closedView.get(Table.META, bytes("01")));
        directory.close();

        assertThrows(IllegalStateException.class, rows::value);
        assertThrows(IllegalStateException.class, rows::next);
        assertThrows(IllegalStateException.class, () -> view.scan(Table.META, bytes(""), null));
        assertThrows(IllegalStateException.class, () -> backend.write(List.of(put(Table.META, "01", "bb"))));
        assertThrows(IllegalStateException.class, backend::view);
        assertThrows(IllegalStateException.class, backend::flush);
        rows.close();
        view.close();
        ofClosedView.close();
        closedView.close();
    }

    @Test
    void aStagedBackendReplacesTheCurrentOneOnlyWhenCommitted() {
        Backend old = directory.current();
        old.write(List.of(put(Table.META, "01", "aa")));
        old.flush();
        try (Staging abandoned = directory.stage()) {
            abandoned.backend().write(List.of(put(Table.META, "02", "bb")));
            abandoned.backend().flush();
        }
        Staging superseded = directory.stage();

        try (Staging staging = directory.stage()) {
            staging.backend().write(List.of(put(Table.AUTH, "03", "cc")));
            assertThrows(IllegalStateException.class, superseded::commit);
            superseded.close();
            assertEquals(Map.of("meta/01", "aa"), HexRows.of(directory.current()));
            staging.commit();
            assertSame(staging.backend(), directory.current());
        }

        assertThrows(IllegalStateException.class, old::view);
        assertEquals(Map.of("auth/03", "cc"), HexRows.of(directory.current()));
        directory.close();
        assertEquals(Map.of("auth/03", "cc"), HexRows.of(directory.current()));
    }

    @Test
    void anEmptyBackendCanBeCommittedAndAllCanBeDiscarded() {
        directory.current().write(List.of(put(Table.META, "01", "aa")));
        directory.current().flush();
        directory.close();

        directory.stage().commit();
        directory.close();
        assertEquals(Map.of(), HexRows.of(directory.current()));

        directory.current().write(List.of(put(Table.META, "02", "bb")));
        directory.current().flush();
        directory.discard();
        assertEquals(Map.of(), HexRows.of(directory.current()));
    }

    /// Compares random gets, and random scans with seeks. `visited` may change the current row.
    private void assertReads(NavigableMap<String, String> model, TableReader reader, Consumer<Mutation> visited) {
        for (int i = 0; i < 40; i++) {
            Table table = table();
            byte[] from = key();
            assertEquals(model.get(name(table, from)), hex(reader.get(table, from)));

            byte[] to = random.nextBoolean() ? null : key();
            String end = to == null ? name(table, bytes("")) + "g" : name(table, to);
            try (Cursor rows = reader.scan(table, from, to)) {
                byte[] position = from;
                var expected = model.ceilingEntry(name(table, from));
                while (true) {
                    byte[] target = key();
                    if (random.nextInt(6) == 0 && Arrays.compareUnsigned(target, position) > 0) {
                        rows.seek(target);
                        expected = model.ceilingEntry(name(table, target));
                    }
                    if (expected == null || expected.getKey().compareTo(end) >= 0) {
                        break;
                    }
                    assertTrue(rows.next(), expected.getKey());
                    position = rows.key();
                    assertEquals(expected.getKey(), name(table, position));
                    assertEquals(expected.getValue(), hex(rows.value()));
                    visited.accept(new Mutation(table, position, rows.value()));
                    expected = model.higherEntry(expected.getKey());
                }
                assertFalse(rows.next());
                assertFalse(rows.next());
            }
        }
    }

    private List<Mutation> mutate(Map<String, String> model) {
        List<Mutation> changes = new ArrayList<>();
        for (int i = random.nextInt(40); i >= 0; i--) {
            changes.add(new Mutation(table(), key(), random.nextInt(3) == 0 ? null : key()));
            apply(model, changes.getLast());
        }
        return changes;
    }

    private static void apply(Map<String, String> model, Mutation change) {
        model.compute(name(change.table(), change.key()), (_, _) -> hex(change.value()));
    }

    private static void apply(Overlay overlay, Mutation change) {
        byte[] value = change.value();
        if (value == null) {
            overlay.delete(change.table(), change.key());
        } else {
            overlay.put(change.table(), change.key(), value);
        }
    }

    private Table table() {
        return TABLES.get(random.nextInt(TABLES.size()));
    }

    /// Few enough to collide, with the empty key, prefixes and both signs.
    private byte[] key() {
        byte[] key = new byte[random.nextInt(4)];
        for (int i = 0; i < key.length; i++) {
            key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return key;
    }
}
