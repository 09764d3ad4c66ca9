package io.muster.offline.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.bolt.TextBuckets;
import io.muster.member.replica.StoredState;
import io.muster.mvcc.KvRequests;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.Retention;
import io.muster.storage.UnusableDataDir;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The takeover of one directory with v3 data.
@Tag("integration")
class V3ImportTest {
    private static final String LOG = "member/wal/0000000000000000-0000000000000000.wal";

    @TempDir
    private Path root;

    private Path data;
    private Path db;

    private record Imported(MvccState state, Result<HashKVResponse> history) {}

    @BeforeEach
    void unpack() throws IOException {
        OldData.unpack(OldData.WITH_V3, root);
        data = root.resolve("m");
        db = data.resolve("member/snap/db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty.db", "middle.db", "none"})
    void theLogAddsWhatTheFileLacksWithoutTheRejectedRequests(String older) throws IOException {
        byte[] before = Files.readAllBytes(db);
        Imported whole = takeOver();
        assertArrayEquals(before, Files.readAllBytes(db));
        assertEquals(95, whole.state.keys());

        Files.move(data.resolve("muster"), root.resolve("away"));
        Files.delete(db);
        if (!older.equals("none")) {
            Files.copy(root.resolve(older), db);
        }
        Imported replayed = takeOver();
        assertEquals(whole.history, replayed.history);
        assertEquals(whole.state.auth().revision(), replayed.state.auth().revision());
        assertEquals(List.of("alice", "root"), replayed.state.auth().userNames());
        assertTrue(replayed.state.auth().enabled());
    }

    @Test
    void aNewerStoreFromTheLeaderIsPreferred() throws IOException {
        Path received = Files.move(db, db.resolveSibling("0000000000000020.snap.db"));
        Files.createFile(db.resolveSibling("0000000000000003-0000000000000020.snap"));
        Files.copy(root.resolve("empty.db"), db);
        assertEquals(received, DbHead.read(EtcdDirectory.list(data, null)).file());
    }

    @Test
    void aPasswordInTheLogIsHashed() throws IOException {
        Files.delete(db);
        var add = AuthUserAddRequest.newBuilder().setName("u").setPassword("sécret");
        founded(1)
                .v3("", LoggedV3Write.Kind.USER_ADD.field, add.build().toByteArray())
                .state(1, 0, 3)
                .save(data.resolve(LOG));
        StoredUser user = Objects.requireNonNull(takeOver().state.auth().user("u"));
        assertTrue(BCrypt.verifyer()
                .verify(
                        ByteString.copyFromUtf8("sécret").toByteArray(),
                        user.getPassword().toByteArray())
                .verified);
    }

    @Test
    void aStoreAheadOfItsLogIsRefusedInACluster() throws IOException {
        founded(1).members(MemberEntry.ADD, 2, address(2)).state(1, 0, 3).save(data.resolve(LOG));
        String refusal = assertThrows(UnusableDataDir.class, this::takeOver).toString();
        assertTrue(refusal.contains("but its log ends with entry 3"), refusal);
        assertFalse(Files.exists(data.resolve("muster")));
    }

    @Test
    void anInterruptEndsTheImport() throws IOException {
        Files.delete(db);
        V3Import v3 = new V3Import(EtcdDirectory.list(data, null), 304, _ -> {});
        Thread.currentThread().interrupt();
        try {
            assertThrows(IOException.class, () -> v3.writeTo(root.resolve("v3"), 100));
        } finally {
            assertTrue(Thread.interrupted());
        }
    }

    @Test
    void aDirectoryWithOnlyV2DataGetsNoV3Store() throws IOException {
        Files.copy(root.resolve("empty.db"), db, REPLACE_EXISTING);
        founded(1).set("/1/a", "1").state(1, 0, 3).save(data.resolve(LOG));
        prepare();
        assertFalse(Files.exists(data.resolve("muster/member/v3")));
        assertEquals(1, DataDir.inspect(data).orElseThrow().clusterVersion());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6})
    void aLogOfEtcd36GivesTheSameStateWhateverIsCommitted(int committed) throws IOException {
        Files.delete(db);
        new LogWriter(true)
                .begin(1, 9)
                .members(MemberEntry.ADD, 1, address(1))
                .v3("", 1300, LogWriter.message(out -> out.writeString(1, "3.6.0")))
                .members(MemberEntry.ADD_LEARNER, 2, address(2))
                .v3("", LoggedV3Write.Kind.PUT.field, KilledCluster.put("a", 0))
                .v3("", 1301, LogWriter.message(out -> {
                    out.writeUInt64(1, 1);
                    out.writeByteArray(2, LogWriter.message(attributes -> {
                        attributes.writeString(1, "one");
                        attributes.writeString(2, "http://one:2379");
                    }));
                }))
                .v3("", 1302, new byte[0])
                .state(1, 0, committed)
                .save(data.resolve(LOG));
        prepare();
        StoredState.read(data, DataDir.inspect(data).orElseThrow(), (image, v3) -> {
            assertEquals(1, Objects.requireNonNull(v3).keys());
            assertEquals(6, image.index());
            assertEquals(
                    List.of(
                            new MemberInfo(1, "one", List.of("http://m1:2380"), List.of("http://one:2379")),
                            new MemberInfo(2, "", List.of("http://m2:2380"), List.of(), true)),
                    List.copyOf(image.members().present().values()));
        });
    }

    @Test
    void etcd36HasItsMembersInTheFile() throws IOException {
        unpackEtcd36();
        ClusterMembers listedByEtcd = ClusterMembers.of(
                List.of(
                        new MemberInfo(0xadd0bbb647737d66L, "", List.of("http://127.0.0.1:39975"), List.of(), true),
                        new MemberInfo(
                                0xb8f91b27ceeec9afL,
                                "one",
                                List.of("http://127.0.0.1:56007"),
                                List.of("http://127.0.0.1:40329"))),
                List.of(0x481015176423f681L));
        assertEquals(listedByEtcd, DbHead.read(EtcdDirectory.list(data, null)).members());

        Imported imported = takeOver();
        assertEquals(
                listedByEtcd,
                StoredState.read(data, DataDir.inspect(data).orElseThrow()).members());
        assertEquals(306, EtcdOrigin.saved(data).orElseThrow().version());
        assertEquals(11, imported.state.keys());
        assertEquals(
                2457354011L,
                Integer.toUnsignedLong(KvRequests.ok(imported.history).getHash()));
    }

    /// etcd's log and snapshots have the same members as its file, so only a changed file shows which one is read.
    @Test
    void theFileOfEtcd36OverridesItsSnapshots() throws IOException {
        unpackEtcd36();
        Files.writeString(db, Files.readString(db, ISO_8859_1).replace(":39975", ":12345"), ISO_8859_1);
        prepare();
        assertEquals(
                Set.of(List.of("http://127.0.0.1:12345"), List.of("http://127.0.0.1:56007")),
                DataDir.inspect(data).orElseThrow().members().stream()
                        .map(MemberInfo::peerUrls)
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @CsvSource({"3.6, 306, one", "3.6, 306, three", "3.7, 307, one", "3.7, 307, three"})
    void etcd36And37NeedNoSnapshotFiles(String folder, int version, String name) throws IOException {
        for (boolean withSnapshots : List.of(true, false)) {
            OldData.unpack(OldData.CLUSTERS, root.resolve("with-" + withSnapshots));
            data = root.resolve("with-" + withSnapshots).resolve(folder).resolve(name);
            if (!withSnapshots) {
                deleteSnapshots();
            }
            assertHasAllOfItsCluster();
            assertEquals(version, EtcdOrigin.saved(data).orElseThrow().version());
        }
    }

    /// etcd crashed before it had renamed the store that the leader sent.
    @Test
    void theLogOfEtcd37NamesAReceivedStore() throws IOException {
        OldData.unpack(OldData.CLUSTERS, root);
        data = root.resolve("3.7/three");
        deleteSnapshots();
        Files.move(data.resolve("member/snap/db"), data.resolve("member/snap/0000000000000082.snap.db"));
        Files.copy(root.resolve("empty.db"), data.resolve("member/snap/db"));
        assertHasAllOfItsCluster();
    }

    private void deleteSnapshots() throws IOException {
        for (Path snapshot : EtcdDirectory.list(data, null).snapshots()) {
            Files.delete(snapshot);
        }
    }

    // The last entries are not known to be committed, so only a replay of the whole log has them.
    private void assertHasAllOfItsCluster() throws IOException {
        prepare();
        StoredState.read(data, DataDir.inspect(data).orElseThrow(), (image, v3) -> {
            assertEquals(124, Objects.requireNonNull(v3).revision());
            assertEquals(10, v3.keys());
            assertEquals(
                    Set.of("one", "two", "three", ""),
                    image.members().present().values().stream()
                            .map(MemberInfo::name)
                            .collect(Collectors.toSet()));
            assertEquals(1, image.members().learners().size());
        });
        assertEquals(3, DataDir.inspect(data).orElseThrow().founders().size());
    }

    @Test
    void theRaftConfigurationOfEtcd36DecidesWhoIsALearner() throws IOException {
        String voter = "{\"peerURLs\":[\"http://m:2380\"]}";
        String learner = "{\"peerURLs\":[\"http://m:2380\"],\"isLearner\":true}";
        String group = "{\"voters\":[1],\"learners\":[18446744073709551615]}";
        Files.write(
                db,
                TextBuckets.file(Map.of(
                        "meta", Map.of("storageVersion", "3.6.0", "confState", group),
                        "members", Map.of("1", learner, "2", voter, "3", learner, "ffffffffffffffff", voter))));
        assertEquals(
                Set.of(3L, -1L),
                Set.copyOf(DbHead.read(EtcdDirectory.list(data, null)).members().learners()));
    }

    @Test
    void aClusterWithAMemberThatNeverStartedKeepsTheDefaultsOfItsEtcd() throws IOException {
        Files.writeString(db, Files.readString(db, ISO_8859_1).replace("3.4.0", "3.0.0"), ISO_8859_1);
        founded(1).set("/0/version", "3.0.0").state(1, 0, 3).save(data.resolve(LOG));
        prepare();
        try (BoltFile snapshot = BoltFile.open(db)) {
            for (EtcdOrigin origin : List.of(EtcdOrigin.saved(data).orElseThrow(), EtcdOrigin.ofSnapshot(snapshot))) {
                assertEquals(304, origin.version());
                assertTrue(origin.closedBecause().isPresent());
            }
        }
    }

    @Test
    void aSnapshotRecordMayHaveTheMembersOfEtcd35() throws IOException {
        EtcdLog log = new EtcdLog(7, 2, _ -> {});
        new LogWriter(true)
                .begin(1, 9)
                .record(WalRecord.SNAPSHOT, LogWriter.message(out -> {
                    out.writeUInt64(1, 7);
                    out.writeUInt64(2, 2);
                    out.writeByteArray(3, LogWriter.message(group -> group.writeUInt64(1, 1)));
                }))
                .save(data.resolve(LOG));
        new WalReader(log).readOn(List.of(data.resolve(LOG)), false);
        assertTrue(log.hasSnapshot());
    }

    private void unpackEtcd36() throws IOException {
        OldData.unpack(OldData.OF_ETCD_36, root.resolve("3.6"));
        data = root.resolve("3.6/m");
        db = data.resolve("member/snap/db");
    }

    private static LogWriter founded(long member) {
        return new LogWriter(true)
                .begin(member, 9)
                .members(MemberEntry.ADD, member, address(member))
                .set("/0/version", "3.4.0");
    }

    private static String address(long member) {
        return SystemJson.addresses(List.of("http://m" + member + ":2380"));
    }

    private void prepare() {
        Takeover.prepare(new DataSettings(data, null, Retention.DEFAULT, 0), "m", false, true, _ -> {});
    }

    private Imported takeOver() {
        prepare();
        try (var directory = new RocksDirectory(data.resolve("muster/member/v3"));
                MvccView view = new MvccStore(directory.current()).view()) {
            return new Imported(view.state(), view.hashKv(0));
        }
    }
}
