package io.muster.backup.start;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.NamedLog;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ForwardingStore;
import io.muster.backup.store.MemoryStore;
import io.muster.backup.store.ObjectStore;
import io.muster.backup.store.UnreadableObject;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.os.Reason;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.BackupSettings;
import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.Supersession;
import io.muster.member.backup.TargetState;
import io.muster.offline.Backup;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.History;
import io.muster.storage.Retention;
import io.muster.storage.StagingDir;
import io.muster.storage.UnusableDataDir;
import io.muster.testing.OldData;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// On the backups that release 0.3.0 wrote.
class BoundedTargetTest {
    private static final long HISTORY = History.unreserved(7);
    private static final BackupTarget.Successor SUCCESSOR = new BackupTarget.Successor(
            new MemberInfo(5, "new", List.of("http://127.0.0.1:2380"), List.of()), HISTORY, 3);

    @TempDir
    private Path root;

    @BeforeEach
    void unpack() throws IOException {
        OldData.unpack(OldData.BACKUPS_OF_4DCD54F2, root);
    }

    @Test
    void aBackupThatCannotBeUsedIsNotEmpty() throws Exception {
        assertInstanceOf(TargetState.Empty.class, content(target("none", Optional.empty())));
        String timeline = state(target("encrypted", key())).timeline();
        for (Optional<BackupKey> wrong : List.of(Optional.<BackupKey>empty(), otherKey())) {
            var found = assertInstanceOf(TargetState.Unusable.class, content(target("encrypted", wrong)));
            assertEquals(List.of(timeline), found.timelines());
            assertTrue(found.reason().contains("--backup-key-file"), found.reason());
        }
        Files.writeString(root.resolve("encrypted/" + timeline + "/head"), "damaged");
        assertInstanceOf(TargetState.Unusable.class, content(target("encrypted", key())));
    }

    @Test
    void aBackupThatIsListedButCannotBeReadIsNotEmpty() throws Exception {
        String timeline = state(target("plain", Optional.empty())).timeline();
        Path snapshots = root.resolve("plain/" + timeline + "/snapshots");
        Files.move(snapshots, root.resolve("elsewhere"));
        Files.createFile(snapshots);
        var url = new BackupUrl.Directory(root.resolve("plain").toString());
        var byHand = new BackupSettings(url, Optional.empty(), Duration.ofSeconds(10), Duration.ZERO, Duration.ZERO, 0);

        TargetState.Content found = content(new BoundedTarget(() -> ObjectStore.open(url, DiskReserve.NONE), byHand));

        assertEquals(
                List.of(timeline),
                assertInstanceOf(TargetState.Unusable.class, found).timelines());
        assertInstanceOf(
                TargetState.Unreadable.class, target("plain", Optional.empty()).read());
    }

    @Test
    void aWeekOnASlowTargetIsReadAlthoughThatTakesLongerThanTheLimit() throws Exception {
        var store = new MemoryStore();
        var log = new NamedLog(store, 1);
        log.fillWeek(Instant.parse("2030-01-01T00:00:00Z"));
        store.pageTime = Duration.ofMillis(300);
        var settings = new BackupSettings(
                new BackupUrl.Directory("/unused"),
                Optional.empty(),
                Duration.ofSeconds(10),
                Duration.ZERO,
                Duration.ofMinutes(10),
                0);

        try (var target = new BoundedTarget(() -> store, settings, Duration.ofSeconds(4))) {
            assertEquals(log.timeline.id().toString(), state(target).timeline());
        }
    }

    @Test
    void aRenewedSuccessionIsNotArchivedAndAnArchivedOneBlocksNoRead() throws Exception {
        var store = new MemoryStore();
        var record = new Supersession(HISTORY, 2);
        new SupersessionRecords(store, key()).add(record);
        var running = new SupersessionRecords(store, key());
        Set<String> names = store.names();

        store.written.clear();
        running.renew();
        assertEquals(names, store.written);

        store.archived.addAll(names);
        assertEquals(List.of(), new TargetAccess(store, key()).read().superseded());
    }

    @Test
    void aRefusedHeadStillShowsThatABackupIsEncrypted() throws Exception {
        var url = new BackupUrl.Directory(root.resolve("encrypted").toString());
        try (ObjectStore refusing = new ForwardingStore(ObjectStore.open(url, DiskReserve.NONE)) {
            @Override
            public void get(String name, Reader reader) throws IOException {
                throw UnreadableObject.refused(name, "403");
            }
        }) {
            var timeline = new Timeline(refusing, TimelineId.in(refusing).getFirst(), Optional.empty());

            assertTrue(Reason.of(assertThrows(IOException.class, timeline::requireKey))
                    .contains("--backup-key-file"));
        }
    }

    @Test
    void onlyHoldersOfTheKeyCanSupersede() throws Exception {
        var genuine = new Supersession(HISTORY, 2);
        target("encrypted", Optional.empty()).supersede(new Supersession(3, 4));
        target("encrypted", otherKey()).supersede(new Supersession(5, 6));
        target("encrypted", key()).supersede(genuine);
        target("encrypted", key()).supersede(genuine);
        assertEquals(List.of(genuine), target("encrypted", key()).superseded());

        List<Path> records = files(root.resolve("encrypted/superseded"));
        assertEquals(5, records.size());
        for (Path record : records) {
            Files.writeString(record, Files.readString(record).replace("successor=2", "successor=9"));
        }
        assertEquals(List.of(), target("encrypted", key()).superseded());
    }

    @Test
    void aMemberFromBeforeTheKeyWasAddedSeesItsSuccession() throws Exception {
        var record = new Supersession(HISTORY, 2);

        target("encrypted", key()).supersede(record);

        assertEquals(List.of(record), target("encrypted", Optional.empty()).superseded());
    }

    @Test
    void theRecordsOfASuccessionAreReadOnlyOnce() throws Exception {
        var record = new Supersession(HISTORY, 2);
        target("encrypted", key()).supersede(record);
        var reads = new AtomicInteger();
        try (ObjectStore store = ObjectStore.open(settings("encrypted", key()).url(), DiskReserve.NONE)) {
            var counting = (ObjectStore) Proxy.newProxyInstance(
                    ObjectStore.class.getClassLoader(), new Class<?>[] {ObjectStore.class}, (_, method, arguments) -> {
                        reads.addAndGet(method.getName().equals("get") ? 1 : 0);
                        return method.invoke(store, arguments);
                    });
            var records = new SupersessionRecords(counting, key());

            assertEquals(List.of(record), records.all());
            assertEquals(List.of(record), records.all());
        }
        assertEquals(2, reads.get());
    }

    @Test
    void aTargetThatHangsIsUnreadableAndHoldsOneThread() throws Exception {
        var released = new CompletableFuture<Boolean>();
        var opened = new AtomicInteger();
        var target = new BoundedTarget(
                () -> {
                    opened.incrementAndGet();
                    var _ = released.join();
                    throw new IOException("released");
                },
                settings("plain", Optional.empty()),
                Duration.ofMillis(20));
        for (int i = 0; i < 3; i++) {
            assertInstanceOf(TargetState.Unreadable.class, target.read());
        }
        assertTrue(opened.get() <= 1);
        released.complete(true);
    }

    @Test
    void aRestoreBecomesTheMemberOnlyWhenItIsInstalled() throws Exception {
        BackupTarget target = target("encrypted", key());
        TargetState.Restorable state = state(target);
        DataSettings data = data();

        assertEquals(
                state.index(), target.stage(state, SUCCESSOR, data, _ -> {}).index());
        assertFalse(DataDir.isOurs(data.dataDir()) || DataDir.holdsLog(root.resolve("wal")));
        target.install(data);

        DataDir.check(data.dataDir(), data.walDir());
        assertEquals(
                state.cluster(), DataDir.inspect(data.dataDir()).orElseThrow().clusterId());
        assertEquals(
                HISTORY, DataDir.inspectHistory(data.dataDir()).orElseThrow().id());
        StoreImage image = Backup.of(data.dataDir(), data.walDir(), root).image();
        assertEquals(10, image.index());
        assertEquals(3, image.cluster().plan().targetSize());

        var _ = target.stage(state, SUCCESSOR, data, _ -> {});
        assertThrows(UnusableDataDir.class, () -> target.install(data));
        target.discard(data);
        DataDir.check(data.dataDir(), data.walDir());
    }

    @Test
    void anInterruptedInstallationLeavesNoLog() throws Exception {
        BackupTarget target = target("plain", Optional.empty());
        DataSettings data = data();
        var _ = target.stage(state(target), SUCCESSOR, data, _ -> {});
        // The step after the move of the log cannot delete this.
        Path checksums = new StagingDir(data).path().resolve("member/checksums");
        Files.delete(checksums);
        Files.createDirectories(checksums.resolve("obstacle"));
        assertThrows(IOException.class, () -> target.install(data));
        assertTrue(DataDir.holdsLog(root.resolve("wal")));

        var _ = target.stage(state(target), SUCCESSOR, data, _ -> {});
        target.install(data);

        DataDir.check(data.dataDir(), data.walDir());
    }

    @Test
    void aDamagedBackupStagesNothing() throws Exception {
        BackupTarget target = target("plain", Optional.empty());
        TargetState.Restorable state = state(target);
        Files.writeString(
                files(root.resolve("plain/" + state.timeline() + "/changes")).getLast(), "damaged");

        assertThrows(IOException.class, () -> target.stage(state, SUCCESSOR, data(), _ -> {}));
        assertEquals(List.of(), files(data().dataDir()));
        assertThrows(IOException.class, () -> target.install(data()));
    }

    private DataSettings data() {
        return new DataSettings(root.resolve("data"), root.resolve("wal"), Retention.DEFAULT, 0);
    }

    private Optional<BackupKey> key() throws IOException {
        return Optional.of(BackupKey.read(root.resolve("backup.key")));
    }

    private Optional<BackupKey> otherKey() throws IOException {
        return Optional.of(BackupKey.read(Files.writeString(root.resolve("other.key"), "x".repeat(32))));
    }

    private BackupSettings settings(String folder, Optional<BackupKey> key) {
        var url = new BackupUrl.Directory(root.resolve(folder).toString());
        return new BackupSettings(url, key, Duration.ofSeconds(10), Duration.ZERO, Duration.ofMinutes(1), 0);
    }

    private BackupTarget target(String folder, Optional<BackupKey> key) {
        BackupSettings settings = settings(folder, key);
        return new BoundedTarget(() -> ObjectStore.open(settings.url(), DiskReserve.NONE), settings);
    }

    private static TargetState.Content content(BackupTarget target) throws InterruptedException {
        return assertInstanceOf(TargetState.Read.class, target.read()).content();
    }

    private static TargetState.Restorable state(BackupTarget target) throws InterruptedException {
        return assertInstanceOf(TargetState.Restorable.class, content(target));
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }
}
