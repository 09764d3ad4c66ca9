package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.grpc.v3.KeyValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `etcdctl migrate` as users run it. Each test has its own prefix.
@Tag("integration")
class MigrateTest {
    @SuppressWarnings("NullAway.Init")
    private static BothKeyspaces member;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        member = new BothKeyspaces(data, "--max-request-bytes=100000");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    @Test
    void copiesExactBytesAndHiddenKeysAtOneRevision() throws Exception {
        member.set("/app/a", "value=1");
        member.set("/app/_hidden/b", "value=");
        member.set("/app/c%FF", "value=%00%FE%C3%A9");
        member.set("/app/empty", "dir=true");
        member.set("/apple", "value=other");

        CommandLine result = member.run("migrate app/");

        assertEquals(0, result.exitCode(), result.err());
        List<KeyValue> keys = member.keys("/app");
        assertEquals(
                List.of("/app/_hidden/b=", "/app/a=1", "/app/c\uDCFF=\0\uDCFEé"),
                keys.stream().map(BothKeyspaces::text).toList());
        long revision = keys.getFirst().getModRevision();
        assertTrue(keys.stream().allMatch(key -> key.getModRevision() == revision && key.getLease() == 0));
        assertTrue(
                result.out()
                        .matches("Copied 3 keys with 0 leases from v2 index \\d+ to v3 at revision " + revision + "\n"),
                result.out());
        assertEquals("Warning: v3 has no directories, so empty ones are omitted: /app/empty\n", result.err());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachKeyGetsTheLeaseOfItsEarliestTtl(boolean skipHidden) throws Exception {
        String outer = "/ttl-" + skipHidden;
        member.set(outer, "dir=true&ttl=9000");
        member.set(outer + "/in/a", "value=v");
        member.set(outer + "/in/b", "value=v&ttl=20000");
        member.set(outer + "/in/c", "value=v&ttl=3000");
        member.set(outer + "/in/d", "value=v&ttl=3000");
        member.set(outer + "/in/e", "dir=true&ttl=6000");
        member.set(outer + "/in/e/f", "value=v");

        member.ok("migrate --skip-hidden=" + skipHidden + " " + outer + "/in");

        List<Long> leases = member.keys(outer).stream().map(KeyValue::getLease).toList();
        assertEquals(
                List.of(9L, 9L, 3L, 3L, 6L),
                leases.stream().map(id -> Math.ceilDiv(member.ttl(id), 1000)).toList());
        assertEquals(leases.get(0), leases.get(1));
        assertNotEquals(leases.get(2), leases.get(3));
    }

    @Test
    void overwritesAndPrunesOnlyWhenTold() throws Exception {
        member.set("/both/new", "value=2&ttl=9000");
        member.set("/both/old", "value=2");
        member.ok("put /both/old 3");
        member.ok("put /both/only 3");
        member.ok("put /both 3");
        String before = member.v3State();

        for (String flags : List.of("", "--dry-run ", "--prune ")) {
            assertEquals(new CommandLine(1, "", """
                            Error: v3 already has /both/old; add --overwrite to replace existing keys
                            No key was changed.
                            """), member.run("migrate " + flags + "/both"));
        }
        String preview = member.ok("migrate --dry-run --overwrite --prune /both");
        assertEquals("""
                + /both/new (TTL N)
                ~ /both/old
                - /both/only
                Would copy 2 keys with 1 lease from v2 index N to v3, deleting 1 other key
                """, preview.replaceAll("(TTL|index) \\d+", "$1 N"));
        assertEquals(before, member.v3State());

        assertEquals(
                "Warning: keys that are only in v3 are kept unless you add --prune: /both/only\n",
                member.run("migrate --overwrite /both").err());
        assertEquals(List.of("/both=3", "/both/new=2", "/both/old=2", "/both/only=3"), member.texts("/both"));
        member.ok("migrate --overwrite --prune /both");
        assertEquals(List.of("/both=3", "/both/new=2", "/both/old=2"), member.texts("/both"));
    }

    @Test
    void copiesOneKeyWithoutTheApiVariable() throws Exception {
        member.set("/single", "value=1");
        member.ok("put /single/below 3");
        Map<String, String> env = Map.of("ETCDCTL_ENDPOINTS", member.url(), "ETCDCTL_COMMAND_TIMEOUT", "60s");

        assertEquals(0, member.runPlain(env, "migrate", "--prune", "/single"));

        assertEquals(List.of("/single=1", "/single/below=3"), member.texts("/single"));
        assertEquals(1, member.runPlain(env, "migrate", "/single"));
    }

    @Test
    void rootOmitsTheMembersAndEscapesControlCharacters() throws Exception {
        member.set("/_top%1B%0A", "value=1");
        member.set("/_etcd/note", "value=1");

        List<String> lines =
                member.ok("migrate --dry-run --overwrite /").lines().toList();

        assertTrue(lines.contains("+ /_top\\x1b\\x0a"), lines.toString());
        assertTrue(lines.stream().noneMatch(line -> line.contains("/_etcd")), lines.toString());
    }

    @Test
    void skipHiddenLeavesHiddenKeysAloneAndRefusesBinaryOnes() throws Exception {
        member.set("/listed/a", "value=1");
        member.set("/listed/_b", "value=1");
        member.ok("put /listed/_c 3");

        member.ok("migrate --skip-hidden --prune /listed");
        member.set("/listed/a", "value=%FF");
        CommandLine binary = member.run("migrate --skip-hidden --overwrite /listed");

        assertEquals(1, binary.exitCode());
        assertTrue(binary.err().contains("not UTF-8"), binary.err());
        assertEquals(List.of("/listed/_c=3", "/listed/a=1"), member.texts("/listed"));
    }

    @Test
    void refusesNothingToCopy() throws Exception {
        member.set("/void", "dir=true");
        for (String prefix : List.of("/void", "/missing", "--skip-hidden /missing")) {
            CommandLine result = member.run("migrate " + prefix);
            assertEquals(1, result.exitCode());
            assertTrue(result.err().startsWith("Error: v2 has no keys at or below /"), result.err());
        }
        for (String line : List.of("migrate", "migrate ", "migrate /a /b")) {
            assertEquals(128, member.run(line).exitCode());
        }
    }

    // gRPC itself refuses the larger request.
    @ParameterizedTest
    @ValueSource(ints = {2, 12})
    void refusesMoreThanOneRequestHolds(int keys) throws Exception {
        try {
            for (int i = 0; i < keys; i++) {
                member.set("/large/" + i, "ttl=9000&value=" + "x".repeat(60_000));
            }
            String before = member.v3State();
            for (String line : List.of("migrate --dry-run /large", "migrate /large")) {
                CommandLine result = member.run(line);
                assertEquals(1, result.exitCode());
                assertTrue(result.err().contains("exceeds the members' --max-request-bytes"), result.err());
            }
            assertEquals(before, member.v3State());
        } finally {
            member.remove("/large");
        }
    }

    @Test
    void needsThePermissionsOfBothApis(@TempDir Path data) throws Exception {
        try (BothKeyspaces secured = new BothKeyspaces(data)) {
            secured.set("/app/a", "value=1&ttl=9000");
            secured.set("/other/a", "value=1&ttl=9000");
            for (String line : List.of(
                    "user add root:three",
                    "user grant-role root root",
                    "role add app",
                    "role grant-permission app readwrite --prefix /app/",
                    "role grant-permission app read --prefix /other/",
                    "user add joe:joe",
                    "user grant-role joe app",
                    "auth enable")) {
                secured.ok(line);
            }
            assertDenied(secured.run("migrate --user joe:joe /app"), "root role");
            secured.ok("migrate --dry-run --user root:three /app");
            secured.ok("migrate --dry-run --user joe:joe --skip-hidden /app");

            secured.v2("-u", "root:three", "user", "add", "root:two");
            secured.v2("-u", "root:three", "auth", "enable");
            assertDenied(secured.run("migrate --user root:three /app"), "--v2-user");
            assertDenied(secured.run("migrate --v2-user root:two /app"), "user name is empty");
            assertDenied(secured.run("migrate --v2-user root:two --user joe:joe /other"), "permission denied");
            assertEquals("found 0 leases\n", secured.ok("lease list --user root:three"));
            secured.ok("migrate --v2-user root:two --user joe:joe /app");

            secured.ok("auth disable --user root:three");
            secured.ok("migrate --user root:two /other");
            assertEquals("/app/a\n1\n/other/a\n1\n", secured.ok("get --prefix / --user root:two"));
        }
    }

    private static void assertDenied(CommandLine result, String reason) {
        assertEquals(1, result.exitCode(), result.err());
        assertTrue(result.err().contains(reason), result.err());
    }
}
