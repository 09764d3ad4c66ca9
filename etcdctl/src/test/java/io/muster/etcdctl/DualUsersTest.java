package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.Etcd2Signs;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.users.UserCopies;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The steps of etcd 2's and etcd 3's guides to authentication, without `ETCDCTL_API`, on a dual cluster.
@Tag("integration")
class DualUsersTest {
    private static final String V2 = "--timeout=60s --total-timeout=60s ";

    private final String url = "http://127.0.0.1:" + Ports.free();

    @TempDir
    private Path directory;

    private RunningServer server;

    @BeforeEach
    void start() throws Exception {
        String peer = "http://127.0.0.1:" + Ports.free();
        server = RunningServer.start(ServerConfig.parse(
                List.of(
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer),
                Map.of(Etcd2Signs.PROGRAM, "etcd")));
        // Bare lines cannot have timeouts, which would select an API. So both APIs are warmed up.
        Eventually.await("v3", () -> v3("get none").exitCode() == 0);
        Eventually.await("published client URLs", () -> run(V2 + "ls", "").exitCode() == 0);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void stepsOfEtcd3CloseBothApis() throws Exception {
        ok("role add app", "user add root:pw", "user add app:first");
        assertEquals(0, run("user passwd app", "secret\n").exitCode());
        assertEquals("app\nroot\n", v3("user list").out());
        assertEquals("app\nroot\n", run(V2 + "user list", "").out());
        assertNotEquals(0, v3("user grant-role nobody app").exitCode());
        assertEquals("app\nroot\n", run(V2 + "user list", "").out());

        ok("role add root", "user grant-role root root", "role grant-permission app --prefix readwrite /app/");
        ok("user grant-role app app", "user add later:secret", "auth enable");

        assertEquals(0, v3("--user app:secret put /app/a 1").exitCode());
        assertNotEquals(0, v3("--user later:secret put /app/a 1").exitCode());
        assertNotEquals(0, v3("put /app/a 1").exitCode());
        assertNotEquals(0, run(V2 + "set /anonymous 1", "").exitCode());
    }

    @Test
    void firstV3WriteClosesV2AfterTheStepsThatBothGuidesHave() throws Exception {
        ok("user add root:pw");
        CommandLine enabled = run("auth enable", "");
        assertEquals("Authentication Enabled\n", enabled.out());
        assertTrue(enabled.err().contains("in v2 and v3"), enabled.err());
        assertTrue(v3("--user root:pw auth status").out().startsWith("Authentication Status: true"));
        assertNotEquals(0, v3("put a 1").exitCode());

        assertEquals(0, v3("--user root:pw put a 1").exitCode());
        assertNotEquals(0, run(V2 + "set /anonymous 1", "").exitCode());

        assertEquals(0, v3("--user root:pw auth disable").exitCode());
        assertEquals(0, v3("put a 2").exitCode());
        assertEquals("", run(V2 + "user list", "").out());
    }

    @Test
    void scriptForEtcd2LeavesNoFormerPasswordInV3() throws Exception {
        ok("user add root:pw", "auth enable", V2 + "set /guest 1");
        assertEquals(0, run(V2 + "-u root:pw user passwd root", "new\n").exitCode());
        assertNotEquals(0, v3("--user root:pw get a").exitCode());
        assertNotEquals(0, v3("get a").exitCode());
        assertEquals(0, v3("--user root:new get a").exitCode());

        CommandLine disabled = run(V2 + "-u root:new auth disable", "");
        assertTrue(disabled.err().contains("now disabled in v3 too"), disabled.err());
        ok("user add app:secret", V2 + "user remove root", V2 + "user remove app");
        assertEquals("", run(V2 + "user list", "").out());
        assertEquals("", v3("user list").out());
    }

    @Test
    void v2ChangesLeaveV3Closed() throws Exception {
        ok("user add root:pw", "auth enable", "-u root:pw user add joe:secret", "-u root:pw role add app");
        ok("-u root:pw role grant app --path /app/* --write", V2 + "set /guest 1");
        assertEquals(0, v3("--user root:pw put a 1").exitCode());
        ok(V2 + "-u root:pw auth disable");
        assertTrue(v3("--user root:pw auth status").out().startsWith("Authentication Status: true"));
        assertEquals("root\n", v3("--user root:pw user list").out());
    }

    @Test
    void v3ChangeKeepsAGuestRoleWithoutPermissions() throws Exception {
        ok("role add guest", "user add root:pw", "auth enable", "--user root:pw user add app:secret");
        ok("--user root:pw auth disable");
        assertNotEquals(0, run(V2 + "set /anonymous 1", "").exitCode());
    }

    // Most commands end the state in which all users are copies, so each kind comes first once.
    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5, 6, 9})
    void noCommandRemovesAnythingFromTheOtherApiSilently(int first) throws Exception {
        ok("user add root:pw", "user add app:secret", "role add app", "auth enable");
        List<String> lines = new ArrayList<>(commands());
        Collections.rotate(lines, -first);
        for (String line : lines) {
            boolean ofV3 = line.startsWith("--user");
            Set<String> before = protections(!ofV3);
            CommandLine result = ofV3 ? v3(line) : run(line, "");
            before.removeAll(protections(!ofV3));
            assertEquals(!before.isEmpty(), result.err().contains("both APIs"), line + " " + before + result.err());
            assertTrue(ofV3 || line.endsWith("auth disable") || !before.contains("auth"), line);
        }
    }

    private static List<String> commands() {
        return List.of(
                V2 + "-u root:pw user add joe:secret",
                V2 + "-u root:pw role grant app --path /app/* --write",
                V2 + "-u root:pw user remove app",
                V2 + "-u root:pw role remove app",
                V2 + "-u root:pw role remove guest",
                V2 + "-u root:pw auth disable",
                "--user root:pw user add ann:secret",
                "--user root:pw user delete app",
                "--user root:pw role delete app",
                "--user root:pw auth disable");
    }

    private Set<String> protections(boolean ofV3) {
        UserCopies now = UserCopies.of(((KeyspaceServer) server).view());
        Set<String> found = new TreeSet<>();
        (ofV3 ? now.v3().userNames() : now.v2().users().keySet()).forEach(name -> found.add("user " + name));
        (ofV3 ? now.v3().roleNames() : now.v2().roles().keySet()).forEach(name -> found.add("role " + name));
        if (ofV3 ? now.v3().enabled() : now.v2().enabled()) {
            found.add("auth");
        }
        return found;
    }

    @Test
    void theCommandOfDoctorClosesAnOpenV2() throws Exception {
        ok(V2 + "set /used 1");
        assertFalse(run("doctor", "").out().contains("v2 keys"));
        for (String line : List.of("user add root:pw", "auth enable")) {
            assertEquals(0, v3(line).exitCode());
        }
        String warning = run("doctor", "").out();
        assertTrue(warning.contains("v3 has authentication, but every client can write v2 keys"), warning);
        Matcher steps = Pattern.compile("ETCDCTL_API=2 etcdctl ([-a-z ]+[a-z])").matcher(warning);
        while (steps.find()) {
            assertTrue(run("doctor", "").out().contains(steps.group()));
            CommandLine step = run(V2 + steps.group(1), "pw\npw\n");
            assertEquals(0, step.exitCode(), step.err());
        }
        assertNotEquals(0, run(V2 + "set /anonymous 1", "").exitCode());
        assertFalse(run("-u root:pw doctor", "").out().contains("v2 keys"));
    }

    @Test
    void guestWriteDoesNotSeparateThePasswords() throws Exception {
        ok("user add root:pw", "auth enable", V2 + "set /guest 1");
        CommandLine changed = run("--user root:pw user passwd root --interactive=false", "new\n");
        assertEquals(new CommandLine(0, "Password updated\n", ""), changed);
        assertNotEquals(0, run(V2 + "-u root:pw user list", "").exitCode());
        ok(V2 + "-u root:new user list", "--user root:new auth disable", "put a 1");
    }

    @Test
    void removingTheGuestAsAdvisedKeepsV3Authentication() throws Exception {
        ok("user add root:pw", "auth enable", V2 + "-u root:pw role remove guest");
        ok("--user root:pw user add app:secret", "--user root:pw user grant-role app root");
        assertEquals(0, v3("--user app:secret put a 1").exitCode());

        // Only the removal of the guest protects v2's keys, so v3 must not undo it.
        ok("--user root:pw user delete app", "--user root:pw auth disable", V2 + "-u root:pw set /a 1");
        assertNotEquals(0, run(V2 + "get /a", "").exitCode());
    }

    @Test
    void v2ChangeKeepsTheAuthenticationOfV3Keys() throws Exception {
        ok("user add root:pw", "user add app:secret", "auth enable", V2 + "-u root:pw role remove guest");
        ok("--user root:pw put a 1", V2 + "-u root:pw user remove app");

        assertTrue(v3("--user root:pw auth status").out().startsWith("Authentication Status: true"));
        assertEquals("root\n", v3("--user root:pw user list").out());
    }

    @Test
    void v3DeletesTheCopiesThatV2Keeps() throws Exception {
        ok("user add root:pw", "user add app:secret", "role add app", "auth enable", V2 + "set /guest 1");
        ok("--user root:pw user delete app", "--user root:pw role delete app");
        assertEquals("root\n", run(V2 + "-u root:pw user list", "").out());
        assertEquals("guest\nroot\n", run(V2 + "-u root:pw role list", "").out());
        ok("--user root:pw auth disable", "put a 1");
    }

    @Test
    void removingASharedUserEndsItsAccessToBothApis() throws Exception {
        ok("user add root:pw", "user add a:secret", "user add b:secret", "role add app", "auth enable");
        ok(V2 + "set /guest 1", "--user root:pw user grant-role a root", V2 + "-u root:pw user grant b --roles app");

        ok(V2 + "-u root:pw user remove a", "--user root:pw user delete b");
        assertEquals("root\n", v3("--user root:pw user list").out());
        assertEquals("root\n", run(V2 + "-u root:pw user list", "").out());
    }

    @Test
    void passwdWarnsOfANamesakeBesideASharedUser() throws Exception {
        ok("user add root:pw", "auth enable", V2 + "set /guest 1");
        ok("--user root:pw user add joe:three", V2 + "-u root:pw user add joe:two");
        CommandLine ofV3 = run("--user root:pw user passwd joe --interactive=false", "new\n");
        assertTrue(ofV3.err().contains("v2's users are unchanged"), ofV3.err());
        CommandLine ofV2 = run(V2 + "-u root:pw user passwd joe", "new\n");
        assertTrue(ofV2.err().contains("v3's users are unchanged"), ofV2.err());
    }

    // As when a member of 0.3.0 serves the request, or the step in v3 fails.
    @Test
    void v3ChangeKeepsAuthenticationThatOnlyV2Has() throws Exception {
        ok("user add root:pw");
        ((KeyspaceServer) server).view().change(new AccessChange.Enable()).join();
        ok("--user root:pw role add app");
        assertNotEquals(0, v3("put a 1").exitCode());
    }

    @Test
    void missingKeyKeepsItsStatusAndNamesTheVariable() throws Exception {
        ok("put other 1");
        CommandLine missing = run("get nowhere", "");
        assertEquals(4, missing.exitCode());
        assertTrue(missing.err().contains("ETCDCTL_API=3"), missing.err());
    }

    @Test
    void getWarnsOfAKeyThatTheSharedAuthenticationHides() throws Exception {
        ok("user add root:pw", "auth enable", V2 + "set foo guest");
        assertEquals(0, v3("--user root:pw put foo root").exitCode());

        CommandLine read = run("get foo", "");

        assertEquals("guest\n", read.out());
        assertTrue(read.err().contains("v3 may have another of that name"), read.err());
    }

    private void ok(String... lines) throws Exception {
        for (String line : lines) {
            CommandLine result = run(line, "");
            assertEquals(0, result.exitCode(), line + ": " + result.err());
        }
    }

    private CommandLine run(String line, String input) throws Exception {
        var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        try (var command = new BackgroundCommand(Map.of("ETCDCTL_ENDPOINTS", url), in, List.of(line.split(" ", -1)))) {
            return command.end();
        }
    }

    private CommandLine v3(String line) {
        return CommandLine.run(LiveMember.env(url), "", List.of(line.split(" ", -1)));
    }
}
