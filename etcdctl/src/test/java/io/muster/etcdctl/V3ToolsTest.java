package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.CommandFailure;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The tools for operators, and what etcdctl 3.6 and 3.7 have added.
class V3ToolsTest {
    @TempDir
    static Path directory;

    private static LiveMember member;

    @BeforeAll
    static void start() {
        String url = "http://127.0.0.1:" + Ports.free();
        member = new LiveMember(
                directory.resolve("data"),
                "--compat=3.6",
                "--listen-client-urls=" + url + ",unix://" + directory.resolve("etcd.sock"));
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @Test
    void endpointsMayBeSocketsOrLackAHost() {
        String socket = "unix://" + directory.resolve("etcd.sock");
        String large = "x".repeat(1 << 20);
        assertEquals(
                "OK\n", member.run("put socket --endpoints " + socket, large).out());
        assertEquals(large + "\n", member.ok("get socket --print-value-only --endpoints " + socket));
        // One slow fsync is a warning for ten seconds.
        var _ = Eventually.await(
                "a diagnosis without problems",
                Duration.ofMinutes(1),
                () -> member.ok("doctor --endpoints " + socket),
                diagnosis -> diagnosis.endsWith("\nno problems found, but no fault tolerance\n"));
        assertEquals(
                "socket\n\n",
                member.ok("get socket --keys-only --endpoints=:"
                        + URI.create(member.url()).getPort()));
    }

    @Test
    void getFiltersByRevision() {
        long first = member.revision() + 1;
        for (String key : List.of("a", "b", "a")) {
            member.ok("put filter/" + key + " 1");
        }
        String get = "get filter/ --prefix --keys-only ";
        assertEquals("filter/b\n\n", member.ok(get + "--min-create-rev " + (first + 1)));
        assertEquals("filter/a\n\n", member.ok(get + "--max-create-rev " + first));
        assertEquals("filter/a\n\n", member.ok(get + "--min-mod-rev " + (first + 2)));
        assertEquals("filter/b\n\n", member.ok(get + "--max-mod-rev " + (first + 1)));
        assertEquals(4, member.run(get + "--min-mod-rev 3 --max-mod-rev 2").exitCode());
    }

    @Test
    void sizeLimitsApply() {
        String put = "put limited " + "x".repeat(200);
        assertTrue(member.run(put + " --max-request-bytes 100").err().contains("trying to send message larger"));
        assertEquals("", member.ok("get limited"));
        member.ok(put + " --max-request-bytes 300");
        assertTrue(member.run("get limited --max-recv-bytes 100").err().contains("received message larger"));
    }

    @Test
    void clusterCommandsFollowEtcdctl36() {
        assertEquals(member.ok("member list"), member.ok("member list --consistency s"));
        assertEquals(4, member.run("member list --consistency x").exitCode());
        List<String> status = List.of(member.ok("endpoint status").split(", ", -1));
        assertEquals(List.of(16, "3.6.0", "true"), List.of(status.size(), status.get(3), status.get(8)));
        assertTrue(member.run("downgrade validate 3.5").err().contains("--max-cluster-version"));
        assertTrue(member.ok("options").contains("--auth-jwt-token"));
    }

    @Test
    void mirrorCopiesKeysAndThenChangesToAClusterWithUsers() throws Exception {
        try (var other = new LiveMember(directory.resolve("other"))) {
            other.ok("user add root:pw");
            other.ok("auth enable");
            for (int i = 0; i < 101; i++) {
                member.ok("put from/" + i + " old");
            }
            String copy = "--user root:pw get to/ --prefix";
            try (var _ = new BackgroundCommand(
                    member.env(),
                    "make-mirror --prefix from/ --dest-prefix to/ --dest-user root:pw --max-txn-ops 50 "
                            + other.url())) {
                Eventually.await("the copy", () -> other.ok(copy).lines().count() == 202);
                member.ok("del from/ --prefix");
                member.ok("put from/new 1");
                Eventually.await("the changes", () -> other.ok(copy).equals("to/new\n1\n"));
            }
            assertTrue(other.run("get a --auth-jwt-token forged.1").err().contains("invalid auth token"));
            assertEquals(
                    128, other.run("get a --auth-jwt-token a --user root:pw").exitCode());
        }
    }

    @Test
    void checkRefusesAUsedPrefixAndCleansUpAfterAnInterrupt() throws Exception {
        member.ok("put checked/own 1");
        assertEquals(3, member.run("check perf --prefix checked/").exitCode());
        assertEquals("checked/own\n1\n", member.ok("get checked/ --prefix"));

        String written = "get /etcdctl-check-perf/ --prefix --keys-only --limit 1";
        try (var check = new BackgroundCommand(member.env(), "check perf")) {
            Eventually.await("a write", () -> !member.ok(written).isEmpty());
            assertEquals(5, check.terminate().exitCode());
        }
        assertEquals("", member.ok(written));
    }

    @Test
    void etcdutlHashesRestoresAndRecognizesADamagedBeginning() throws Exception {
        Path file = directory.resolve("keys.db");
        member.ok("put hashed 1");
        long revision = member.revision();
        member.ok("put hashed 2");
        member.ok("snapshot save " + file);
        String hash = member.ok("endpoint hashkv --rev " + revision)
                .split(", ", -1)[1]
                .strip();

        assertTrue(etcdutl("hashkv " + file + " --timeout 1s --rev " + revision).startsWith(hash + ", " + revision));
        assertTrue(etcdutl("snapshot status -w json " + file).endsWith(",\"version\":\"\"}\n"));
        assertTrue(etcdutl("snapshot restore " + file + " --data-dir " + directory.resolve("restored"))
                .contains("\nadded member 8e9e05c52164694d [http://localhost:2380] to cluster "));

        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, 0, 512, (byte) 0);
        Files.write(file, bytes);
        var refusal = assertThrows(CommandFailure.class, () -> etcdutl("snapshot status " + file));
        assertTrue(refusal.lines().contains("is damaged") && refusal.lines().contains("expected sha256"));
    }

    @Test
    void backupAcceptsWithV3() {
        List<String> line = List.of(
                "backup",
                "--with-v3",
                "--data-dir",
                directory.resolve("none").toString(),
                "--backup-dir",
                directory.resolve("copy").toString());
        CommandLine result = CommandLine.run(Map.of(), "", line);
        assertTrue(result.out().isEmpty() && result.err().contains("none"), result.toString());
    }

    private static String etcdutl(String line) throws Exception {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var terminal = new Terminal(InputStream.nullInputStream(), out, out, Palette.ofProcess());
        assertEquals(0, Etcdutl.perform(List.of(line.split(" ", -1)), terminal).number());
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
