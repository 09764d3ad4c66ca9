package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.bootstrap.StartProgress;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.Directories;
import io.muster.testing.Eventually;
import io.muster.testing.OldData;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator follows the message of a new member that waits beside a backup.
@Tag("integration")
class WaitingBootstrapTest {
    @TempDir
    private Path root;

    @Test
    void itsCommandRestoresTheBackupAndEndsTheWait() throws Exception {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        try (Start start = new Start("--wal-dir=" + root.resolve("wal"))) {
            String command = start.reason().replaceFirst(".*: etcdctl ", "");
            assertFalse(Files.exists(root.resolve("m1")) || Files.exists(root.resolve("wal")));

            start.ok(command);

            assertEquals("/c\n3\n", start.ok("get /c"));
        }
    }

    @Test
    void itsSettingStartsEmptyUntilThatClusterHasData() throws Exception {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        String setting;
        try (Start start = new Start()) {
            setting = setting(start.reason());
        }
        try (Start start = new Start(setting)) {
            assertEquals("", start.ok("get /c"));
            start.ok("put /later 1");
            awaitBackup(start);
            String diagnosis = start.ok("doctor");
            assertTrue(diagnosis.contains("no problems found"), diagnosis);
        }
        Directories.delete(root.resolve("m1"));

        try (Start start = new Start(setting)) {
            // It names only the later cluster, whose timeline records the first choice.
            assertFalse(setting(start.reason()).contains(setting.replaceFirst(".*=", "")));
        }
    }

    @Test
    void aClusterWithoutClientWritesHoldsNothing() throws Exception {
        try (Start start = new Start()) {
            awaitBackup(start);
        }
        Directories.delete(root.resolve("m1"));

        try (Start start = new Start()) {
            start.ok("put /first 1");
            assertFalse(start.reason.isDone());
        }
    }

    private static String setting(String reason) {
        return reason.replaceFirst(".*(--backup-start-empty=\\S+).*", "$1");
    }

    private void awaitBackup(Start start) {
        Instant now = Instant.now();
        Eventually.await("the backup", () -> Pattern.compile("\"to\":\"(.*?)\"")
                .matcher(start.run("backup list -w json --backup-url " + root.resolve("backup"))
                        .out())
                .results()
                .anyMatch(to -> Instant.parse(to.group(1)).isAfter(now)));
    }

    /// A server that starts on a thread of its own.
    private final class Start implements AutoCloseable {
        private final String clients = "http://127.0.0.1:" + Ports.free();
        private final CompletableFuture<String> reason = new CompletableFuture<>();
        private final CompletableFuture<RunningServer> server = new CompletableFuture<>();
        private final Thread thread;

        Start(String... flags) {
            String peers = "http://127.0.0.1:" + Ports.free();
            List<String> args = new ArrayList<>(List.of(
                    "--name=m1",
                    "--data-dir=" + root.resolve("m1"),
                    "--listen-client-urls=" + clients,
                    "--advertise-client-urls=" + clients,
                    "--listen-peer-urls=" + peers,
                    "--initial-advertise-peer-urls=" + peers,
                    "--backup-url=" + root.resolve("backup"),
                    "--backup-max-lag=1s"));
            args.addAll(List.of(flags));
            thread = Thread.ofPlatform().start(() -> {
                try {
                    server.complete(StartProgress.observe(
                            reason::complete, () -> RunningServer.start(ServerConfig.parse(args, Map.of()))));
                } catch (Exception e) {
                    server.completeExceptionally(e);
                }
            });
        }

        String reason() throws Exception {
            return reason.get(1, TimeUnit.MINUTES);
        }

        CommandLine run(String line) {
            return CommandLine.run(LiveMember.env(clients), "", List.of(line.split(" ", -1)));
        }

        String ok(String line) {
            return Eventually.await(line, Duration.ofMinutes(1), () -> run(line), result -> result.exitCode() == 0)
                    .out();
        }

        @Override
        public void close() throws IOException {
            if (!server.isDone()) {
                thread.interrupt();
            }
            server.thenAccept(RunningServer::close).exceptionally(_ -> null).join();
        }
    }
}
