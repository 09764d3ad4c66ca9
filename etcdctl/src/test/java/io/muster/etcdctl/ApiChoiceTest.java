package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Lines without `ETCDCTL_API`.
class ApiChoiceTest {
    // The members of these tests have a setting of etcd 3.
    private static final String ETCD_2 = "--compat=2.3";
    private static final String V2 = "--timeout=60s --total-timeout=60s ";

    private final Map<String, String> env = new HashMap<>();

    @TempDir
    Path directory;

    @SuppressWarnings("NullAway.Init")
    private LiveMember member;

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void getReadsTheApiThatHasTheKey() throws Exception {
        start(ETCD_2);
        assertEquals("OK\n", ok("put foo bar"));
        assertEquals("foo\nbar\n", ok("get foo"));
        assertEquals(4, run("get nowhere").exitCode());
        assertEquals(4, run(V2 + "get foo").exitCode());
        assertTrue(ok("member list").contains(", started, m1, "));

        ok(V2 + "set /dir/both v2");
        ok("put /dir/both v3");
        ok("put /dir v3");
        String hidden = "Warning: this is the v2 key, and v3 has another of that name; set ETCDCTL_API to 2 or 3\n";
        assertEquals(new CommandLine(0, "v2\n", hidden), run("get /dir/both"));
        ok(V2 + "set /alone v2");
        assertEquals(new CommandLine(0, "v2\n", ""), run("get /alone"));
        assertEquals("/dir\nv3\n", ok("get /dir"));
        assertEquals("/dir/both\nv3\n", ok("get /dir/both --prefix"));
        assertEquals("foo\nbar\n", ok("get foo fop"));
        assertTrue(ok("member list").contains(": name=m1 "));
        assertEquals("foo\nbar\n", ok("get foo --debug"));
        assertEquals("foo\nbar\n", ok("get foo fop --debug"));
        for (String misplaced : List.of("get /dir/both --debug", "--ttl 5 lock a true", "--ttl 5 lock a true --hex")) {
            assertTrue(run(misplaced).out().startsWith("Incorrect Usage."), misplaced);
        }
        assertTrue(run("get foo --prefix --limt 1").err().startsWith("Error: unknown flag: --limt"));

        env.put("ETCDCTL_COMMAND_TIMEOUT", "60s");
        assertEquals("/dir/both\nv3\n", ok("get /dir/both"));
        assertEquals("/dir/both\n", ok(V2 + "ls /dir"));
        env.remove("ETCDCTL_COMMAND_TIMEOUT");
        env.put("ETCDCTL_PEERS", env.remove("ETCDCTL_ENDPOINTS"));
        assertEquals("foo\nbar\n", ok("get foo"));
    }

    @Test
    void missingKeyIsNoErrorWhereOnlyV3IsMeant() throws Exception {
        start();
        assertEquals(4, run("get nowhere").exitCode());
        ok("put other 1");
        assertEquals(new CommandLine(0, "", ""), run("get nowhere"));
        ok(V2 + "set /old 1");
        assertEquals(4, run("get nowhere").exitCode());
    }

    @Test
    void everyLineIsV3WithoutTheV2Api() throws Exception {
        start(ETCD_2, "--enable-v2=false");
        assertEquals("", ok("get nowhere"));
        assertEquals("", ok("get nowhere --debug"));
        assertTrue(ok("member list").contains(", started, m1, "));
        assertEquals("", ok("lock job sh -c true"));
        ok("user add root:pw");
        ok("user grant root root");
        assertEquals("Authentication Enabled\n", ok("auth enable"));
        assertTrue(member.ok("--user root:pw auth status").startsWith("Authentication Status: true"));
    }

    @Test
    void watchOfANewKeyFollowsTheFirstWrite() throws Exception {
        start(ETCD_2);
        try (var v2 = new BackgroundCommand(env, "watch old");
                var v3 = new BackgroundCommand(env, "watch new")) {
            Eventually.await("both v2 watches", () -> stats().contains("\"watchers\":2"));
            member.ok("put new 1");
            v3.awaitOutput("PUT\nnew\n1\n");
            member.ok("put new 2");
            v3.awaitOutput("PUT\nnew\n1\nPUT\nnew\n2\n");
            ok(V2 + "set old 3");

            assertEquals(new CommandLine(0, "3\n", ""), v2.end());
        }
    }

    @Test
    void lockExcludesTheClientsOfBothApis() throws Exception {
        start(ETCD_2);
        Path ran = directory.resolve("ran");
        try (var holder = new BackgroundCommand(member.env(), "lock job")) {
            holder.awaitOutput("job/");
            try (var waiter = new BackgroundCommand(env, "lock job touch " + ran)) {
                Eventually.await("the second v3 key", () -> v3Keys() == 2);
                assertEquals("", ok(V2 + "ls /"));
                CommandLine refused = run(V2 + "lock -n job touch " + ran);
                assertEquals(new CommandLine(1, "", "gave up waiting: a v3 client has the lock job\n"), refused);
                assertFalse(Files.exists(ran));
                holder.terminate();

                assertEquals(0, waiter.end().exitCode());
                assertTrue(Files.exists(ran));
            }
        }
        try (var both = new BackgroundCommand(env, "lock job")) {
            both.awaitOutput("/locks/job/");
            String key = member.ok("get job/ --prefix --keys-only").strip();
            member.ok("lease revoke " + key.substring("job/".length()));

            assertTrue(
                    both.end().err().contains("lost the lock job: its lease"),
                    both.end().err());
        }
    }

    @Test
    void authEnableFollowsTheRootUserAndReportsAnOpenV2() throws Exception {
        start(ETCD_2);
        ok(V2 + "set /used 1");
        assertEquals(0, run("user add root --interactive=false", "pw\n").exitCode());
        ok("user grant-role root root");
        ok("user add ann:pw");
        assertEquals("ann\nroot\n", member.ok("user list"));

        CommandLine enabled = run("auth enable");
        assertEquals(1, enabled.exitCode());
        assertEquals(4, run("lock job true").exitCode());
        CommandLine ofV2 = run(V2 + "lock job true");
        assertTrue(ofV2.exitCode() == 0 && ofV2.err().startsWith("Warning: v3 denies access"), ofV2.toString());
        assertEquals("", enabled.out());
        assertTrue(enabled.err().contains("the v2 API is still open"), enabled.err());
        assertTrue(member.ok("--user root:pw auth status").startsWith("Authentication Status: true"));
    }

    @Test
    void linesOfBitnamisEntrypointCloseTheCluster() throws Exception {
        start(ETCD_2);
        ok("member list");
        assertTrue(ok("auth status").startsWith("Authentication Status: false"));
        assertEquals(0, run("user add root --interactive=false", "pw\n").exitCode());
        ok("user grant-role root root");
        assertEquals("Authentication Enabled\n", ok("auth enable"));

        assertEquals(4, run(V2 + "set /anonymous 1").exitCode());
        assertEquals(1, run("get anonymous").exitCode());
        env.put("ETCDCTL_USER", "root:pw");
        assertTrue(ok("member list").contains(", started, m1, "));
    }

    @Test
    void version36MakesEveryCommonLineV3() throws Exception {
        start("--compat=3.6", "--enable-v2=true");
        ok(V2 + "set /old 1");
        assertEquals("", ok("get /old"));
        assertEquals("1\n", ok(V2 + "get /old"));
    }

    @Test
    void emptyClusterOfVersion3GetsV3Users() throws Exception {
        start("--compat=3.5");
        assertTrue(ok("member list").contains(", started, m1, "));
        ok("user add root:pw");
        assertEquals("root\n", member.ok("user list"));
        assertEquals("Authentication Enabled\n", ok("auth enable"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--enable-v2=true", "--fleet-lock"})
    void flagThatAsksForV2KeepsAV2ScriptThere(String flag) throws Exception {
        start("--compat=3.5", flag);
        assertTrue(ok("member list").contains(": name=m1 "));
        ok("user add root:pw");
        assertEquals(new CommandLine(0, "Authentication Enabled\n", ""), run("auth enable"));
        ok(V2 + "-u root:pw role revoke guest --path /* --write");

        assertEquals(4, run(V2 + "set /anonymous 1").exitCode());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keyThatNeitherApiHasIsAnErrorWhileV2IsInUse(boolean gateway) throws Exception {
        start("--compat=3.5", "--enable-grpc-gateway=" + gateway);
        ok("put a b");
        ok(V2 + "set /other 1");

        assertEquals(4, run("get /flag").exitCode());
        assertEquals("a\nb\n", ok("get a"));
    }

    @ParameterizedTest
    @CsvSource({"lock job, lock job, /locks/job", "elect job a, elect job b, /elections/job"})
    void v3LineWaitsForAV2Holder(String first, String second, String entries) throws Exception {
        start(ETCD_2);
        try (var holder = new BackgroundCommand(env, first)) {
            holder.awaitOutput(entries);
            try (var waiter = new BackgroundCommand(withV3Variable(), second)) {
                Eventually.await("the second v2 entry", () -> v2Keys(entries) == 2);
                assertEquals(0, v3Keys());
                holder.terminate();
                waiter.awaitOutput("job/");
                ok(V2 + "rm --recursive " + entries);

                assertTrue(waiter.end().err().contains("session expired"));
            }
        }
    }

    @Test
    void v3LockAddsV2OnlyOnceThatIsInUse() throws Exception {
        start("--compat=3.6");
        assertEquals(new CommandLine(0, "", ""), run("lock job true"));
        assertEquals(4, run(V2 + "ls /locks").exitCode());
        try (var holder = new BackgroundCommand(member.env(), "lock job")) {
            holder.awaitOutput("job/");
            try (var waiter = new BackgroundCommand(withV3Variable(), "lock job")) {
                Eventually.await("the second v3 key", () -> v3Keys() == 2);
                ok(V2 + "set /used 1");
                holder.terminate();
                waiter.awaitOutput("job/");

                assertEquals(1, v2Keys("/locks/job"));
                assertEquals(0, waiter.terminate().exitCode());
                assertEquals(0, v2Keys("/locks/job"));
            }
        }
    }

    @Test
    void changeOfOneApiNamesTheOther() throws Exception {
        start(ETCD_2);
        ok(V2 + "user add root:two");
        ok(V2 + "auth enable");
        member.ok("--user root:two user add root:three");
        member.ok("--user root:two user grant-role root root");
        ok(V2 + "-u root:two role remove guest");
        ok("--user root:two auth enable");

        CommandLine lock = run("--user root:three lock job true");
        assertTrue(lock.exitCode() == 0 && lock.err().startsWith("Warning: v2 denies access"), lock.toString());
        assertTrue(run(V2 + "-u root:two user passwd root", "two\n").err().contains("v3's users are unchanged"));
        assertTrue(run("--user root:three user passwd root --interactive=false", "three\n")
                .err()
                .contains("v2's users are unchanged"));
        assertTrue(run("--user root:three auth disable").err().contains("v2 authentication is unchanged"));
        member.ok("--user root:two auth enable");
        assertTrue(run(V2 + "-u root:two auth disable").err().contains("v3 authentication is unchanged"));
    }

    @Test
    void usersOfAnEmptyClusterStayV2() throws Exception {
        start(ETCD_2);
        ok("user add root:pw");
        for (String line : List.of("role add root", "user grant-role root root")) {
            assertTrue(run(line).err().contains("ETCDCTL_API=2 etcdctl user remove root"), line);
        }
        CommandLine enabled = run("auth enable");
        assertEquals("Authentication Enabled\n", enabled.out());
        assertTrue(enabled.err().matches("(?s).*role remove guest.*auth disable.*user remove root.*"), enabled.err());
        assertEquals(1, run("put anonymous 1").exitCode());
        assertTrue(run("--user root:pw auth status").err().contains("enabled in v2"));

        ok(V2 + "-u root:pw auth disable");
        ok(V2 + "user remove root");
        List.of("user add root:pw", "role add root", "user grant-role root root", "auth enable")
                .forEach(member::ok);
        assertEquals(4, run(V2 + "set /anonymous 1").exitCode());
    }

    @Test
    void abbreviationsRunAndUnknownCommandsFail() throws Exception {
        start(ETCD_2);
        Path file = directory.resolve("backup.db");
        ok("snap save " + file);
        assertTrue(Files.exists(file));
        assertEquals("", ok("r list"));
        assertTrue(ok("help lease grant").startsWith("etcdctl lease grant: "));
        assertEquals(new CommandLine(3, "", "No help topic for 'delete'\n"), run("delete a --prefix"));
        assertEquals(new CommandLine(3, "", "No help topic for 'enabel'\n"), run("auth enabel"));

        env.put("ETCDCTL_API", "2");
        assertTrue(run("put a no").err().startsWith("Error: put is not a v2 command"));
        assertEquals(new CommandLine(0, "No help topic for 'bogus'\n", ""), run("bogus"));
    }

    // The lines of the tests cannot have timeouts, which would select an API. So both APIs are warmed up.
    private void start(String... flags) throws Exception {
        member = new LiveMember(directory.resolve("data"), flags);
        env.put("ETCDCTL_ENDPOINTS", member.url());
        member.ok("get none");
        run(V2 + "ls");
    }

    private Map<String, String> withV3Variable() {
        Map<String, String> variables = member.env();
        variables.remove("ETCDCTL_API");
        return variables;
    }

    private long v2Keys(String path) {
        return CommandLine.run(env, "", List.of("ls", path)).out().lines().count();
    }

    private long v3Keys() {
        return member.ok("get job/ --prefix --keys-only")
                .lines()
                .filter(line -> !line.isEmpty())
                .count();
    }

    private String stats() {
        try (var in = URI.create(member.url() + "/v2/stats/store").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String ok(String line) throws Exception {
        CommandLine result = run(line);
        assertEquals(0, result.exitCode(), line + ": " + result.err());
        return result.out();
    }

    private CommandLine run(String line) throws Exception {
        return run(line, "");
    }

    private CommandLine run(String line, String input) throws Exception {
        var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        try (var command = new BackgroundCommand(env, in, List.of(line.split(" ", -1)))) {
            return command.end();
        }
    }
}
