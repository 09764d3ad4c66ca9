package io.muster.etcdctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.etcdctl.cluster.ExitCode;
import io.muster.keyspace.server.OldData;
import io.muster.testing.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every command that reads etcd's files names the v3 data that it leaves behind.
class V3ReportTest {
    @TempDir
    private Path root;

    private Path data;

    @BeforeEach
    void unpack() throws IOException {
        OldData.unpack(OldData.WITH_V3, root);
        data = root.resolve("m");
    }

    @Test
    void dryRun() {
        CommandLine result = etcdctl("import", "--dry-run", "--data-dir=" + data);
        assertEquals(0, result.exitCode(), result.err());
        assertTrue(result.out().contains(OldData.V3_CONTENT), result.out());
        assertTrue(result.out().contains("A start needs --enable-v2=true"), result.out());
        assertFalse(result.out().contains("all of this"), result.out());
    }

    @Test
    void backupAndImport() {
        assertReports(0, etcdctl("backup", "--data-dir=" + data, "--backup-dir=" + root.resolve("backup")));
        try (TestMember member = TestMember.start()) {
            assertReports(0, etcdctl("--endpoints=" + member.url(), "import", "--data-dir=" + data));
        }
    }

    @Test
    void snapshotCommands() {
        String db = data.resolve("member/snap/db").toString();
        Path restored = root.resolve("restored");
        assertReports(1, etcdctl("snapshot", "status", db));
        assertReports(1, etcdctl("snapshot", "restore", db, "--data-dir=" + restored));
        assertReports(1, etcdctl("import", "--dry-run", "--snap", db));
        assertFalse(Files.exists(restored));
    }

    @Test
    void followReportsWhileEtcdRunsAndAtTheSwitch() throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(printed, true, UTF_8);
        Terminal terminal = new Terminal(InputStream.nullInputStream(), stream, stream, new Palette(false));
        FutureTask<ExitCode> follow =
                new FutureTask<>(new Following(new DataDirCommands.DataDirPaths(data, null), null, terminal)::run);
        Path log = data.resolve("member/wal/0000000000000000-0000000000000000.wal");
        try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            Thread.ofPlatform().daemon().start(follow);
            Eventually.await("the report", () -> printed.toString(UTF_8).contains(OldData.V3_CONTENT));
            printed.reset();
        }
        assertEquals(ExitCode.OK, follow.get());
        assertTrue(printed.toString(UTF_8).contains(OldData.V3_CONTENT));
        dryRun();
    }

    private static void assertReports(int exitCode, CommandLine result) {
        assertEquals(exitCode, result.exitCode(), result.err());
        assertTrue(result.err().contains(OldData.V3_CONTENT), result.err());
    }

    private static CommandLine etcdctl(String... args) {
        return CommandLine.run(Map.of("ETCDCTL_API", args[0].equals("snapshot") ? "3" : "2"), "", List.of(args));
    }
}
