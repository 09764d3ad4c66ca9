package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDirectory.Staging;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.testing.Eventually;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The v3 backend on a real file system that runs full. RocksDB looks for free space every five seconds.
@Tag("chaos")
class BackendFullDiskIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private Tmpfs disk;
    private RocksDirectory directory;
    private int written;

    @BeforeEach
    void mount(@TempDir Path folder) {
        disk = Tmpfs.mount(folder.resolve("disk"), "96m");
        directory = new RocksDirectory(folder.resolve("disk/v3"));
    }

    @AfterEach
    void unmount() {
        try {
            directory.close();
        } finally {
            disk.close();
        }
    }

    @Test
    void aFailedFlushLosesNothingAndWritesResume() {
        write();
        directory.current().flush();
        disk.fill();
        write();

        assertThrows(DiskFullException.class, directory.current()::flush);
        assertThrows(DiskFullException.class, directory.current()::flush);
        assertThrows(DiskFullException.class, directory.current()::reclaimSpace);
        assertThrows(DiskFullException.class, this::write);
        assertWritten(directory.current());

        disk.free();
        awaitSpace(this::write);
        directory.current().flush();
        directory.close();
        assertWritten(directory.current());
    }

    @Test
    void aFullWriteBufferStopsWritesAndClosingDoesNotWaitForSpace() {
        write();
        disk.fill();

        assertThrows(DiskFullException.class, () -> {
            for (int i = 0; i < 1000; i++) {
                write();
            }
        });

        assertWritten(directory.current());
        directory.close();
        written = 0;
        assertWritten(directory.current());
    }

    @Test
    void opensForReadingAndWritesOnceThereIsSpace() {
        write();
        directory.current().flush();
        directory.close();
        disk.fill();

        try (Backend.View early = directory.current().view()) {
            assertThrows(DiskFullException.class, this::write);
            directory.current().flush();
            assertWritten(directory.current());

            disk.free();
            write();
            directory.current().reclaimSpace();
            assertArrayEquals(value(0), early.get(Table.VALUES, key(0)));
        }
        directory.close();
        assertWritten(directory.current());
    }

    @Test
    void theFirstWriteAndACommitCanBeRepeated() {
        disk.fill();
        assertThrows(DiskFullException.class, this::write);
        disk.free();
        write();
        directory.current().flush();

        try (Staging staging = directory.stage()) {
            staging.backend().write(List.of(new Mutation(Table.VALUES, key(0), value(7))));
            disk.fill();
            assertThrows(DiskFullException.class, staging::commit);
            assertWritten(directory.current());
            disk.free();
            awaitSpace(staging::commit);
        }
        assertArrayEquals(value(7), directory.current().get(Table.VALUES, key(0)));
    }

    @Test
    void aFailedCompactionDoesNotOutlastTheShortage() {
        for (int i = 0; i < 2; i++) {
            write();
            directory.current().flush();
        }
        disk.fill();

        assertThrows(DiskFullException.class, directory.current()::reclaimSpace);

        disk.free();
        awaitSpace(this::write);
        awaitSpace(directory.current()::reclaimSpace);
        assertWritten(directory.current());
    }

    private void write() {
        directory
                .current()
                .write(List.of(
                        new Mutation(Table.VALUES, key(written), value(written)),
                        new Mutation(Table.META, key(0), key(written + 1))));
        written++;
    }

    private void assertWritten(TableReader reader) {
        for (int i = 0; i < written; i++) {
            assertArrayEquals(value(i), reader.get(Table.VALUES, key(i)));
        }
        assertNull(reader.get(Table.VALUES, key(written)));
        assertArrayEquals(written == 0 ? null : key(written), reader.get(Table.META, key(0)));
    }

    private static void awaitSpace(Runnable call) {
        Eventually.await("the backend to notice the space", LIMIT, () -> {
            try {
                call.run();
                return true;
            } catch (DiskFullException _) {
                return false;
            }
        });
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static byte[] value(int number) {
        byte[] value = new byte[200_000];
        new Random(number).nextBytes(value);
        return value;
    }
}
