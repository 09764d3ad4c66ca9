package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.etcd.BackupUrl;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.TestCluster;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.BackupService;
import io.muster.member.backup.BackupSettings;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.testing.Eventually;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/// Members in this process that back up to a directory.
final class BackedUpCluster implements AutoCloseable {
    final TestCluster members;
    /// A link, so that a test can take the target away.
    final Path target;
    volatile Duration clockAhead = Duration.ZERO;
    Duration retention = Duration.ZERO;
    Optional<BackupKey> key = Optional.empty();
    BackupHost host = BackupHost.SYSTEM;

    private final Path root;
    private final Map<Long, BackupService.Running> backups = new TreeMap<>();

    /// A restored state.
    record State(StoreImage v2, MvccStore v3) {}

    BackedUpCluster(Path root, int size) throws IOException {
        this(root, root, TestCluster.start(root, size, 50));
    }

    /// @param owner the root of the cluster whose target this one uses
    BackedUpCluster(Path root, Path owner, TestCluster members) throws IOException {
        this.root = root;
        this.target = Files.createSymbolicLink(root.resolve("link"), Files.createDirectories(owner.resolve("backup")));
        this.members = members;
    }

    void startBackup(long id) {
        var settings = new BackupSettings(
                new BackupUrl.Directory(target.toString()), key, Duration.ofMillis(400), retention, Duration.ZERO, 0);
        backups.put(
                id,
                new ContinuousBackup.Service(host)
                        .start(members.member(id), "", settings, this::now, new SimpleMeterRegistry()));
    }

    void stopBackup(long id) {
        Objects.requireNonNull(backups.remove(id)).close();
    }

    List<String> findings(long id) {
        return Objects.requireNonNull(backups.get(id)).warnings().stream()
                .map(Problem::check)
                .toList();
    }

    void setReachable(boolean reachable) throws IOException {
        Path to = reachable ? root.resolve("backup") : Path.of("/dev/null");
        Files.move(Files.createSymbolicLink(root.resolve("next"), to), target, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Writes a v2 key this many times.
    void write(int count) {
        for (int i = 0; i < count; i++) {
            Eventually.await("a write", () -> members.set(members.awaitLeader(), "/key", "value") instanceof Event);
        }
    }

    Instant now() {
        return Instant.now().plus(clockAhead);
    }

    /// Waits until all writes so far are restorable, and returns the newest timeline.
    Inventory awaitBackup() throws IOException {
        Instant now = now();
        Eventually.await("the backup", () -> catalog()
                .timelines()
                .getLast()
                .head()
                .filter(head -> head.restorable() && head.time().isAfter(now))
                .isPresent());
        return catalog().timelines().getLast();
    }

    Catalog catalog() throws IOException {
        return Catalog.read(store(), key, "");
    }

    private ObjectStore store() throws IOException {
        return ObjectStore.open(new BackupUrl.Directory(target.toString()), DiskReserve.NONE);
    }

    State restore(RestorePoint point) throws IOException, InterruptedException {
        List<State> result = new ArrayList<>();
        new Rebuild(Catalog.readFor(point, store(), key, "").select(point), point, true, (_, _, _) -> {}, _ -> {})
                .into(root.resolve("room"), (_, image, v3) -> {
                    MemoryBackend backend = new MemoryBackend();
                    if (v3 != null) {
                        var rows = new ByteArrayOutputStream();
                        v3.rows().writeTo(rows::write);
                        BackendDump.load(new ByteArrayInputStream(rows.toByteArray()), backend);
                    }
                    result.add(new State(image, new MvccStore(backend)));
                });
        return result.getFirst();
    }

    void assertRestoresV2() throws IOException, InterruptedException {
        Event live = assertInstanceOf(
                Event.class, members.member(members.awaitLeader()).look(Key.of("/key")));
        assertEquals(
                live.node().modifiedIndex(),
                restore(new RestorePoint.Newest()).v2().index());
    }

    @Override
    public void close() {
        backups.values().forEach(BackupService.Running::close);
        members.close();
    }
}
