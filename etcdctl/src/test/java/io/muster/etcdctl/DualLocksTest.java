package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.Etcd2Signs;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `lock` and `elect` without `ETCDCTL_API`, on a dual cluster.
@Tag("integration")
class DualLocksTest {
    private final String url = "http://127.0.0.1:" + Ports.free();
    private final Map<String, String> bare = Map.of("ETCDCTL_ENDPOINTS", url);

    @TempDir
    private Path directory;

    private @Nullable RunningServer server;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "none, lock job, /locks/job/",
        "v2, lock job, /locks/job/",
        "v3, lock job, job/",
        "none, lock job --command-timeout=60s, job/",
        "none, elect job a, /elections/job/",
        "v2, elect job a, /elections/job/",
        "v3, elect job a, job/"
    })
    void nameIsHeldInBothApis(String data, String line, String printed) throws Exception {
        start(url);
        switch (data) {
            case "v2" -> assertEquals(0, v2("set a 1").exitCode());
            case "v3" -> assertEquals(0, v3("put a 1").exitCode());
            default -> {}
        }
        String rival = line.startsWith("lock") ? "lock -n job true" : "elect -n job b true";
        try (var holder = new BackgroundCommand(bare, line)) {
            holder.awaitOutput(printed);
            assertTrue(holder.out().startsWith(printed), holder.out());

            assertEquals(1, v3Contenders());
            assertTrue(v2(rival).err().startsWith("gave up waiting"));
            assertEquals(0, holder.terminate().exitCode());
        }
        assertEquals(0, v3Contenders());
        assertEquals(0, v2(rival).exitCode());
    }

    @Test
    void programOnANewClusterMakesAV3ClientWait() throws Exception {
        start(url);
        Path ran = directory.resolve("ran");
        try (var holder = new BackgroundCommand(bare, "lock job sleep 600")) {
            Eventually.await("the v3 key", () -> v3Contenders() == 1);
            try (var waiter = new BackgroundCommand(LiveMember.env(url), "lock job touch " + ran)) {
                Eventually.await("the second contender", () -> v3Contenders() == 2);
                assertFalse(Files.exists(ran));
                v2("rm --recursive /locks/job");

                assertEquals(4, holder.end().exitCode());
                assertEquals(0, waiter.end().exitCode());
                assertTrue(Files.exists(ran));
            }
        }
    }

    @Test
    void v2EntryOfAV3LockLeavesV2Unused() throws Exception {
        start(url);
        v3("put a 1");
        for (String line : List.of("lock job", "elect job a", "lock job")) {
            try (var holder = new BackgroundCommand(bare, line)) {
                holder.awaitOutput("job/");
                assertTrue(holder.out().startsWith("job/"), holder.out());
                assertTrue(run("member list").out().contains(", started, "));
                holder.terminate();
            }
        }
        enableV3Authentication();

        assertNotEquals(0, v2("set anonymous 1").exitCode());
        assertEquals(new CommandLine(0, "", ""), run("--user root:pw lock job true"));
    }

    @Test
    void v2LockKeepsV2Open() throws Exception {
        start(url);
        v3("put a 1");
        assertEquals(0, run("lock job true").exitCode());
        assertEquals(0, v2("lock job true").exitCode());
        enableV3Authentication();

        assertEquals(0, v2("lock job true").exitCode());
    }

    @Test
    void lockWaitsForAMemberBehindAPublishedPort() throws Exception {
        try (var waiter = new BackgroundCommand(bare, "lock job true")) {
            waiter.awaitError("waiting for a member");
            start("http://127.0.0.1:" + Ports.free());

            assertEquals(0, waiter.end().exitCode());
        }
    }

    @Test
    void v3LockOutlastsTheCommandTimeoutUnlessItIsSet() throws Exception {
        try (var waiter = new BackgroundCommand(bare, "--hex lock job true")) {
            assertEquals(1, run("--command-timeout=1s lock job true").exitCode());
            waiter.awaitError("waiting for a member");
            start(url);

            assertEquals(0, waiter.end().exitCode());
        }
    }

    @Test
    void v3LocksContinueWhenAuthenticationClosesV2() throws Exception {
        start(url);
        v3("put a 1");
        addRoot();
        String line = "--user root:pw lock --ttl 6 job";
        try (var holder = new BackgroundCommand(bare, line)) {
            holder.awaitOutput("job/");
            try (var waiter = new BackgroundCommand(bare, line + " true")) {
                waiter.awaitError("waiting for");
                assertEquals(0, v3("auth enable").exitCode());
                assertNotEquals(0, v2("ls /").exitCode());
                // This takes longer than the holder's entry would be trusted.
                assertEquals(0, run("--user root:pw lock other sleep 5").exitCode());
                Eventually.await("both v3 keys", () -> v3Contenders("--user root:pw ") == 2);

                assertEquals(0, holder.terminate().exitCode());
                assertEquals(0, waiter.end().exitCode());
            }
        }
    }

    @Test
    void v3LockRemovesOnlyEmptyV2Directories() throws Exception {
        start(url);
        v3("put a 1");
        try (var holder = new BackgroundCommand(bare, "lock jobs/a")) {
            holder.awaitOutput("jobs/a/");
            assertEquals(0, run("lock jobs/b/c true").exitCode());

            assertEquals("/locks/jobs/a\n", v2("ls /locks/jobs").out());
            assertEquals(0, holder.terminate().exitCode());
        }
        assertEquals(new CommandLine(0, "", ""), v2("ls /"));
        assertTrue(run("member list").out().contains(", started, "));
    }

    @Test
    void programOfAV2LockGetsTheV3Revision() throws Exception {
        start(url);
        Path seen = directory.resolve("seen");
        String script = "echo $ETCD_LOCK_REV $ETCD_LOCK_KEY >" + seen;

        assertEquals(
                0,
                CommandLine.run(bare, "", List.of("lock", "job", "sh", "-c", script))
                        .exitCode());
        assertTrue(Files.readString(seen).startsWith("2 /locks/job/"), Files.readString(seen));
    }

    @ParameterizedTest
    @CsvSource({"lock job", "--dial-timeout=10m lock job", "--dial-timeout=10m --command-timeout=10m elect job a"})
    void hungEndpointsDelayNoLock(String line) throws Exception {
        start(url);
        v3("put a 1");
        try (var hung = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String urls = ("http://127.0.0.1:" + hung.getLocalPort() + ",").repeat(3) + url;
            try (var holder = new BackgroundCommand(Map.of("ETCDCTL_ENDPOINTS", urls), line)) {
                holder.awaitOutput("job/");

                assertTrue(v2(line.endsWith("job") ? "lock -n job true" : "elect -n job b true")
                        .err()
                        .startsWith("gave up waiting"));
                assertEquals("", holder.terminate().err());
            }
        }
    }

    @Test
    void v3LockFailsIfV2DoesNotRespond() throws Exception {
        start(url);
        Path ran = directory.resolve("ran");
        try (var proxy = new MemberListFault(url)) {
            CommandLine result = run("--endpoints=" + proxy.url() + " --command-timeout=3s lock job touch " + ran);

            assertTrue(result.err().contains("cannot tell whether a v2 client holds job"), result.toString());
            assertEquals(1, result.exitCode());
            assertFalse(Files.exists(ran));
        }
    }

    @Test
    void v2LockWithoutAMemberListHoldsV3() throws Exception {
        start(url);
        try (var proxy = new MemberListFault(url);
                var holder = new BackgroundCommand(bare, "--no-sync --endpoints=" + proxy.url() + " lock job")) {
            holder.awaitOutput("/locks/job/");

            assertEquals(1, v3Contenders());
            assertEquals(0, holder.terminate().exitCode());
        }
    }

    private void start(String advertised) throws Exception {
        String peer = "http://127.0.0.1:" + Ports.free();
        server = RunningServer.start(ServerConfig.parse(
                List.of(
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + advertised,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer),
                Map.of(Etcd2Signs.PROGRAM, "etcd")));
        Eventually.await("v3", () -> v3("get none").exitCode() == 0);
        Eventually.await("published client URLs", () -> v3("member list").out().contains(advertised));
    }

    private void enableV3Authentication() {
        addRoot();
        assertEquals(0, v3("auth enable").exitCode());
    }

    private void addRoot() {
        for (String line : List.of("user add root:pw", "user grant-role root root")) {
            assertEquals(0, v3(line).exitCode(), line);
        }
    }

    private long v3Contenders() {
        return v3Contenders("");
    }

    private long v3Contenders(String options) {
        return v3(options + "get job/ --prefix --keys-only")
                .out()
                .lines()
                .filter(line -> !line.isEmpty())
                .count();
    }

    private CommandLine run(String line) throws Exception {
        try (var command = new BackgroundCommand(bare, line)) {
            return command.end();
        }
    }

    private CommandLine v2(String line) {
        return CommandLine.run(Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", url), "", List.of(line.split(" ", -1)));
    }

    private CommandLine v3(String line) {
        return CommandLine.run(LiveMember.env(url), "", List.of(line.split(" ", -1)));
    }
}
