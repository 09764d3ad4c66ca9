package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.etcdctl.undelete.KeyspaceFailure;
import io.muster.etcdctl.undelete.V2Calls;
import io.muster.grpc.Code;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.testing.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `backup undelete`. The tests that share the member have their own prefixes.
@Tag("integration")
class UndeleteTest {
    private static final int MAX_REQUEST = 4000;
    private static final Duration USUAL_TTL = Duration.ofMinutes(50);
    private static final String ABSENT = "\"errorCode\":100";

    private static UndeleteCluster cluster;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new UndeleteCluster(root, "--max-txn-ops=8", "--max-request-bytes=" + MAX_REQUEST);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void putsBackAbsentV3KeysWithTheLeasesThatLive() throws Exception {
        String living = cluster.grant(3000);
        String ended = cluster.grant(3000);
        v3("put /a/config wanted", "put /a/leader old", "put /a/kept 1", "put /apple 1");
        v3("put /a/session 1 --lease " + living, "put /a/lock/" + living + " 1 --lease " + living);
        v3("put /a/dead 1 --lease " + ended);
        grantWithId(7);
        v3("put /a/reused 1 --lease 7");
        // The key has the bytes 0a and ff.
        cluster.send("POST", "/v3/kv/put", "{\"key\":\"L2EvCv8=\",\"value\":\"AP8=\"}");
        String options = "--prefix /a/ --time " + Instant.now();
        v3("del /a/ /a/kept", "del /a/l /b", "lease revoke " + ended, "lease revoke 7", "put /a/leader new");
        grantWithId(7);

        String preview = cluster.ok(options + " --dry-run");
        assertEquals("/a/kept\n1\n/a/leader\nnew\n", cluster.member.ok("get --prefix /a"));
        String expected = """
                restored v3 "/a/\\n\\xff"
                restored v3 "/a/config"
                restored v3 "/a/session"
                skipped v3 "/a/dead": its lease has ended
                skipped v3 "/a/leader": it exists, and was written since
                skipped v3 "/a/lock/%s": it is the key of a lock or an election
                skipped v3 "/a/reused": its lease has ended, and another one has the ID
                """.formatted(living);
        assertKeys(expected, preview.replace("would restore", "restored"));
        String output = cluster.ok(options);
        assertKeys(expected, output);
        assertContains("3 keys restored, 4 skipped, 0 failed, 1 unchanged", output);
        assertEquals("\0\uFFFD\nwanted\n1\nnew\n1\n", cluster.member.ok("get --prefix /a --print-value-only"));
        assertContains("/a/session", cluster.member.ok("lease timetolive --keys " + living));

        JsonNode again = new ObjectMapper().readTree(cluster.ok(options + " -w json"));
        assertEquals(0, again.get("restored").asInt());
        assertEquals(List.of("L2EvCv8="), again.findValuesAsText("keyBase64"));
        try (Stream<Path> left = Files.list(cluster.scratch)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void putsBackAbsentV2KeysWithWhatIsLeftOfTheirTtls() throws Exception {
        for (String key : List.of("/b/_hidden/x", "/b/newer", "/b/file", "/b/dir/x", "/bb", "/b/%FF")) {
            cluster.set(key, "value=a%FFb");
        }
        cluster.set("/b/empty", "dir=true");
        cluster.set("/b/ttl", "value=1&ttl=3000");
        cluster.set("/b/session", "dir=true&ttl=3000");
        cluster.set("/b/session/x", "value=1");
        cluster.set("/b/remade", "dir=true&ttl=3000");
        cluster.set("/b/remade/x", "value=1");
        String item = key(cluster.send("POST", "/v2/keys/b/queue", "value=1"));
        String lock = key(cluster.send("POST", "/v2/keys/b/lock", "value=1&ttl=3000"));
        String options = "--prefix /b --time " + Instant.now();
        cluster.remove("/b");
        cluster.remove("/bb");
        for (String key : List.of("/b/newer", "/b/file/x", "/b/dir", "/b/remade/y")) {
            cluster.set(key, "value=new");
        }

        String expected = """
                restored v2 "/b/\\xff"
                restored v2 "/b/_hidden/"
                restored v2 "/b/_hidden/x"
                restored v2 "/b/empty/"
                restored v2 "/b/lock/"
                restored v2 "/b/queue/"
                restored v2 "%s"
                restored v2 "/b/remade/x"
                restored v2 "/b/session/"
                restored v2 "/b/session/x"
                restored v2 "/b/ttl"
                skipped v2 "/b/dir/": a key of that name exists
                skipped v2 "/b/dir/x": a key has the place of a directory above it
                skipped v2 "/b/file": a directory of that name exists
                skipped v2 "%s": it is an in-order key with a TTL, as those of locks and elections are
                skipped v2 "/b/newer": it exists, and was written since
                """.formatted(item, lock);
        assertKeys(expected, cluster.ok(options + " --dry-run").replace("would restore", "restored"));
        assertContains(ABSENT, cluster.get("/b/ttl"));
        assertKeys(expected, cluster.ok(options));
        assertContains("\"new\"", cluster.get("/b/newer"));
        assertContains(ABSENT, cluster.get("/bb"));
        assertContains("\"compareAndSwap\"", cluster.set("/b/%FF?prevValue=a%FFb", "value=1"));
        assertContains("\"ttl\"", cluster.get("/b/session"));
        assertFalse(cluster.get("/b/session/x").contains("ttl"));
        assertContains("\"ttl\"", cluster.get("/b/remade/x"));
    }

    @Test
    void skipsV2KeysWhoseTtlHasEndedUnlessTheirDirectoryWasRefreshed() throws Exception {
        for (String directory : List.of("/c/ended", "/c/refreshed", "/c/remade")) {
            cluster.set(directory, "dir=true&ttl=3000");
            cluster.set(directory + "/x", "value=1");
        }
        cluster.set("/c/own", "value=1&ttl=3000");
        cluster.set("/c/rest", "value=1&ttl=4000");
        Instant time = Instant.now();
        Stream.of("/c/ended", "/c/refreshed/x", "/c/remade", "/c/own", "/c/rest")
                .forEach(cluster::remove);
        cluster.set("/c/refreshed", "dir=true&prevExist=true&ttl=9000");
        cluster.set("/c/remade", "dir=true");
        assertKeys("""
                restored v2 "/c/refreshed/x"
                restored v2 "/c/rest"
                skipped v2 "/c/ended/": its TTL, or that of a directory above it, has ended
                skipped v2 "/c/ended/x": its TTL, or that of a directory above it, has ended
                skipped v2 "/c/own": its TTL, or that of a directory above it, has ended
                skipped v2 "/c/remade/x": its TTL, or that of a directory above it, has ended
                """, cluster.raced("/c", time, v2 -> new Racer(v2, USUAL_TTL, _ -> {}), v3 -> v3));
        int left = new ObjectMapper()
                .readTree(cluster.get("/c/rest"))
                .at("/node/ttl")
                .asInt();
        assertTrue(left > 0 && left <= 1000, "TTL " + left);
    }

    @Test
    void losesEveryRaceInV3() throws Exception {
        String lease = cluster.grant(3000);
        v3("put /d/a old", "put /d/b old", "put /d/c old --lease " + lease, "put /d/d old");
        Instant time = Instant.now();
        v3("del --prefix /d/");
        var writes = new AtomicInteger();
        String output = cluster.raced("/d/", time, UnaryOperator.identity(), calls -> request -> {
            boolean write = request instanceof TxnRequest txn && txn.getCompareCount() > 0;
            if (write && writes.getAndIncrement() == 0) {
                v3("put /d/b new", "lease revoke " + lease);
            }
            Reply reply = calls.call(request);
            // Every response to a successful write is lost.
            return write && reply instanceof Reply.Response(TxnResponse response) && response.getSucceeded()
                    ? new Reply.Failed(Code.UNAVAILABLE, "lost", true)
                    : reply;
        });
        assertKeys("""
                restored v3 "/d/a"
                restored v3 "/d/d"
                skipped v3 "/d/b": it exists, and was written since
                skipped v3 "/d/c": its lease has ended
                """, output);
        assertEquals("/d/a\nold\n/d/b\nnew\n/d/d\nold\n", cluster.member.ok("get --prefix /d/"));
    }

    @Test
    void losesEveryRaceInV2() throws Exception {
        cluster.set("/e/key", "value=old");
        cluster.set("/e/session", "dir=true&ttl=3000");
        cluster.set("/e/session/x", "value=1");
        Instant time = Instant.now();
        cluster.remove("/e/key");
        cluster.remove("/e/session/x");
        // By this clock the directory is about to expire. It goes just before the write.
        String output = cluster.raced(
                "/e",
                time,
                v2 -> new Racer(v2, USUAL_TTL, key -> {
                    if (key.name().equals("key")) {
                        cluster.set("/e/key", "value=new");
                    } else {
                        cluster.remove("/e/session");
                    }
                }),
                v3 -> v3);
        assertKeys("""
                skipped v2 "/e/key": it exists, and was written since
                skipped v2 "/e/session/x": its TTL, or that of a directory above it, has ended
                """, output);
        assertContains("\"new\"", cluster.get("/e/key"));
        assertContains(ABSENT, cluster.get("/e/session"));
    }

    @Test
    void staysWithinTheMembersLimitsAndContinuesAfterAnInterruption() throws Exception {
        for (int i = 0; i < 20; i++) {
            v3("put /f/" + i + " " + "x".repeat(MAX_REQUEST / 3));
        }
        String longName = "/f/" + "k".repeat(MAX_REQUEST * 2 / 3);
        v3("put " + longName + " 1");
        Instant time = Instant.now();
        v3("del --prefix /f/");
        Thread command = Thread.currentThread();
        String first = cluster.raced("/f/", time, v2 -> v2, calls -> request -> {
            Reply reply = calls.call(request);
            if (request instanceof TxnRequest txn && txn.getCompareCount() > 0 && reply instanceof Reply.Response) {
                command.interrupt();
            }
            return reply;
        });
        assertContains("2 keys restored", first);
        assertContains("Error: interrupted", first);

        CommandLine second = cluster.undelete("--prefix /f/ --time " + time);
        assertEquals(1, second.exitCode());
        assertContains("18 keys restored, 2 skipped, 1 failed", second.out());
        assertContains(longName + "\": etcdserver: request is too large; raise --max-request-bytes", second.out());
    }

    @Test
    void listsDeletionsWithTheOptionThatUndoesEach() throws Exception {
        String lease = cluster.grant(3000);
        v3("put /g/a 1", "put /g/b 2", "put /g/c 3 --lease " + lease, "put /gg 4");
        v3("del --prefix /g/a", "put /g/a again", "del /g/a /g/c", "del /gg", "lease revoke " + lease);
        cluster.set("/g/_x/a", "value=1");
        cluster.set("/g/_x/b", "value=1");
        cluster.remove("/g");
        cluster.set("/g/ttl", "value=1&ttl=1");
        Eventually.await("the expiry", () -> cluster.get("/g/ttl").contains(ABSENT));

        List<String> rows = new ArrayList<>();
        JsonNode found = new ObjectMapper().readTree(cluster.ok("--prefix /g/ -w json"));
        for (JsonNode row : found.get("deletions")) {
            rows.add(row.get("api") + " " + row.get("keys") + " "
                    + row.get("cause").asText() + " " + row.get("firstKey").asText());
        }
        assertEquals(
                List.of(
                        "3 1 request /g/a",
                        "3 2 request /g/a",
                        "3 1 revoke /g/c",
                        "2 2 request /g",
                        "2 1 expiry /g/ttl"),
                rows);
        assertEquals("", cluster.member.ok("get --prefix /g/"));
        List<String> options = found.findValuesAsText("before");
        assertContains(options.get(1) + " |", cluster.ok("--prefix /g/"));
        cluster.ok("--prefix /g/ " + options.get(1));
        assertEquals("/g/a\nagain\n/g/b\n2\n", cluster.member.ok("get --prefix /g/"));
        assertContains("2 keys and 1 directory restored", cluster.ok("--prefix /g/ " + options.get(3)));
        assertContains("No key under the prefix was deleted from ", cluster.ok("--prefix /none"));
    }

    @Test
    void refusesBadInput() {
        String now = " --time " + Instant.now();
        assertFails("need --prefix", cluster.undelete(now.strip()));
        assertFails("--time cannot be \"\"", cluster.undelete("--prefix / --time="));
        assertFails("--since is for the list", cluster.undelete("--prefix / --since 1h" + now));
        assertFails("pass --time", cluster.undelete("--prefix / --time 2201-01-01T00:00:00Z"));
        assertFails("set TMPDIR", cluster.undelete("--prefix /" + now, "TMPDIR", cluster.scratch + "/none"));
        assertFails(
                "cannot read the backup key",
                cluster.undelete("--prefix /" + now, "ETCD_BACKUP_KEY_FILE", cluster.scratch + "/none"));
        cluster.set("/h", "value=1");
        assertContains(
                "no key under \"..\"",
                cluster.undelete("--prefix .. --time " + Instant.now()).err());
    }

    @Test
    void writesToAnotherClusterOnlyOnRequestAndWithoutLeases(@TempDir Path root) throws Exception {
        grantWithId(9);
        v3("put /i/a 1", "put /i/leased 1 --lease 9");
        cluster.set("/i/b", "value=1");
        String options = "--prefix /i/ --time " + Instant.now();
        try (var other = new UndeleteCluster(root, "--enable-v2=false")) {
            other.send("POST", "/v3/lease/grant", "{\"ID\":9,\"TTL\":3000}");
            options += " --backup-url " + cluster.backup;
            CommandLine refused = other.undelete(options);
            assertFails("but the backup is of the cluster", refused);
            assertEquals("", other.member.ok("get --prefix /"));

            String timeline = refused.err().replaceFirst("(?s).*--timeline (\\S+).*", "$1");
            CommandLine copy = other.undelete(options + " --timeline " + timeline);
            assertFails("--enable-v2=true", copy);
            assertContains("\"/i/leased\": the cluster has left this timeline", copy.out());
            assertEquals("/i/a\n1\n", other.member.ok("get --prefix /"));
        }
    }

    @Test
    void needsOnlyThePermissionsForThePrefixAndOnlyTheApiThatHasKeys(@TempDir Path root) throws Exception {
        try (var own = new UndeleteCluster(root)) {
            own.set("/j", "dir=true&ttl=3000");
            own.set("/j/app/v2", "value=1");
            Instant onlyV2 = Instant.now();
            own.remove("/j");
            assertContains("\"/j/app/v2\"", own.raced("", onlyV2, v2 -> v2, _ -> request -> {
                throw new AssertionError(request);
            }));

            own.member.ok("put /j/app/v3 1");
            own.member.ok("put /j/other 1");
            String time = " --time " + Instant.now();
            own.member.ok("del --prefix /j/");
            own.remove("/j");
            for (String line : List.of(
                    "user add root:secret",
                    "role add root",
                    "user grant-role root root",
                    "user add app:three",
                    "role add app",
                    "role grant-permission app readwrite --prefix /j/app/",
                    "user grant-role app app")) {
                own.member.ok(line);
            }
            String rights = "{\"kv\":{\"read\":[\"/j/app/*\"],\"write\":[\"/j/app/*\"]}}";
            own.send(
                    "PUT",
                    "/v2/auth/roles/guest",
                    "{\"role\":\"guest\",\"permissions\":{\"kv\":{\"read\":[\"/j/app\"]}}}");
            own.send("PUT", "/v2/auth/roles/app", "{\"role\":\"app\",\"permissions\":" + rights + "}");
            own.send("PUT", "/v2/auth/users/app", "{\"user\":\"app\",\"password\":\"two\",\"roles\":[\"app\"]}");
            own.send("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"secret\"}");
            own.send("PUT", "/v2/auth/enable", "");
            own.member.ok("auth enable --user root:secret");

            CommandLine wrongUser = own.undelete("--user app:three --prefix /j/" + time);
            assertEquals(1, wrongUser.exitCode());
            assertContains("restored v3 \"/j/app/v3\"", wrongUser.out());
            assertContains("failed v3 \"/j/other\": etcdserver: permission denied", wrongUser.out());
            assertContains("failed v2 \"/j/app/v2\"", wrongUser.out());
            assertContains(
                    "restored v2 \"/j/app/v2\"", own.ok("--user app:three --v2-user app:two --prefix /j/app/" + time));
            // The user cannot create /j, so its TTL goes to the directory below.
            assertContains("\"ttl\"", own.get("/j/app"));
        }
    }

    /// A cluster whose clock is ahead, and in which something happens before each key is created.
    private record Racer(V2Calls real, Duration ahead, Consumer<Key> beforeCreation) implements V2Calls {
        @Override
        public Result read(Key key, boolean directory) throws KeyspaceFailure, InterruptedException {
            return real.read(key, directory);
        }

        @Override
        public Result write(Supplier<KeyCommand> command) throws KeyspaceFailure, InterruptedException {
            if (command.get() instanceof Command.Create create) {
                beforeCreation.accept(create.key());
            }
            return real.write(command);
        }

        @Override
        public long clusterId() {
            return real.clusterId();
        }

        @Override
        public Instant now() {
            return real.now().plus(ahead);
        }
    }

    private static void v3(String... lines) {
        Stream.of(lines).forEach(cluster.member::ok);
    }

    private static void grantWithId(int id) {
        cluster.send("POST", "/v3/lease/grant", "{\"ID\":" + id + ",\"TTL\":3000}");
    }

    private static String key(String event) throws Exception {
        return new ObjectMapper().readTree(event).at("/node/key").asText();
    }

    private static void assertKeys(String expected, String output) {
        assertEquals(
                expected.lines().sorted().toList(),
                output.lines()
                        .filter(line -> !line.contains(" the state at "))
                        .sorted()
                        .toList());
    }

    private static void assertFails(String cause, CommandLine result) {
        assertNotEquals(0, result.exitCode(), result.out());
        assertContains(cause, result.err());
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
