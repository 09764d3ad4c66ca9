package io.muster.keyspace.server;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.offline.Backup;
import io.muster.offline.NewCluster;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.offline.etcd.Takeover;
import io.muster.storage.Directories;
import io.muster.storage.UnusableDataDir;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a start does with a data directory, and that the check predicts it.
class DataDirCheckTest {
    private static final String V2 = "--enable-v2=true";
    private static final String WITHOUT_V3 = "--max-cluster-version=2";
    private static final String LOG = "member/wal/0000000000000000-0000000000000000.wal";

    @TempDir
    private Path root;

    private Path data;

    @BeforeEach
    void unpack() throws IOException {
        OldData.unpack(OldData.WITH_V3, root);
        data = root.resolve("m");
    }

    @Test
    void checkWritesNothingAndWorksWhileEtcdRuns() throws Exception {
        List<Path> before = files();
        try (FileChannel log = FileChannel.open(data.resolve(LOG), StandardOpenOption.WRITE);
                FileLock _ = log.lock()) {
            DataDirCheck check = DataDirCheck.of(config(V2));
            assertTrue(check.action().contains("take over member 8e9e05c52164694d of etcd 3.4, with 0 v2 keys and "));
            assertTrue(check.action().endsWith(OldData.V3_CONTENT), check::toString);
        }
        assertFalse(ConfigCheck.of(config()).report().contains("the v2 API is served"));
        assertEquals(before, files());
    }

    @Test
    void v3AuthenticationThatIsNotImportedRefusesEveryStartThatDoesNotRequestV2() throws Exception {
        assertRefused("v3 authentication protected this etcd", WITHOUT_V3);
        assertRefused(OldData.V3_CONTENT, "--enable-v2=false", WITHOUT_V3);
        assertFalse(Files.exists(data.resolve("muster")));

        assertTrue(takeOver(V2, WITHOUT_V3).contains(OldData.V3_CONTENT));
        assertRefused("set --enable-v2=true");
        assertTrue(takeOver(V2).contains(OldData.V3_CONTENT), "at the second start");
        assertTrue(DataDirCheck.of(config(V2)).action().contains("resume member 8e9e05c52164694d"));

        Directories.delete(data.resolve("member"));
        assertRefused("v3 authentication protected this etcd");
        assertFalse(takeOver(V2).contains("keep etcd's files"));
        assertEquals(304, EtcdOrigin.of(config().data()).orElseThrow().version());
    }

    @Test
    void backupsKeepTheOrigin() throws Exception {
        // of etcd's directory, then of that backup
        for (String name : List.of("first", "second")) {
            Path copy = root.resolve(name);
            Backup.copy(data, null, root, _ -> {}, (backup, v3) -> NewCluster.alone(backup)
                    .begin(copy, null, backup.image(), v3));
            data = copy;
            assertTrue(takeOver().contains("are off, because v3 authentication protected this etcd"));
            assertFalse(takeOver(V2).contains("keep etcd's files"));
            assertEquals(304, EtcdOrigin.of(config().data()).orElseThrow().version());
        }
    }

    @Test
    void aWrongDataDirectoryDoesNotReplaceTheLogOfATakeover() throws Exception {
        Path wal = Files.move(data.resolve("member/wal"), root.resolve("wal"));
        String flag = "--wal-dir=" + wal;
        takeOver(V2, flag);
        List<Path> before = files();
        data = root.resolve("unmounted");
        assertRefused("holds the log of an earlier takeover", V2, flag);
        assertEquals(before, files());

        assertCheckFails(
                "give each member its own --wal-dir",
                "--name=other",
                "--initial-cluster-token=other",
                flag + "/muster");
        assertCheckFails("holds a log, but", "--discovery=http://127.0.0.1:1/token", flag + "/muster");

        Files.move(wal.resolve("muster"), root.resolve("away"));
        assertTrue(takeOver(V2, flag).contains("v3 authentication"));
    }

    @Test
    void anEarlierTakeoverIsCompletedFromEtcdsFiles() throws Exception {
        takeOver(V2, WITHOUT_V3);
        Files.delete(data.resolve("muster/member/source"));
        assertEquals(304, EtcdOrigin.of(config().data()).orElseThrow().version());
        assertRefused(OldData.V3_CONTENT);
        Directories.delete(data.resolve("member"));
        assertRefused(OldData.V3_CONTENT);
    }

    @Test
    void aDirectoryWithOnlyV3DataNeedsTheV2ApiRequested() throws Exception {
        // the log ends before authentication was enabled
        Files.copy(root.resolve("middle.db"), data.resolve("member/snap/db"), REPLACE_EXISTING);
        try (FileChannel log = FileChannel.open(data.resolve(LOG), StandardOpenOption.WRITE)) {
            log.truncate(2048);
        }
        assertTrue(takeOver().contains("are off, because etcd 3.4 keeps the v2 API off by default"));
        assertEquals("", takeOver(V2));
    }

    @Test
    void aDirectoryWithV2DataServesItAndReportsV3DataThatIsLeftOut() throws Exception {
        OldData.unpack(OldData.OF_ETCD, root);
        data = root.resolve("m2");
        assertEquals("", takeOver(V2));
        assertTrue(takeOver().contains("the v2 API is served, which etcd 3.4 did only with --enable-v2"));
        data = root.resolve("m1");
        Files.copy(root.resolve("middle.db"), data.resolve("member/snap/db"));
        assertTrue(takeOver(WITHOUT_V3).contains("KiB of v3 data, which was not imported"));
    }

    @Test
    void aDirectoryRestoredFromAV3SnapshotHasItsVersion() throws Exception {
        OldData.unpack(OldData.RESTORED, root);
        data = root.resolve("restored");
        assertTrue(DataDirCheck.of(config()).warnings().toString().contains("etcd 3.4 keeps the v2 API off"));
        Directories.delete(data.resolve("member/wal"));
        assertRefused("etcdutl snapshot restore --skip-hash-check");
    }

    @Test
    void aDamagedV3StoreIsNotTakenForAnOpenOne() throws Exception {
        Files.writeString(data.resolve("member/snap/db"), "garbage");
        assertRefused("member/snap/db is damaged");
        assertTrue(takeOver(V2).contains("v3 data that cannot be read"));

        OldData.unpack(OldData.OF_ETCD, root);
        data = root.resolve("m1");
        Files.writeString(data.resolve("member/snap/db"), "garbage");
        assertRefused("replace this member", V2);
        assertTrue(takeOver(V2, WITHOUT_V3).contains("v3 data that cannot be read"));
    }

    @Test
    void checkFailsWhenAFileIsInTheWay() throws Exception {
        data = root.resolve("new");
        assertTrue(DataDirCheck.of(config()).action().endsWith("begin without data"));
        assertFalse(Files.exists(data));
        Files.createFile(Files.createDirectory(data).resolve("member"));
        StartFailure failure = assertThrows(StartFailure.class, () -> DataDirCheck.of(config()));
        assertTrue(String.valueOf(failure.getMessage()).contains("member is not a directory"), failure::getMessage);
    }

    @Test
    void checkComparesTheFlagsWithTheMemberOfATakeover() throws Exception {
        OldData.unpack(OldData.OF_ETCD, root);
        String other =
                Backup.of(root.resolve("m2"), null, root).member().peerUrls().getFirst();
        data = root.resolve("m1");
        List<String> warnings = DataDirCheck.of(config("--initial-advertise-peer-urls=" + other))
                .warnings();
        assertTrue(warnings.toString().contains("is the address of member"), warnings::toString);
    }

    @Test
    void checkReadsWhatAStartWithoutAMemberNeeds() throws Exception {
        data = root.resolve("new");
        Path wal = Files.createDirectories(root.resolve("wal"));
        Files.createFile(wal.resolve("README"));
        assertCheckFails("needs a cluster to join", "--wal-dir=" + wal, "--initial-cluster-state=existing");

        Files.createFile(Files.createDirectory(data).resolve("fixtures"));
        assertCheckFails("fixtures is not a directory", "--peer-auto-tls", "--listen-peer-urls=https://127.0.0.1:2380");

        Files.writeString(Files.createDirectory(data.resolve("proxy")).resolve("cluster"), "junk");
        assertCheckFails("cannot read the proxy's cluster file", "--proxy=on");
    }

    @Test
    void aFailedRestoreDeletesNoFilesOfOthers() throws Exception {
        Backup backup = Backup.of(data, null, root);
        NewCluster cluster = NewCluster.alone(backup);
        Path linked = Files.createDirectory(root.resolve("linked"));
        Files.createSymbolicLink(linked.resolve("member"), data.resolve("member"));
        List<Path> before = files();
        assertThrows(IOException.class, () -> cluster.begin(root.resolve("middle.db/new"), data, backup.image()));
        assertThrows(UnusableDataDir.class, () -> cluster.begin(linked, null, backup.image()));
        assertEquals(before, files());
    }

    private void assertCheckFails(String reason, String... flags) throws StartFailure {
        ConfigCheck check = ConfigCheck.of(config(flags));
        assertFalse(check.passed(), check::report);
        assertTrue(check.report().contains(reason), check::report);
    }

    private void assertRefused(String reason, String... flags) throws StartFailure {
        ServerConfig config = config(flags);
        String checked =
                assertThrows(StartFailure.class, () -> DataDirCheck.of(config)).getMessage();
        assertTrue(String.valueOf(checked).contains(reason), checked);
        assertEquals(
                checked,
                assertThrows(StartFailure.class, () -> RunningServer.start(config))
                        .getMessage());
    }

    /// Returns the warnings.
    private String takeOver(String... flags) throws StartFailure {
        ServerConfig config = config(flags);
        List<String> warnings = new ArrayList<>();
        Takeover.prepare(
                config.data(), config.name(), false, V3Guard.importsV3(config), new V3Guard(config, warnings::add));
        return String.join("\n", warnings);
    }

    private ServerConfig config(String... flags) throws StartFailure {
        return ServerConfig.parse(
                Stream.concat(Stream.of("--data-dir=" + data), Stream.of(flags)).toList(), Map.of());
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }
}
