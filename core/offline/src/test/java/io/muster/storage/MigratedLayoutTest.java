package io.muster.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.replica.StoredState;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.offline.etcd.Takeover;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
class MigratedLayoutTest {
    private static final Path MEMORY = Path.of("/dev/shm");

    @TempDir
    private Path root;

    private final List<Path> elsewhere = new ArrayList<>();
    private Path data = Path.of("");
    private @Nullable Path wal;
    private Map<String, Integer> ofEtcd = Map.of();

    enum Layout {
        PLAIN,
        WAL_DIR,
        WAL_DIR_IN_MEMBER,
        WITHOUT_MEMBER,
        MEMBER_ON_OTHER_DISK,
        WAL_ON_OTHER_DISK
    }

    private static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @AfterEach
    void deleteOtherDisks() throws IOException {
        for (Path directory : elsewhere) {
            Directories.delete(directory);
        }
    }

    @ParameterizedTest
    @EnumSource
    void bothMovesSurviveACrashAtEveryStep(Layout layout) throws IOException {
        migrate(layout);
        Map<String, Integer> before = files();
        MigratedLayout.enter(data, wal);
        Map<String, Integer> live = files();
        assertIsLive();
        assertTrue(EtcdRollback.perform(data));
        assertEquals(before, files());
        assertTrue(before.entrySet().containsAll(ofEtcd.entrySet()));

        int crashes = 0;
        for (int step = 0, last = -1; crashes > last; step++) {
            last = crashes;
            try {
                MigratedLayout.enter(data, wal, crashAt(step));
            } catch (Crash _) {
                crashes++;
                assertEtcdRefusesOrHasItsFiles();
            }
            start();
            assertEquals(live, files(), "forward, step " + step);
            try {
                var _ = EtcdRollback.perform(data, crashAt(step));
            } catch (Crash _) {
                crashes++;
                assertEtcdRefusesOrHasItsFiles();
            }
            var _ = EtcdRollback.perform(data);
            assertEquals(before, files(), "back, step " + step);
            assertEquals(0, guards());
            assertEquals(layout != Layout.WITHOUT_MEMBER, Files.exists(data.resolve("member")));
        }
        assertTrue(crashes > 20, "crashes: " + crashes);
    }

    @Test
    void anInterruptedMoveCanBeFollowedByTheOppositeOne() throws IOException {
        migrate(Layout.PLAIN);
        Map<String, Integer> before = files();
        assertThrows(Crash.class, () -> MigratedLayout.enter(data, null, crashAt(8)));
        assertRefused("has not finished", () -> DataDir.inspect(data));
        assertTrue(EtcdRollback.perform(data));
        assertEquals(before, files());

        start();
        assertThrows(Crash.class, () -> EtcdRollback.perform(data, crashAt(8)));
        start();
        assertIsLive();
    }

    @Test
    void aCopyOfMemberHasTheDataAndItsOrigin() throws IOException {
        migrate(Layout.PLAIN);
        start();
        Path copy = Files.createDirectory(root.resolve("copy"));
        Files.move(data.resolve("member"), copy.resolve("member"));
        start();
        assertTrue(DataDir.inspect(data).isEmpty(), "the old files are not imported again");

        assertTrue(EtcdRollback.perform(data));
        assertEquals(ofEtcd, files());
        data = copy;
        start();
        assertIsLive();
        assertEquals(304, EtcdOrigin.of(settings()).orElseThrow().version());
        assertRefused("has no files of etcd", () -> EtcdRollback.perform(data));
    }

    @Test
    void aMemberThatReplacedTheMigratedOneGetsNoOriginFromARollback() throws IOException {
        migrate(Layout.PLAIN);
        start();
        Files.delete(data.resolve("member/source"));
        Map<String, Integer> live = files();
        for (int round = 0; round < 2; round++) {
            assertTrue(EtcdRollback.perform(data));
            assertTrue(EtcdOrigin.of(settings()).isEmpty());
            start();
            assertEquals(live, files());
        }
        assertEquals(304, EtcdOrigin.ofKeptFiles(data).orElseThrow().version());
    }

    @Test
    void aMemberWithAnotherOriginDoesNotChangeThatOfTheKeptFiles() throws IOException {
        migrate(Layout.PLAIN);
        start();
        new EtcdOrigin(307, EtcdOrigin.Exposure.V2_OFF, "", true, false).save(data);
        assertTrue(EtcdRollback.perform(data));
        start();
        assertEquals(307, EtcdOrigin.of(settings()).orElseThrow().version());
        assertEquals(304, EtcdOrigin.ofKeptFiles(data).orElseThrow().version());
    }

    @Test
    void aRefusedRollbackChangesNothing() throws IOException {
        migrate(Layout.PLAIN);
        start();
        Map<String, Integer> live = files();
        try (DataDir _ = DataDir.open(data, null, DataDir.inspect(data).orElseThrow())) {
            assertRefused("is in use", () -> EtcdRollback.perform(data));
        }
        Path log = EtcdFiles.kept(data).getLast();
        Files.move(log, root.resolve("away"));
        assertRefused(log + " is missing", () -> EtcdRollback.perform(data));
        Files.move(root.resolve("away"), log);
        assertEquals(live, files());
    }

    @Test
    void aSecondMigrationKeepsTheFilesOfTheFirst() throws IOException {
        migrate(Layout.PLAIN);
        start();
        Directories.delete(data.resolve("member"));
        Files.move(root.resolve("m2/member"), data.resolve("member"));
        assertRefused("has other data of etcd", () -> EtcdRollback.perform(data));
        start();
        assertIsLive();
        assertEquals(
                2,
                files().keySet().stream().filter(name -> name.endsWith(".wal")).count());
    }

    @Test
    void aMemberThatWasPutOnAnotherDiskStaysThereWithoutStaleFiles() throws IOException {
        migrate(Layout.PLAIN);
        Files.createSymbolicLink(data.resolve("muster"), Files.move(data.resolve("muster"), root.resolve("disk")));
        Map<String, Integer> before = files();
        start();
        start();
        assertEquals(
                35, StoredState.read(data, DataDir.inspect(data).orElseThrow()).index());
        assertEquals(data.resolve("muster/member"), MemberDir.of(data));
        assertTrue(files().keySet().stream().noneMatch(name -> name.startsWith("data/member/")));

        Path copy = Files.createDirectory(root.resolve("copy"));
        Files.createSymbolicLink(copy.resolve("member"), data.resolve("member"));
        assertRefused("identity is missing", () -> MemberDir.checkIdentity(copy));
        assertTrue(EtcdRollback.perform(data));
        assertTrue(files().entrySet().containsAll(ofEtcd.entrySet()));
        assertTrue(files().keySet().containsAll(before.keySet()));
    }

    @ParameterizedTest
    @EnumSource(names = {"WAL_DIR", "WAL_ON_OTHER_DISK"})
    void aRollbackSurvivesEmptyingTheWalDirectory(Layout layout) throws IOException {
        migrate(layout);
        start();
        // As release 0.3.0 left it.
        Directories.delete(data.resolve("before-migration/spare-wal"));
        start();
        for (Path file : TakenOverDir.content(wal == null ? data.resolve("member/wal") : wal)) {
            Directories.delete(file);
        }
        assertRefused("is gone", () -> EtcdRollback.perform(data));
        for (Path file : MemberDir.content(data.resolve("member"))) {
            Directories.delete(file);
        }
        assertThrows(Crash.class, () -> EtcdRollback.perform(data, crashAt(3)));
        assertTrue(EtcdRollback.perform(data));
        assertEquals(ofEtcd, files());
    }

    @Test
    void aMemberIsRebuiltOnlyForTheLogOfItsMigration() throws IOException {
        migrate(Layout.WAL_DIR);
        start();
        Path log = root.resolve("wal");
        MemberIdentity identity = DataDir.inspect(data).orElseThrow();
        Map<String, Integer> before = files();
        before.keySet().removeIf(name -> name.startsWith("data/member/"));

        Directories.delete(data.resolve("member"));
        start();
        assertEquals(identity, DataDir.inspect(data).orElseThrow());
        assertIsLive();
        assertTrue(files().entrySet().containsAll(before.entrySet()));
        assertFalse(Files.exists(data.resolve("before-migration/import.tmp")));

        // The log of a restore with the same IDs.
        StoreImage image = new Store(1).image();
        Directories.delete(data.resolve("member"));
        Directories.delete(log);
        var meta = new SnapshotMeta(1, 1, new SnapshotMeta.Group(0, identity.founders(), identity.founders()));
        StoredState.write(root.resolve("restored"), log, identity, meta, image, new LogRecord.Vote(1, 0), List.of());
        start();
        assertFalse(DataDir.isOurs(data));
    }

    @Test
    void aWrongWalDirMovesNothing() throws IOException {
        migrate(Layout.WAL_DIR);
        Map<String, Integer> before = files();
        assertRefused("use the previous --wal-dir", () -> MigratedLayout.enter(data, root.resolve("other")));
        assertEquals(before, files());
    }

    // Leaves the directory as releases before 0.3.0 did.
    private void migrate(Layout layout) throws IOException {
        OldData.unpack(OldData.OF_ETCD, root);
        data = root.resolve("m1");
        Path member = data.resolve("member");
        switch (layout) {
            case PLAIN -> {}
            case WAL_DIR -> wal = Files.move(member.resolve("wal"), root.resolve("wal"));
            case WAL_DIR_IN_MEMBER -> wal = member.resolve("wal");
            case WITHOUT_MEMBER -> {
                Files.move(member.resolve("wal"), data.resolve("wal"));
                Files.move(member.resolve("snap"), data.resolve("snap"));
                Files.delete(member);
            }
            case MEMBER_ON_OTHER_DISK -> moveToOtherDisk("member");
            case WAL_ON_OTHER_DISK -> moveToOtherDisk("member/wal");
        }
        ofEtcd = files();
        assertTrue(Takeover.prepare(settings(), "m", false, true, _ -> {}).isPresent());
        if (wal != null) {
            // The migration saves the path of its temporary folder, and the first start corrects it.
            LogLocation.save(MemberDir.of(data), wal.resolve("muster"));
        }
    }

    private void moveToOtherDisk(String folder) throws IOException {
        assumeTrue(Files.isWritable(MEMORY) && !RenamePlan.canRename(MEMORY, root), "needs a second file system");
        Path disk = Files.createTempDirectory(MEMORY, "muster");
        elsewhere.add(disk);
        OldData.unpack(OldData.OF_ETCD, disk);
        Directories.delete(data.resolve(folder));
        Files.createSymbolicLink(data.resolve(folder), disk.resolve("m1").resolve(folder));
    }

    private void start() {
        MigratedLayout.resume(data);
        var _ = Takeover.prepare(settings(), "m", false, true, _ -> {});
        MigratedLayout.enter(data, wal);
    }

    private DataSettings settings() {
        return new DataSettings(data, wal, Retention.DEFAULT, 0);
    }

    private void assertIsLive() throws IOException {
        assertEquals(data.resolve("member"), MemberDir.of(data));
        assertFalse(Files.exists(data.resolve("muster")));
        assertEquals(2, guards());
        assertFalse(Files.exists(data.resolve("member/snap/db")));
        DataDir.check(data, wal);
        try (Scratch copy = Scratch.in(root)) {
            DataDirCopy.make(data, wal, copy.directory(), true);
            assertEquals(
                    35,
                    StoredState.read(copy.directory(), DataDir.inspect(data).orElseThrow())
                            .index());
        }
    }

    private long guards() {
        return Stream.of("member/.touch", "member/snap/.touch")
                .filter(name -> Files.isDirectory(data.resolve(name)))
                .count();
    }

    private void assertEtcdRefusesOrHasItsFiles() throws IOException {
        assertTrue(Files.exists(data.resolve("proxy"))
                || guards() == 2
                || (files().entrySet().containsAll(ofEtcd.entrySet())
                        && !Files.exists(data.resolve("member/identity"))));
    }

    private static void assertRefused(String reason, Executable action) {
        String message =
                String.valueOf(assertThrows(UnusableDataDir.class, action).getMessage());
        assertTrue(message.contains(reason), message);
    }

    private static Runnable crashAt(int step) {
        int[] left = {step};
        return () -> {
            if (left[0]-- == 0) {
                throw new Crash();
            }
        };
    }

    // A hash of each file's start, because Muster's WAL segments are mostly zeros.
    private Map<String, Integer> files() throws IOException {
        Map<String, Integer> files = new TreeMap<>();
        for (Path top : wal == null || wal.startsWith(data) ? List.of(data) : List.of(data, wal)) {
            try (Stream<Path> all = Files.walk(top, FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    try (var in = Files.newInputStream(file)) {
                        files.put(
                                (top.equals(data) ? "data/" : "wal/") + top.relativize(file),
                                new String(in.readNBytes(1 << 15), ISO_8859_1).hashCode());
                    }
                }
            }
        }
        files.keySet().removeIf(name -> name.endsWith("/lock"));
        return files;
    }
}
