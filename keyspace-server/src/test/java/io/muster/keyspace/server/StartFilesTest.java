package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.DataDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.RemovalMark;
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
}
