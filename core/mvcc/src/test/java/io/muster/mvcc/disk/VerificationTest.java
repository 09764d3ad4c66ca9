package io.muster.mvcc.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.BackendDirectory.Staging;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.HexRows;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class VerificationTest {
    private final Random random = new Random(1);

    @TempDir
    private Path root;

    private RocksDirectory directory;
    private Backend backend;

    @BeforeEach
    void open() {
        directory = new RocksDirectory(root);
        backend = directory.current();
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", ".blob", "MANIFEST", "CURRENT"})
    void findsDamageAnywhereInAFileWhoseRowsAreCached(String kind) throws IOException {
        write(3, 600);
        var _ = HexRows.of(backend);
        Path file = files(kind).getFirst();
        byte[] sound = Files.readAllBytes(file);

        for (int at = 0; at < sound.length; at += 1 + random.nextInt(1 + sound.length / 150)) {
            byte[] flipped = sound.clone();
            flipped[at] ^= (byte) (1 << random.nextInt(8));
            assertFound(file, flipped, "a bit at " + at);
        }
        byte[] zeroed = sound.clone();
        Arrays.fill(zeroed, sound.length / 2, sound.length, (byte) 0);
        assertFound(file, zeroed, "zeros");
        assertFound(file, Arrays.copyOf(sound, sound.length - 1), "a lost byte");
        assertFound(file, new byte[0], "an empty file");
        Files.write(file, sound);
        backend.verify(_ -> {});
        Files.delete(file);
        assertFound(file, "a missing file");
    }

    @Test
    void reportsEveryByteInSmallPieces() throws IOException {
        write(2, 1_500_000);
        List<Long> pieces = new ArrayList<>();

        backend.verify(pieces::add);

        long size = 0;
        for (Path file : files(".sst", ".blob", "MANIFEST")) {
            size += Files.size(file);
        }
        assertEquals(size, pieces.stream().mapToLong(Long::longValue).sum());
        assertTrue(pieces.stream().allMatch(piece -> piece <= 1 << 20), pieces.toString());
    }

    @Test
    void filesThatAreReplacedDuringThePassAreNeitherKeptNorMissed() throws IOException {
        write(3, 600);
        write(2, 600);
        Path oldest = files(".blob").getFirst();

        backend.verify(_ -> {
            write(3, 600);
            backend.reclaimSpace();
        });

        Eventually.await("the deletion", () -> !Files.exists(oldest));
    }

    @Test
    void aReplacedStoreEndsThePass() {
        write(3, 600);

        assertThrows(
                BackendClosedException.class,
                () -> backend.verify(_ -> {
                    try (Staging staging = directory.stage()) {
                        staging.commit();
                    }
                }));
    }

    @Test
    void anUnfinishedWriteToTheManifestOfAStoppedStoreIsNoDamage() throws IOException {
        write(3, 600);
        directory.close();
        Files.write(files("MANIFEST").getFirst(), new byte[] {1, 2, 3, 4, 99, 0, 1, 5}, StandardOpenOption.APPEND);

        try (RocksDirectory stopped = RocksDirectory.readOnly(root)) {
            stopped.current().verify(_ -> {});
        }
    }

    @Test
    void aFailedCompactionIsDamageAtTheNextWrite() throws IOException {
        write(3, 100);
        Path file = files(".sst").getFirst();
        write(3, 100);
        byte[] content = Files.readAllBytes(file);
        content[20] ^= 1;
        Files.write(file, content);

        assertThrows(DamagedStoreException.class, backend::reclaimSpace);
        assertThrows(DamagedStoreException.class, () -> write(1, 100));
        assertThrows(DamagedStoreException.class, backend::flush);
    }

    @Test
    void onlyErrorsOfTheMediumAreDamage() {
        assertTrue(isDamage(Failures.of(root, ioError("While pread offset 0 len 9: 7.sst: Input/output error"))));
        assertTrue(isDamage(Failures.of(root, new IOException("Input/output error"))));
        assertFalse(isDamage(Failures.of(root, new AccessDeniedException("7.sst"))));
        for (String reason : List.of("Too many open files", "Permission denied", "No space left on device")) {
            assertFalse(isDamage(Failures.ofTable(root.resolve("7.sst"), ioError(reason))), reason);
        }
    }

    private static boolean isDamage(RuntimeException failure) {
        return DamagedStoreException.behind(failure).isPresent();
    }

    private static RocksDBException ioError(String reason) {
        return new RocksDBException(reason, new Status(Status.Code.IOError, Status.SubCode.None, reason));
    }

    private void assertFound(Path file, byte[] content, String damage) throws IOException {
        Files.write(file, content);
        assertFound(file, damage);
    }

    private void assertFound(Path file, String damage) {
        var failure = assertThrows(DamagedStoreException.class, () -> backend.verify(_ -> {}), damage);
        String message = String.valueOf(failure.getMessage());
        assertTrue(message.contains(String.valueOf(file.getFileName())), message);
    }

    private void write(int rows, int bytes) {
        for (byte key = 0; key < rows; key++) {
            byte[] value = new byte[bytes];
            random.nextBytes(value);
            backend.write(List.of(new Mutation(Table.VALUES, new byte[] {key}, value)));
        }
        backend.flush();
    }

    private List<Path> files(String... kinds) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("store-1"))) {
            return files.filter(file -> Stream.of(kinds).anyMatch(String.valueOf(file.getFileName())::contains))
                    .sorted()
                    .toList();
        }
    }
}
