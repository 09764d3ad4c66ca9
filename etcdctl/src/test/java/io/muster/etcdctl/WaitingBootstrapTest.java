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
import java.util.HashMap;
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

    @Test
    void aSpareAtTheLostClustersTokenNamesTheCommandAndBecomesTheMember() throws Exception {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        try (Start service = new Start("--data-dir=" + root.resolve("service"), "--backup-url=", "--backup-max-lag=")) {
            service.ok("put /up 1");
            service.set("/5f3a9c1e/_config/size", "1");
            service.set("/5f3a9c1e/1", "lost=http://127.0.0.1:" + Ports.free());
            try (Start spare = new Start("--discovery=" + service.clients + "/v2/keys/5f3a9c1e", "--join=auto")) {
                RunningServer proxy = spare.server.get(1, TimeUnit.MINUTES);
                String condition = Eventually.await(
                        "the advice",
                        Duration.ofMinutes(1),
                        () -> proxy.condition().toString(),
                        text -> text.contains("etcdctl backup restore"));

                spare.ok(condition.replaceFirst(".*: etcdctl (.* etcd-cluster).*", "$1"));

                assertEquals("/c\n3\n", spare.ok("get /c"));
            }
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

        void set(String key, String value) {
            Map<String, String> v2 = new HashMap<>(LiveMember.env(clients));
            v2.put("ETCDCTL_API", "2");
            assertEquals(0, CommandLine.run(v2, "", List.of("set", key, value)).exitCode());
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
