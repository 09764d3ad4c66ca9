package io.muster.mvcc.disk;

import static io.muster.mvcc.backend.HexRows.bytes;
import static io.muster.mvcc.backend.HexRows.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDirectory.Staging;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.HexRows;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RocksDirectoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Map<String, String> ONE_ROW = Map.of("meta/01", "aa");

    @TempDir
    private Path data;

    private Path root;
    private RocksDirectory directory;

    @BeforeEach
    void open() {
        root = data.resolve("v3");
        directory = new RocksDirectory(root);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void existsOnlyFromTheFirstWriteUntilItIsDiscarded() {
        Backend backend = directory.current();
        assertEquals(Map.of(), HexRows.of(backend));
        backend.flush();
        backend.reclaimSpace();
        directory.stage().close();
        assertEquals(0, backend.diskBytes());
        assertFalse(Files.exists(root));

        writeOneRow();
        assertTrue(Files.exists(root));

        directory.discard();
        assertFalse(Files.exists(root));
    }

    @ParameterizedTest
    @CsvSource({"rwx------, rw-------", "rwxr-x---, rw-r-----"})
    void filesHaveThePermissionsOfTheDataDirectory(String ofDirectory, String ofFile) throws IOException {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString(ofDirectory));

        writeOneRow();

        for (Path path : files(root)) {
            var allowed = PosixFilePermissions.fromString(Files.isDirectory(path) ? ofDirectory : ofFile);
            assertTrue(allowed.containsAll(Files.getPosixFilePermissions(path)), path.toString());
        }
    }

    @Test
    void aPauseFlushesALargeWrite() {
        directory.current().write(List.of(new Mutation(Table.VALUES, key(1), new byte[3 << 20])));

        directory.current().idle();

        Eventually.await("the flush", () -> {
            try (RocksDirectory reader = RocksDirectory.readOnly(root)) {
                return count(reader.current(), Table.VALUES) == 1;
            }
        });
    }

    @Test
    void aCrashBeforeOrAfterACommitLeavesOneWholeStore() throws IOException {
        writeOneRow();
        Staging staging = directory.stage();
        staging.backend().write(List.of(put(Table.AUTH, "02", "bb")));
        staging.backend().flush();
        Path before = copy("before");
        Path after = copy("after");
        Files.delete(after.resolve("store-2.incomplete"));

        try (RocksDirectory old = new RocksDirectory(before);
                RocksDirectory replaced = new RocksDirectory(after)) {
            assertEquals(ONE_ROW, HexRows.of(old.current()));
            assertEquals(Map.of("auth/02", "bb"), HexRows.of(replaced.current()));
        }
        staging.commit();

        assertEquals(Set.of("store-1"), names(before));
        assertEquals(Set.of("store-2"), names(after));
        assertEquals(Set.of("store-2"), names(root));
    }

    /// A full write buffer of one table must not put it ahead of the applied index in another.
    @Test
    void anAutomaticFlushCoversAllTables() {
        Backend backend = directory.current();
        for (int i = 0; i < 30; i++) {
            backend.write(List.of(
                    new Mutation(Table.VALUES, key(i), new byte[1 << 20]),
                    new Mutation(Table.META, key(0), key(i + 1))));
        }
        Eventually.await("a flush", LIMIT, () -> {
            try (RocksDirectory flushed = RocksDirectory.readOnly(root)) {
                return count(flushed.current(), Table.VALUES) > 0;
            }
        });
        directory.close();

        int values = count(directory.current(), Table.VALUES);
        assertEquals(HexRows.hex(key(values)), HexRows.hex(directory.current().get(Table.META, key(0))));
    }

    @Test
    void readingOnlyChangesNoFileAndWorksBesideAWriter() throws IOException {
        writeOneRow();
        Map<Path, Long> before = sizes();

        try (RocksDirectory reader = RocksDirectory.readOnly(root)) {
            try (Backend.View view = reader.current().view()) {
                assertEquals(ONE_ROW, HexRows.of(view));
            }
            assertThrows(IllegalStateException.class, () -> reader.current().write(List.of()));
            assertThrows(IllegalStateException.class, reader::discard);
        }

        assertEquals(before, sizes());
    }

    @Test
    void aSecondWriterIsRefused() {
        writeOneRow();

        try (RocksDirectory second = new RocksDirectory(root)) {
            assertMessage("no other process uses it", assertThrows(UncheckedIOException.class, second::current));
        }
    }

    @Test
    void theSpaceOfDeletedRowsReturnsByItself() {
        Backend backend = directory.current();
        Random random = new Random(1);
        List<Mutation> deletions = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            byte[] value = new byte[100_000];
            random.nextBytes(value);
            backend.write(List.of(new Mutation(Table.VALUES, key(i), value)));
            deletions.add(new Mutation(Table.VALUES, key(i), null));
        }
        backend.reclaimSpace();
        assertTrue(backend.diskBytes() > 4_000_000);

        backend.write(deletions.subList(0, 10));
        backend.reclaimSpace();
        assertTrue(backend.diskBytes() < 3_500_000);

        backend.write(deletions.subList(10, 40));
        backend.flush();
        Eventually.await("the space", LIMIT, backend::diskBytes, size -> size < 500_000);
    }

    @Test
    void readsAStoreThatHasLargeValuesInItsTables() throws IOException, RocksDBException {
        byte[] value = new byte[1000];
        new Random(1).nextBytes(value);
        NativeLibrary.load();
        Path store = Files.createDirectories(root.resolve("store-1"));
        try (var options = new Options().setCreateIfMissing(true);
                var flush = new FlushOptions();
                var db = RocksDB.open(options, store.toString())) {
            for (String name : List.of("meta", "latest", "versions", "values", "revisions", "leases", "auth")) {
                try (var table =
                        db.createColumnFamily(new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.US_ASCII)))) {
                    db.put(table, key(1), value);
                    db.flush(flush, table);
                }
            }
        }

        assertArrayEquals(value, directory.current().get(Table.VALUES, key(1)));
        directory.current().write(List.of(new Mutation(Table.VALUES, key(2), value)));
        directory.current().reclaimSpace();
        assertArrayEquals(value, directory.current().get(Table.VALUES, key(1)));
    }

    @Test
    void mergingLeavesLargeValuesInTheirFiles() throws IOException {
        Backend backend = directory.current();
        for (int i = 0; i < 3; i++) {
            backend.write(List.of(
                    new Mutation(Table.VALUES, key(i), new byte[1000]),
                    new Mutation(Table.VALUES, key(10 - i), new byte[1000])));
            backend.flush();
        }
        List<Path> before = blobFiles();

        backend.reclaimSpace();

        assertEquals(3, before.size());
        assertEquals(before, blobFiles());
        assertEquals(6, count(backend, Table.VALUES));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flip .sst",
                "delete .sst",
                "flip .blob",
                "delete .blob",
                "flip MANIFEST",
                "delete MANIFEST",
                "delete CURRENT"
            })
    void damageIsReportedAndNothingIsDeleted(String damage) throws IOException {
        directory.current().write(List.of(new Mutation(Table.VALUES, key(0), new byte[1000])));
        writeOneRow();
        directory.close();
        String part = damage.substring(damage.indexOf(' ') + 1);
        Path file = files(root).stream()
                .filter(path -> path.getFileName().toString().contains(part))
                .findFirst()
                .orElseThrow();
        if (damage.startsWith("delete")) {
            Files.delete(file);
        } else {
            byte[] content = Files.readAllBytes(file);
            content[part.equals(".blob") ? content.length / 2 : 10] ^= 1;
            Files.write(file, content);
        }

        var failure = assertThrows(UncheckedIOException.class, () -> HexRows.of(directory.current()));

        assertMessage("the v3 store in " + root.resolve("store-1") + " is damaged (", failure);
        assertEquals(Set.of("store-1"), names(root));
    }

    @Test
    void aMissingBlobFileIsReportedAtTheStart() throws IOException {
        directory.current().write(List.of(new Mutation(Table.VALUES, key(0), new byte[1000])));
        directory.current().flush();
        directory.close();
        Path file = blobFiles().getFirst();
        Files.delete(file);

        assertMessage(file.getFileName() + " is missing", assertThrows(UncheckedIOException.class, directory::current));
    }

    @Test
    void closingEndsConcurrentCallsWithAnException() throws InterruptedException {
        writeOneRow();
        Backend backend = directory.current();
        Backend.View shared = backend.view();
        List<Runnable> calls = List.of(
                () -> count(shared, Table.META),
                () -> shared.get(Table.META, bytes("01")),
                () -> backend.view().scan(Table.META, bytes(""), bytes("02")).next(),
                () -> backend.write(List.of(put(Table.VALUES, "01", "aa"))),
                backend::flush,
                backend::reclaimSpace);
        CountDownLatch running = new CountDownLatch(calls.size());

        try (var threads = Executors.newCachedThreadPool()) {
            List<Future<?>> ends = new ArrayList<>();
            for (Runnable call : calls) {
                ends.add(threads.submit(() -> repeat(call, running)));
            }
            running.await();
            directory.close();

            for (Future<?> end : ends) {
                assertInstanceOf(
                        IllegalStateException.class,
                        assertThrows(ExecutionException.class, end::get).getCause());
            }
        }
    }

    private static void repeat(Runnable call, CountDownLatch running) {
        running.countDown();
        while (!Thread.interrupted()) {
            call.run();
            LockSupport.parkNanos(20_000);
        }
    }

    private List<Path> blobFiles() throws IOException {
        return files(root).stream()
                .filter(path -> path.toString().endsWith(".blob"))
                .sorted()
                .toList();
    }

    private void writeOneRow() {
        directory.current().write(List.of(put(Table.META, "01", "aa")));
        directory.current().flush();
    }

    private static void assertMessage(String part, Exception failure) {
        assertTrue(String.valueOf(failure.getMessage()).contains(part), failure.getMessage());
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static int count(TableReader reader, Table table) {
        int count = 0;
        try (Cursor rows = reader.scan(table, bytes(""), null)) {
            while (rows.next()) {
                count++;
            }
        }
        return count;
    }

    private Path copy(String name) throws IOException {
        Path copy = data.resolve(name);
        for (Path file : files(root)) {
            Files.copy(file, copy.resolve(root.relativize(file)));
        }
        return copy;
    }

    private Map<Path, Long> sizes() throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        for (Path file : files(root)) {
            sizes.put(file, Files.size(file));
        }
        return sizes;
    }

    private static Set<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return new TreeSet<>(
                    entries.map(path -> path.getFileName().toString()).toList());
        }
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList();
        }
    }
}
