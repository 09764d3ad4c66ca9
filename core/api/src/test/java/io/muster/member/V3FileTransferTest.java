package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static io.muster.member.V3Writes.fingerprint;
import static io.muster.member.V3Writes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.member.v3.V3Disk;
import io.muster.mvcc.backend.BackendDirectory;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.mvcc.backend.IncomingCheckpoint;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.storage.Snapshot;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Member 2 joins member 1, and gets the files of its RocksDB.
@Tag("integration")
class V3FileTransferTest {
    private static final int SNAPSHOT_COUNT = 10;
    private static final int SMALL_VALUES = 16 << 10;

    @TempDir
    private Path root;

    private TestCluster cluster;
    // The methods of the members' directories and incoming checkpoints, as they are called.
    private final List<String> calls = new CopyOnWriteArrayList<>();
    // Each runs once, with the arguments of the next call of that method.
    private final Map<String, Consumer<Object[]>> before = new ConcurrentHashMap<>();
    private final AtomicLong appended = new AtomicLong();
    private volatile long isolateAfter = Long.MAX_VALUE;

    @BeforeEach
    void open() {
        cluster = TestCluster.startAtFirstVersion(root, 1, SNAPSHOT_COUNT);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void neitherMemberCopiesTheRowsOrKeepsFilesOfTheTransfer() {
        start(ClusterRecord.LATEST_VERSION, SMALL_VALUES);
        cluster.startMember(2);
        assertJoins();
        assertFalse(newest(1).isWhole() || newest(2).isWhole() || calls.contains("stage"));
        cluster.stop(2);
        cluster.startMember(2);
        assertJoins();
        assertEquals(1, count("install"));
    }

    @Test
    void belowClusterVersion4TheRowsAreSent() {
        start(3, SMALL_VALUES);
        cluster.startMember(2);
        assertJoins();
        assertTrue(calls.contains("stage"));
        assertEquals(0, count("checkpoint") + count("receive"));
    }

    @Test
    void theRowsAreSentIfNoCheckpointCanBeTaken() {
        start(ClusterRecord.LATEST_VERSION, SMALL_VALUES);
        before.put("checkpoint", _ -> {
            throw new DiskFullException("no space");
        });
        cluster.startMember(2);
        assertJoins();
        assertEquals(List.of(1L, 1L), List.of(count("checkpoint"), count("stage")));
    }

    @Test
    void theTransferResumesAfterABrokenLinkAndARestart() {
        start(ClusterRecord.LATEST_VERSION, 500 << 10);
        isolateAfter = 1;
        cluster.startMember(2);
        eventually("the first part", () -> cluster.reachable().size() == 1);
        isolateAfter = 9 << 20;
        cluster.rejoin(2);
        eventually("three parts", () -> cluster.reachable().size() == 1);
        cluster.stop(2);
        isolateAfter = Long.MAX_VALUE;
        cluster.startMember(2);
        assertJoins();
        assertEquals(1, count("checkpoint"));
        long repeated = appended.get() - cluster.member(2).v3().diskBytes();
        assertTrue(repeated < 8 << 20, repeated + " bytes were written twice");
    }

    @Test
    void aCrashAfterTheSnapshotWasSavedInstallsTheFilesAtTheNextStart() {
        start(ClusterRecord.LATEST_VERSION, SMALL_VALUES);
        before.put("install", _ -> {
            throw new IllegalStateException("crash");
        });
        cluster.startMember(2);
        eventually("the crash", () -> !cluster.halts().isEmpty());
        cluster.stop(2);
        cluster.forgetHalts();
        cluster.startMember(2);
        assertJoins();
        assertEquals(1, count("receive"));
    }

    @Test
    void aFullDiskAndDamageOnTheReceiverOnlyRepeatTheTransfer() {
        start(ClusterRecord.LATEST_VERSION, SMALL_VALUES);
        before.put("append", _ -> {
            before.put("append", arguments -> ((byte[]) arguments[0])[(int) arguments[2] / 2] ^= 1);
            throw new DiskFullException("no space");
        });
        cluster.startMember(2);
        assertJoins();
        assertEquals(List.of(3L, 1L), List.of(count("receive"), count("accept")));
    }

    @Test
    void damageOnTheSenderIsReportedAndNeverInstalled() throws IOException {
        start(ClusterRecord.LATEST_VERSION, SMALL_VALUES);
        Path blob;
        try (Stream<Path> files = Files.walk(v3(1))) {
            blob = files.filter(file -> file.toString().endsWith(".blob"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        try (var file = new RandomAccessFile(blob.toFile(), "rw")) {
            file.seek(1000);
            int sound = file.read();
            file.seek(1000);
            file.write(sound ^ 1);
        }
        cluster.startMember(2);
        eventually("the finding", () -> !cluster.member(1).disk().damage().isEmpty());
        String reason = cluster.member(1).disk().damage();
        assertTrue(reason.contains("is damaged (" + blob.getFileName()), reason);
        assertEquals(0, count("accept"));
        put(cluster.member(1), "k", "later");
    }

    @Test
    void filesOfAnEarlierProcessAreDeletedOnceTheLogContinues() throws IOException {
        start(ClusterRecord.LATEST_VERSION, SMALL_VALUES);
        cluster.startMember(2);
        assertJoins();
        cluster.stop(2);
        Files.createFile(Files.createDirectory(v3(2).resolve("incoming-9-1")).resolve("CURRENT"));
        cluster.startMember(2);
        assertEquals(fingerprint(cluster.member(1)), fingerprint(cluster.member(2)));
        put(cluster.member(2), "k", "2");
        assertEquals(List.of("store-2"), directories(2));
    }

    @Test
    void aStoreThatHasAllEntriesOfTheCheckpointIsFlushedInsteadOfReplaced() {
        cluster.close();
        cluster = TestCluster.startStable(root.resolve("three"), 3, 10 * SNAPSHOT_COUNT);
        long leader = cluster.awaitLeader();
        long lagging = cluster.awaitFollower();
        MemoryV3Disk disk = new MemoryV3Disk();
        cluster.ids().forEach(id -> cluster.v3Disks.put(id, id == lagging ? disk : new MemoryV3Disk()));
        put(cluster.member(lagging), "k", "1");
        long last = cluster.member(leader).status().index();
        eventually(
                "the member", () -> cluster.member(leader).progress().matched().getOrDefault(lagging, 0L) >= last);
        MemoryBackend store = disk.directory().current();
        assertTrue(store.unflushedWrites() > 0);
        cluster.isolate(lagging);
        while (cluster.member(leader).parts().storage.log().firstIndex() <= last + 1) {
            cluster.set(leader, "/v2", "x".repeat(SMALL_VALUES));
        }
        cluster.rejoin(lagging);
        long end = cluster.member(leader).status().index();
        eventually("the snapshot", () -> cluster.member(lagging).status().index() >= end);
        assertSame(store, disk.directory().current());
        assertEquals(0, store.unflushedWrites());
        assertFalse(disk.directory().hasReceived(last));
    }

    private void start(int version, int valueBytes) {
        cluster.stop(1);
        for (long id = 1; id <= 2; id++) {
            cluster.limitVersion(id, version);
            cluster.v3Disks.put(id, new ObservedDisk());
        }
        cluster.startMember(1);
        Member leader = cluster.member(1);
        eventually("the cluster version", () -> leader.cluster().version() == version);
        Random random = new Random(1);
        byte[] value = new byte[valueBytes / 4 * 3];
        for (int i = 0; i < 3 * SNAPSHOT_COUNT || leader.parts().storage.log().firstIndex() <= 1; i++) {
            random.nextBytes(value);
            put(leader, "k" + i, Base64.getEncoder().encodeToString(value));
        }
        assertEquals(2, cluster.add(1));
    }

    private void assertJoins() {
        cluster.awaitVoter(2);
        assertEquals(fingerprint(cluster.member(1)), fingerprint(cluster.member(2)));
        eventually(
                "one store on each member",
                () -> directories(1).size() == 1 && directories(2).size() == 1);
    }

    private long count(String method) {
        return calls.stream().filter(method::equals).count();
    }

    private Snapshot newest(long id) {
        return cluster.member(id).parts().storage.snapshots().newest().orElseThrow();
    }

    private Path v3(long id) {
        return cluster.dataDir(id).resolve("member/v3");
    }

    private List<String> directories(long id) {
        return List.of(Objects.requireNonNull(v3(id).toFile().list()));
    }

    private <T> T observed(Class<T> type, Object real) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    calls.add(method.getName());
                    Consumer<Object[]> hook = before.remove(method.getName());
                    if (hook != null) {
                        hook.accept(arguments);
                    }
                    if (method.getName().equals("append") && appended.addAndGet((int) arguments[2]) >= isolateAfter) {
                        cluster.isolate(2);
                    }
                    try {
                        Object result = method.invoke(real, arguments);
                        return result instanceof IncomingCheckpoint
                                ? observed(IncomingCheckpoint.class, result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                }));
    }

    private final class ObservedDisk implements V3Disk {
        @Override
        public boolean exists(Path directory) {
            return ROCKSDB.exists(directory);
        }

        @Override
        public BackendDirectory open(Path directory) {
            return observed(BackendDirectory.class, ROCKSDB.open(directory));
        }
    }
}
