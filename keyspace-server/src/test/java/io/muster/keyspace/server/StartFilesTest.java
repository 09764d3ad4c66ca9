package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.DataDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.RemovalMark;
import io.muster.storage.StagingDir;
import io.muster.testing.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartFilesTest {
    @Test
    void dataIsKeptWhenTheLogIsInTheDataDirectoryItself(@TempDir Path data) throws Exception {
        ServerConfig config = ServerConfig.parse(List.of("--data-dir=" + data, "--wal-dir=" + data), Map.of());
        DataDir.open(data, data, new MemberIdentity(1, 2, List.of(config.member(2))))
                .close();
        String segment = "0000000000000001.log";
        Files.writeString(data.resolve(segment), "entries");
        Files.writeString(data.resolve("member/wal-dir"), data + "\n" + data.resolve("member/wal-dir") + "\n");
        RemovalMark.save(data);

        new StartFiles(config).setAside();

        assertFalse(DataDir.isOurs(data));
        assertTrue(Files.exists(data.resolve("removed").resolve(segment)));
        assertTrue(Files.exists(data.resolve("removed/member/identity")));
    }

    @Test
    void aKilledReplacementIsNotTakenForANewDirectory(@TempDir Path data) throws Exception {
        ServerConfig config = ServerConfig.parse(List.of("--data-dir=" + data), Map.of());
        DataDir.open(data, null, new MemberIdentity(1, 2, List.of(config.member(2))))
                .close();
        Files.createDirectory(data.resolve(".unfinished-1"));
        Path previous = Files.createDirectory(data.resolve("backup-20270101T000000.000Z"));
        Files.move(data.resolve("member"), previous.resolve("member"));

        StartFailure failure = assertThrows(StartFailure.class, new StartFiles(config)::checkMarks);
        assertTrue(String.valueOf(failure.getMessage()).contains("move the content of " + previous));

        Files.move(previous.resolve("member"), data.resolve("member"));
        assertFalse(new StartFiles(config).checkMarks());
    }

    @Test
    void aKilledRestoreWithASeparateLogNamesReplace(@TempDir Path root) throws Exception {
        Path leftover = Files.createDirectories(root.resolve("data/.unfinished-1"));
        ServerConfig config = ServerConfig.parse(
                List.of("--data-dir=" + root.resolve("data"), "--wal-dir=" + root.resolve("wal")), Map.of());

        StartFailure failure = assertThrows(StartFailure.class, new StartFiles(config)::checkMarks);
        assertTrue(String.valueOf(failure.getMessage()).contains("Repeat the restore with --replace"));
        assertTrue(String.valueOf(failure.getMessage()).endsWith("delete " + leftover));

        Files.delete(leftover);
        assertFalse(new StartFiles(config).checkMarks());
    }

    @Test
    void aMemberThatIsSetAsideIsNotTakenForAKilledReplacement(@TempDir Path data) throws Exception {
        ServerConfig config = ServerConfig.parse(List.of("--data-dir=" + data), Map.of());
        DataDir.open(data, null, new MemberIdentity(1, 2, List.of(config.member(2))))
                .close();
        Files.createDirectory(data.resolve(".unfinished-1"));

        new StartFiles(config).keepAside();
        Files.createDirectory(new StagingDir(config.data()).path());

        assertFalse(new StartFiles(config).checkMarks());
    }

    @Test
    void aSpareWithoutSpaceCouldNotJoin(@TempDir Path root) throws Exception {
        List<String> flags = List.of(
                "--data-dir=" + root.resolve("new/data"), "--join=auto", "--discovery=http://127.0.0.1:1/token");
        var roomy = new StartFiles(ServerConfig.parse(flags, Map.of()));
        var full = new StartFiles(ServerConfig.parse(flags, Map.of("ETCD_MIN_FREE_BYTES", "1000000000000000")));

        assertTrue(roomy.objection().isEmpty());
        assertTrue(full.objection().orElseThrow().contains("has less than 1000000000000000 bytes free"));
    }

    @Test
    void aRemovedPodSetsItsDataAsideWithoutReadingIt(@TempDir Path root) throws Exception {
        Path data = root.resolve("data");
        String client = "http://127.0.0.1:" + Ports.free();
        ServerConfig config = ServerConfig.parse(
                List.of(
                        "--join=kubernetes",
                        "--name=db-1",
                        "--data-dir=" + data,
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=http://127.0.0.1:" + Ports.free(),
                        "--initial-advertise-peer-urls=http://db-1.db.invalid:2380"),
                Map.of(
                        "KUBERNETES_SERVICE_HOST",
                        "127.0.0.1",
                        "MUSTER_SERVICE_ACCOUNT_DIR",
                        root.resolve("missing").toString()));
        DataDir.open(data, null, new MemberIdentity(1, 2, List.of(config.member(2))))
                .close();
        RemovalMark.save(data);
        Files.writeString(data.resolve("member/identity"), "damaged");

        StartFailure failure = assertThrows(StartFailure.class, () -> RunningServer.start(config));

        // It has come as far as a pod without data.
        assertTrue(String.valueOf(failure.getMessage()).contains("service account"), failure.getMessage());
        assertTrue(Files.exists(data.resolve("removed/member/identity")));
    }
}
