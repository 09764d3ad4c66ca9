package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.storage.Directories;
import io.muster.testing.Eventually;
import io.muster.testing.OldData;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class BackupCommandsTest {
    @TempDir
    private Path root;

    @Test
    void restoresBothKeyspacesLeasesAndUsersOfFormat1() throws Exception {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        assertContains("Verified", ok("verify"));
        assertContains("\"lastRevision\":5", ok("list", "-w", "json"));
        assertContains("(revision 5, ", restore());
        try (BothKeyspaces restored = new BothKeyspaces(root.resolve("restored"))) {
            assertEquals(List.of("/a=2", "/b=leased", "/c=3"), restored.texts("/"));
            assertEquals(1, restored.leases().size());
            assertEquals("reader\n", restored.ok("user list"));
            restored.v2("get", "/v2key");
        }
    }

    @Test
    void recoversADeletedPrefixByTime() throws Exception {
        Instant before;
        try (Server member = member("live")) {
            member.ok("put /app/a 1");
            before = Instant.now();
            member.ok("del --prefix /app/");
            awaitBackup();
        }
        assertContains("revision 2", restore("--time=" + before.atOffset(ZoneOffset.ofHours(2))));
        try (Server restored = member("restored")) {
            try (Server live = new Server(root.resolve("live"))) {
                assertEquals("/app/a\n1\n", restored.ok("get --prefix /app/"));
                live.ok("backup undelete --prefix /app/ --time " + before + " " + url());
                assertEquals("/app/a\n1\n", live.ok("get --prefix /app/"));
            }
            // The restored cluster succeeds the first one. An empty one does not.
            String revision = ok("verify").replaceFirst("(?s).*revision (\\d+).*", "$1");
            assertContains("\"revision\":" + revision + ",", restored.ok("get none -w json"));
        }
        Directories.delete(root.resolve("restored"));
        try (Server other = new Server(root.resolve("other"))) {
            other.ok("put other 1");
        }
        member("other").close();
        refuses("choose one with --timeline");
        String first = ok("list", "-w", "json").split("\"", -1)[3];
        assertContains("revision 3", restore("--timeline=" + first));
    }

    @Test
    void doctorReportsATimelineOf030UntilItIsDropped() throws Exception {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        String old = ok("list", "-w", "json").split("\"", -1)[3];
        assertContains(
                "no timeline would be left", run("drop", "--timeline=" + old).err());
        new Server(root.resolve("live")).close();
        try (Server member = member("live")) {
            Eventually.await("the finding", () -> member.run("doctor").out().contains("--timeline " + old));
            assertNotEquals(0, member.run("doctor").exitCode());
            assertContains(old, ok("verify"));
            member.ok("put a 1");
            awaitBackup();
            assertContains("\"status\":\"undecided\"", ok("list", "-w", "json"));
            assertEquals(1, run("verify").exitCode());

            assertContains("needs --timeline", run("drop").err());
            assertContains(
                    "there is no timeline none",
                    run("drop", "--timeline=" + old + ",none").err());
            refuses("choose one with --timeline");
            assertContains("A restore now uses", ok("drop", "--timeline=" + old));
            Eventually.await("no finding", () -> !member.run("doctor").out().contains("backup drop"));
            assertContains("(revision 2, ", ok("verify"));
        }
    }

    @Test
    void aRestoredSnapshotFileContainsOnlyTheWritesBeforeIt() throws Exception {
        try (Server member = member("live")) {
            for (String file : List.of("early", "late")) {
                member.ok("put " + file + " 1");
                member.ok("snapshot save " + root.resolve(file + ".db"));
            }
            awaitBackup();
        }
        for (String file : List.of("early", "late")) {
            String peer = "http://127.0.0.1:" + Ports.free();
            CommandLine result = CommandLine.run(
                    Map.of("ETCDCTL_API", "3"),
                    "",
                    List.of(
                            "snapshot",
                            "restore",
                            root.resolve(file + ".db").toString(),
                            "--data-dir=" + root.resolve(file + "/m1"),
                            "--name=m1",
                            "--initial-cluster=m1=" + peer,
                            "--initial-advertise-peer-urls=" + peer));
            assertEquals(0, result.exitCode(), result.err());
        }
        try (Server member = member("early")) {
            Eventually.await("the finding", () -> member.run("doctor").out().contains("backup drop"));
            assertContains("(revision 3, ", ok("verify"));
        }
        try (Server member = member("late")) {
            member.ok("put later 1");
            awaitBackup();
            assertContains("\"status\":\"default\",\"parent\":", ok("list", "-w", "json"));
        }
    }

    @Test
    void theLastMemberIsRestoredToTheStateThatTheOthersBeganWith() throws Exception {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        List<String> peers = Stream.generate(() -> "http://127.0.0.1:" + Ports.free())
                .limit(3)
                .toList();
        String began = restoreOneOf(peers, 0);
        assertEquals(began, restoreOneOf(peers, 1));
        FutureTask<Server> starting = new FutureTask<>(() -> startOneOf(peers, 0));
        Thread.ofPlatform().start(starting);
        try (Server second = startOneOf(peers, 1);
                Server _ = starting.get()) {
            Eventually.await("a write", () -> second.run("put new 1").exitCode() == 0);
            awaitBackup();
            Eventually.await("the record of the late member", () -> {
                for (Path object : objects("")) {
                    if (object.toString().contains("/lineage/")
                            && Files.readString(object).contains("max-lag=1000\n")) {
                        return true;
                    }
                }
                return false;
            });
            assertEquals(began, restoreOneOf(peers, 2));
            try (Server last = startOneOf(peers, 2)) {
                Eventually.await("the write", () -> last.run("get new").out().equals("new\n1\n"));
            }
        }
    }

    @Test
    void aBackupOf030ContinuesWithoutAGapAfterAnUpgradeDuringAnOutage() throws Exception {
        OldData.unpack(OldData.OUTAGE_OF_4DCD54F2, root);
        // The files have a fixed date, so they would expire.
        try (Server member = member("live", "--backup-retention=0")) {
            Eventually.await("format 2", () -> objects("").toString().contains("/heads/"));
            member.ok("put late after-the-upgrade");
            awaitBackup();
        }
        assertContains("(revision 2, ", ok("verify"));
        restore("--time=" + Files.readString(root.resolve("moment")).strip());
        try (Server restored = new Server(root.resolve("restored"))) {
            // The restored member may not have published its client URLs yet.
            CommandLine read = CommandLine.run(
                    Map.of("ETCDCTL_API", "2"),
                    "",
                    List.of("--no-sync", "--endpoints=" + restored.url(), "get", "/precious"));
            assertEquals("during-the-outage\n", read.out(), read.err());
        }
    }

    @Test
    void refusesEveryMissingOrDamagedObject() throws IOException {
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        for (Path object : objects("")) {
            byte[] bytes = Files.readAllBytes(object);
            Files.delete(object);
            refuses("missing");
            assertEquals(1, run("verify").exitCode());
            damage(object, bytes);
            refuses("damaged");
            assertContains(object.getFileName() + " is damaged", run("verify").err());
            Files.write(object, bytes);
        }
        Files.copy(objects(".log").getFirst(), objects(".log").getLast(), StandardCopyOption.REPLACE_EXISTING);
        String advice =
                refuses("is a copy of").replaceFirst("(?s).*--time ", "").strip();
        assertContains("revision 4", restore("--time", advice));
    }

    @Test
    void refusesAStateThatTheBackupLacks() throws IOException {
        refuses("there is no backup");
        OldData.unpack(OldData.BACKUP_1, root.resolve("backup"));
        refuses("ends with revision 5", "--revision=6");
        refuses("before the oldest full snapshot", "--revision=1");
        refuses("before the oldest full snapshot", "--time=2001-01-01 00:00:00 +0100");
        refuses("is not in the timeline", "--time=2201-01-01T00:00:00Z");
        refuses("and a zone", "--time=2030-01-01T00:00:00");
        refuses("exclude each other", "--time=2030-01-01T00:00:00Z", "--revision=3");
        refuses("is not encrypted", newKey("key"));
    }

    @Test
    void anEncryptedBackupNeedsItsKey() throws Exception {
        String key = newKey("key");
        try (Server member = member("live", key)) {
            member.ok("put confidential confidential");
            awaitBackup();
        }
        for (String cluster : List.of("live", "another")) {
            try (Server member = new Server(root.resolve(cluster), url(), "--backup-start-empty=always")) {
                member.ok("put confidential again");
                Eventually.await(
                        "the finding", () -> member.run("doctor").out().contains("--backup-key-file is not set"));
            }
        }
        for (Path object : objects("")) {
            assertFalse(Files.readString(object, StandardCharsets.ISO_8859_1).contains("confidential"));
        }
        assertContains("revision 2", ok("verify", key));
        refuses("is encrypted");
        refuses("wrong key", newKey("other"));
        refuses("cannot read the backup key", "--backup-key-file=" + root.resolve("none"));
        Path last = objects(".log.gpg").getLast();
        damage(last, Files.readAllBytes(last));
        refuses("is damaged", key);
    }

    @Test
    void aBackupDirectoryMayBeNamedLikeASubcommand() {
        assertContains(
                "has no data",
                CommandLine.run(Map.of(), "", List.of("backup", "--data-dir", root.toString(), "--backup-dir", "list"))
                        .err());
    }

    /// A member in this process. The embedded library has no backup.
    static final class Server implements AutoCloseable {
        private final RunningServer server;

        Server(Path directory, String... flags) throws Exception {
            String clients = "http://127.0.0.1:" + Ports.free();
            String peers = "http://127.0.0.1:" + Ports.free();
            List<String> args = new ArrayList<>(List.of(
                    "--name=m1",
                    "--data-dir=" + directory.resolve("m1"),
                    "--listen-client-urls=" + clients,
                    "--advertise-client-urls=" + clients,
                    "--listen-peer-urls=" + peers,
                    "--initial-advertise-peer-urls=" + peers));
            args.addAll(List.of(flags));
            server = RunningServer.start(ServerConfig.parse(args, Map.of()));
            Eventually.await("the v3 API", () -> run("get none").exitCode() == 0);
        }

        String url() {
            return server.clientUrls().getFirst();
        }

        CommandLine run(String line) {
            return CommandLine.run(LiveMember.env(url()), "", List.of(line.split(" ", -1)));
        }

        String ok(String line) {
            CommandLine result = run(line);
            assertEquals(0, result.exitCode(), result.err());
            return result.out();
        }

        @Override
        public void close() {
            server.close();
        }
    }

    private Server member(String name, String... flags) throws Exception {
        Server member = new Server(
                root.resolve(name),
                Stream.concat(Stream.of(url(), "--backup-max-lag=1s"), Stream.of(flags))
                        .toArray(String[]::new));
        awaitBackup();
        return member;
    }

    // Returns the line that names the state.
    private String restoreOneOf(List<String> peers, int member) {
        return ok(
                        "restore",
                        "--data-dir=" + root.resolve("member" + member + "/m1"),
                        "--name=n" + member,
                        "--initial-cluster=n0=%s,n1=%s,n2=%s".formatted(peers.get(0), peers.get(1), peers.get(2)),
                        "--initial-advertise-peer-urls=" + peers.get(member))
                .lines()
                .toList()
                .getLast();
    }

    private Server startOneOf(List<String> peers, int member) throws Exception {
        return new Server(
                root.resolve("member" + member),
                url(),
                "--backup-max-lag=1s",
                "--name=n" + member,
                "--listen-peer-urls=" + peers.get(member),
                "--initial-advertise-peer-urls=" + peers.get(member));
    }

    private void awaitBackup() {
        Instant now = Instant.now();
        Eventually.await("the backup", () -> Pattern.compile("\"to\":\"(.*?)\"")
                .matcher(run("list", "-w", "json").out())
                .results()
                .anyMatch(to -> Instant.parse(to.group(1)).isAfter(now)));
    }

    private String newKey(String name) throws IOException {
        return "--backup-key-file=" + Files.writeString(root.resolve(name), "\uFEFF" + UUID.randomUUID() + "\r\n");
    }

    private static void damage(Path object, byte[] bytes) throws IOException {
        byte[] changed = bytes.clone();
        changed[changed.length / 2] ^= 1;
        Files.write(object, changed);
    }

    private List<Path> objects(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("backup"))) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private String refuses(String cause, String... options) {
        CommandLine result = run(Stream.concat(Stream.of("restore", dataDir()), Stream.of(options))
                .toArray(String[]::new));
        assertNotEquals(0, result.exitCode(), result.out());
        assertContains(cause, result.err());
        assertFalse(Files.exists(root.resolve("restored/m1")));
        return result.err();
    }

    private String restore(String... options) {
        // An embedded member also takes the ports on both sides of its peer port.
        String peer = "http://127.0.0.1:" + (Ports.free(3) + 1);
        return ok(Stream.concat(
                        Stream.of(
                                "restore",
                                dataDir(),
                                "--name=m1",
                                "--initial-cluster=m1=" + peer,
                                "--initial-advertise-peer-urls=" + peer),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private String ok(String... words) {
        CommandLine result = run(words);
        assertEquals(0, result.exitCode(), result.err());
        return result.out();
    }

    private CommandLine run(String... words) {
        return CommandLine.run(
                Map.of("ETCDCTL_API", "3"),
                "",
                Stream.concat(Stream.of("backup", url()), Stream.of(words)).toList());
    }

    private String url() {
        return "--backup-url=" + root.resolve("backup");
    }

    private String dataDir() {
        return "--data-dir=" + root.resolve("restored/m1");
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
