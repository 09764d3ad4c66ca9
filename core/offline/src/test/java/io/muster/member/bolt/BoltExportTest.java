package io.muster.member.bolt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmRequest;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.StoredEvent;
import io.muster.mvcc.lease.Leases;
import io.muster.offline.BoltSnapshot;
import io.muster.offline.etcd.BoltFile;
import io.muster.offline.etcd.BoltImport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stores that are written to etcd's format and read back.
class BoltExportTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    @TempDir
    private Path root;

    @Test
    void aCopyHasTheSameContentAndContinuesInTheSameWay() throws IOException {
        for (int seed = 0; seed < 12; seed++) {
            RandomStore random = new RandomStore(new Random(seed));
            MvccStore original = random.filled(25 * seed);
            byte[] file = RandomStore.export(original);
            MvccStore copy = load(file);
            assertEquals(content(original), content(copy), "seed " + seed);
            assertArrayEquals(file, RandomStore.export(copy), "seed " + seed);

            for (int i = 0; i < 60; i++) {
                V3Command.Builder command = random.command(original);
                assertEquals(RandomStore.apply(original, command), RandomStore.apply(copy, command), "seed " + seed);
                var _ = copy.purge();
            }
            assertEquals(content(original), content(copy), "seed " + seed);
        }
    }

    @Test
    void aDumpWithTheValuesOfTheFileEqualsTheDumpOfTheLoadedStore() throws IOException {
        for (int seed = 0; seed < 12; seed++) {
            byte[] file = RandomStore.export(new RandomStore(new Random(seed)).filled(25 * seed));
            ByteArrayOutputStream expected = new ByteArrayOutputStream();
            try (MvccView view = load(file).view()) {
                BackendDump.write(view.tables(), expected);
            }
            ByteArrayOutputStream dumped = new ByteArrayOutputStream();
            MemoryBackend scratch = new MemoryBackend();

            try (BoltFile db = BoltFile.open(root.resolve("db"))) {
                BoltImport.dump(db, scratch, (_, _) -> {}, dump -> dump.rows().writeTo(dumped::write));
            }

            assertArrayEquals(expected.toByteArray(), dumped.toByteArray(), "seed " + seed);
            try (Cursor values = scratch.scan(Table.VALUES, new byte[0], null)) {
                assertFalse(values.next(), "seed " + seed);
            }
        }
    }

    @Test
    void aDumpFailsIfTheFileChangesBetweenItsPasses() throws IOException {
        byte[] before = fileWithValue("first");
        Path file = Files.write(root.resolve("db"), before);

        try (BoltFile db = BoltFile.open(file)) {
            var failure = assertThrows(
                    UncheckedIOException.class,
                    () -> BoltImport.dump(db, new MemoryBackend(), (_, _) -> {}, dump -> {
                        Files.write(file, fileWithValue("other"));
                        dump.rows().writeTo((_, _, _) -> {});
                    }));
            assertTrue(failure.toString().contains("has changed while it was read"), failure::toString);
        }
    }

    @Test
    void aRevisionWithoutChangesAndAnAlarmAreKept() throws IOException {
        MvccStore original = new RandomStore(new Random(1)).filled(30);
        original.continueAt(1L << 44);
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setMemberID(-5)
                .setAlarm(AlarmType.NOSPACE);
        var _ = RandomStore.apply(original, V3Command.newBuilder().setAlarm(alarm));

        MvccStore copy = load(RandomStore.export(original));
        assertEquals(content(original), content(copy));
        assertEquals(1, copy.state().alarms().size());
        try (BoltSnapshot snapshot = BoltSnapshot.open(root.resolve("db"), (_, _, _) -> {})) {
            assertEquals(1L << 44, snapshot.status().revision());
        }
    }

    @Test
    void aScheduledCompactionAndABumpOfEtcdCount() throws IOException {
        MvccStore store = load(write(file -> {
            file.bucket(BoltNames.KEY, keys -> {
                for (long revision = 2; revision <= 3; revision++) {
                    KeyValue.Builder version =
                            KeyValue.newBuilder().setKey(ZERO).setCreateRevision(2);
                    version.setModRevision(revision).setVersion(revision - 1);
                    keys.put(
                            new BoltRevision(revision, 0, false).bytes(),
                            version.build().toByteArray());
                }
                keys.put(new BoltRevision(1003, 0, false).bytes(), new byte[0]);
            });
            file.bucket(BoltNames.META, meta -> {
                meta.put(BoltNames.FINISHED_COMPACTION, new BoltRevision(2, 0, false).bytes());
                meta.put(BoltNames.SCHEDULED_COMPACTION, new BoltRevision(3, 0, false).bytes());
            });
        }));
        MvccState state = store.state();
        assertEquals(List.of(1003L, 3L, 1L), List.of(state.revision(), state.compactRevision(), state.keys()));
    }

    @Test
    void treesOfEveryHeightHaveAllEntriesAndNoBranchWithOneChild() throws IOException {
        // With these sizes, a leaf has one entry and a branch at most five.
        for (int count = 0; count < 45; count++) {
            List<Integer> written = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                written.add(i);
            }
            byte[] bytes = write(file -> file.bucket(
                    "b",
                    tree -> written.forEach(
                            i -> tree.put(ByteBuffer.allocate(800).putInt(i).array(), new byte[9000]))));
            List<Integer> read = new ArrayList<>();
            try (BoltFile db = BoltFile.open(Files.write(root.resolve("db"), bytes))) {
                db.forEach(
                        "b", item -> read.add(item.key().asReadOnlyByteBuffer().getInt()));
                assertEquals(bytes.length, db.size());
            }
            assertEquals(written, read);
            ByteBuffer pages = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            for (int at = 0; at < bytes.length; at += 4096 * (1 + pages.getInt(at + 12))) {
                assertTrue(pages.getShort(at + 8) != BoltPages.BRANCH || pages.getShort(at + 10) >= 2);
            }
        }
    }

    private static byte[] write(Consumer<BoltWriter> content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BoltWriter.write(content, _ -> {}, bytes::write);
        return bytes.toByteArray();
    }

    private static byte[] fileWithValue(String value) throws IOException {
        MvccStore store = new MvccStore(new MemoryBackend());
        var put = PutRequest.newBuilder().setKey(ZERO).setValue(ByteString.copyFromUtf8(value));
        var _ = RandomStore.apply(store, V3Command.newBuilder().setPut(put));
        return RandomStore.export(store);
    }

    private MvccStore load(byte[] bytes) throws IOException {
        try (BoltFile db = BoltFile.open(Files.write(root.resolve("db"), bytes))) {
            return BoltImport.load(db, new MemoryBackend(), (_, _) -> {});
        }
    }

    /// All that a client can ask for.
    private static List<Object> content(MvccStore store) {
        MvccState state = store.state();
        List<Object> all = new ArrayList<>(
                List.of(state.revision(), state.compactRevision(), state.keys(), state.logicalBytes(), state.alarms()));
        try (MvccView view = store.view()) {
            RangeRequest.Builder range = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
            for (long revision = state.compactRevision() - 1; revision <= state.revision(); revision++) {
                range.setRevision(revision);
                all.add(view.range(range.build(), Identity.getDefaultInstance(), ResponseMemory.UNLIMITED));
                all.add(view.hashKv(revision));
            }
            try (EventCursor events = view.events(state.compactRevision() + 1, 0)) {
                for (StoredEvent event = events.next(); event != null; event = events.next()) {
                    all.add(event.load(true));
                }
            }
            Leases.forEach(view.tables(), lease -> {
                all.add(List.of(lease.getId(), lease.getTtl()));
                var _ = Leases.everyChunk(view.tables(), lease.getId(), all::add);
            });
        }
        all.add(state.auth().revision());
        for (String name : state.auth().userNames()) {
            all.add(Objects.requireNonNull(state.auth().user(name)).toBuilder()
                    .clearPasswordRevision()
                    .build());
        }
        state.auth().roleNames().forEach(name -> all.add(state.auth().role(name)));
        return all;
    }
}
