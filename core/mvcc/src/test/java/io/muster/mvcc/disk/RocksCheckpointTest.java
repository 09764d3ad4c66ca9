package io.muster.mvcc.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Checkpoint;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.HexRows;
import io.muster.mvcc.backend.IncomingCheckpoint;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RocksCheckpointTest {
    private static final long INDEX = 7;
    private static final long ID = -1;

    @TempDir
    private Path data;

    private Path from;
    private Path to;
    private RocksDirectory sender;
    private RocksDirectory receiver;

    @BeforeEach
    void open() {
        from = data.resolve("from");
        to = data.resolve("to");
        sender = new RocksDirectory(from);
        receiver = new RocksDirectory(to);
        sender.current().write(List.of(HexRows.put(Table.META, "01", "aa"), value(1, 2000)));
    }

    @AfterEach
    void close() {
        sender.close();
        receiver.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1 << 20})
    void theReceiverGetsTheRowsAtTheCheckpointAndNoFileIsCopiedTwice(int partBytes) throws IOException {
        receiver.current().write(List.of(HexRows.put(Table.META, "02", "bb")));
        Map<String, String> rows = HexRows.of(sender.current());
        try (Checkpoint checkpoint = sender.checkpoint()) {
            assertTrue(Files.isSameFile(blobIn(from, "store-"), blobIn(from, "checkpoint-")));
            sender.current().write(List.of(new Mutation(Table.VALUES, new byte[] {1}, null)));
            sender.current().reclaimSpace();
            IncomingCheckpoint incoming = receiver.receive(INDEX, ID);
            send(checkpoint, incoming, checkpoint.length(), partBytes);
            assertFalse(receiver.hasReceived(INDEX));
            incoming.accept();
        }
        Path written = Files.createLink(data.resolve("written"), blobIn(to, "received-"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(written)));

        restartReceiver();
        assertFalse(receiver.hasReceived(INDEX + 1));
        assertEquals(rows, HexRows.of(receiver.install(INDEX)));
        assertTrue(Files.isSameFile(written, blobIn(to, "store-")));
        restartReceiver();
        assertEquals(rows, HexRows.of(receiver.current()));
        assertEquals(List.of("store-1"), names(from));
        assertEquals(List.of("store-2"), names(to));
    }

    @Test
    void aRestartKeepsOnlyTheBytesThatWereDurable() throws IOException {
        sender.current().write(List.of(value(2, IncomingFiles.SYNC_BYTES + (1 << 20))));
        try (Checkpoint checkpoint = sender.checkpoint()) {
            send(checkpoint, receiver.receive(INDEX, ID), IncomingFiles.SYNC_BYTES + 500_000, 100_000);
            // A power loss may keep the size of a file, but not its last bytes.
            try (var file = new RandomAccessFile(blobIn(to, "incoming-").toFile(), "rw")) {
                file.seek(IncomingFiles.SYNC_BYTES);
                file.write(new byte[100_000]);
            }
            restartReceiver();

            IncomingCheckpoint incoming = receiver.receive(INDEX, ID);
            assertTrue(incoming.length() > IncomingFiles.SYNC_BYTES, "resumed at " + incoming.length());
            send(checkpoint, incoming, checkpoint.length(), 100_000);
            try (Backend received = incoming.open()) {
                received.verify(_ -> {});
            }
            incoming.accept();
            restartReceiver();
            assertTrue(receiver.receive(INDEX, ID).length() > IncomingFiles.SYNC_BYTES);
        }
    }

    @Test
    void anotherCheckpointReplacesWhatWasReceived() throws IOException {
        try (Checkpoint checkpoint = sender.checkpoint()) {
            IncomingCheckpoint incoming = receiver.receive(INDEX, ID);
            send(checkpoint, incoming, checkpoint.length(), 1000);
            incoming.accept();
        }
        assertEquals(0, receiver.receive(INDEX, 2).length());
        assertEquals(List.of("incoming-7-2"), names(to));
        receiver.discardIncoming();
        assertEquals(List.of(), names(to));
    }

    @Test
    void aStartDeletesTheCheckpointsOfACrashedProcess() throws IOException {
        sender.close();
        Files.createFile(Files.createDirectory(from.resolve("checkpoint-1")).resolve("CURRENT"));
        Files.createDirectory(from.resolve("checkpoint-2.tmp"));
        sender = new RocksDirectory(from);
        var _ = sender.current();
        assertEquals(List.of("store-1"), names(from));
    }

    @Test
    void aSenderReportsAFileThatHasLostItsEnd() throws IOException {
        try (Checkpoint checkpoint = sender.checkpoint()) {
            Files.write(blobIn(from, "checkpoint-"), new byte[10]);
            assertThrows(DamagedStoreException.class, () -> checkpoint.read(0, (int) checkpoint.length()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../000001.sst", "LOCK", ""})
    void onlyTheNamesOfDatabaseFilesAreAccepted(String name) {
        byte[] list = new CheckpointContents(List.of(new CheckpointContents.Entry(name, 1))).encode();
        IncomingCheckpoint incoming = receiver.receive(INDEX, ID);
        assertThrows(DamagedStoreException.class, () -> incoming.append(list, 0, list.length));
    }

    private void restartReceiver() {
        receiver.close();
        receiver = new RocksDirectory(to);
    }

    private static void send(Checkpoint checkpoint, IncomingCheckpoint incoming, long end, int partBytes) {
        while (incoming.length() < end) {
            byte[] part = checkpoint.read(incoming.length(), (int) Math.min(partBytes, end - incoming.length()));
            incoming.append(part, 0, part.length);
        }
    }

    private static Mutation value(int key, int size) {
        byte[] value = new byte[size];
        new Random(key).nextBytes(value);
        return new Mutation(Table.VALUES, new byte[] {(byte) key}, value);
    }

    private static List<String> names(Path root) throws IOException {
        return StoreFiles.entries(root).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .sorted()
                .toList();
    }

    private static Path blobIn(Path root, String prefix) throws IOException {
        String directory = names(root).stream()
                .filter(name -> name.startsWith(prefix))
                .findFirst()
                .orElseThrow();
        return StoreFiles.entries(root.resolve(directory)).stream()
                .filter(file -> file.toString().endsWith(".blob"))
                .findFirst()
                .orElseThrow();
    }
}
