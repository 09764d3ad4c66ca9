package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The v3 commands against a real member.
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class V3CommandsTest {
    private LiveMember member;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        member = new LiveMember(directory);
    }

    @AfterAll
    void stop() {
        member.close();
    }

    @Test
    void readsWritesAndDeletesRanges() {
        assertEquals("OK\n", member.ok("put kv/a 1"));
        long first = member.revision();
        assertEquals("OK\nkv/a\n1\n", member.ok("put kv/a 2 --prev-kv"));
        assertEquals(0, member.run("put kv/b", "two\nlines").exitCode());
        member.ok("put -- kv/c -1");

        assertEquals("kv/a\n1\n", member.ok("get kv/a --rev " + first));
        assertEquals("2\ntwo\nlines\n", member.ok("get kv/a kv/c --print-value-only"));
        assertEquals("kv/c\n\n", member.ok("--prefix get kv/ --keys-only --sort-by modify --order descend --limit 1"));
        assertEquals("\\x6b\\x76\\x2f\\x63\n\\x2d\\x31\n", member.ok("get kv/c --hex"));
        assertTrue(member.ok("get kv/ --prefix --count-only -wfields").endsWith("\"More\" : false\n\"Count\" : 3\n"));
        assertTrue(member.ok("get kv/a -w json --rev " + first)
                .endsWith("\"kvs\":[{\"key\":\"a3YvYQ==\",\"create_revision\":" + first + ",\"mod_revision\":" + first
                        + ",\"version\":1,\"value\":\"MQ==\"}],\"count\":1}\n"));
        assertEquals("kv/a\n2\n", member.ok("get kv/a --endpoints " + member.url() + ","));
        assertEquals("1\nkv/a\n2\n", member.ok("del kv/a --prev-kv"));
        assertEquals("2\n", member.ok("del --prefix kv/"));
    }

    @Test
    void streamPrintsWhatGetPrints() {
        for (int i = 0; i < 5; i++) {
            assertEquals(
                    0,
                    member.run("put streamed/" + i, String.valueOf(i).repeat(600_000))
                            .exitCode());
        }
        for (String flags :
                List.of("", " -w json", " --limit 3 -w fields", " --print-value-only", " --count-only -w fields")) {
            assertEquals(
                    member.ok("get --prefix streamed/" + flags), member.ok("get --prefix streamed/ --stream" + flags));
        }
        assertEquals("", member.ok("get streamed --stream"));
        assertEquals(
                1,
                member.run("get --prefix streamed/ --stream --order descend", "")
                        .exitCode());
        member.ok("del --prefix streamed/");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put bad v -w table        | 4   | table not supported as output format
            put bad v -w yaml         | 4   | unsupported output format "yaml"
            put bad two words         | 128 | unexpected argument "words"
            put bad                   | 128 | put command needs 1 argument and input from stdin
            put bad v --lease xyz     | 128 | bad lease ID (strconv.ParseInt: parsing "xyz": invalid syntax)
            put bad v --lease 1       | 1   | etcdserver: requested lease not found
            put bad v --prevkv        | 1   | unknown flag: --prevkv
            put bad v --cacert=       | 128 | empty string is passed to --cacert option
            put bad v --cert= --key=  | 128 | empty string is passed to --cert option
            put bad v --endpoints=,   | 128 | --endpoints names no member
            user add bad:             | 128 | empty password
            get bad --order up        | 4   | bad sort order up
            get a b --prefix          | 128 | too many arguments
            lease keep-alive --once 1 | 2   | etcdserver: requested lease not found
            lease revoke 1            | 1   | failed to revoke lease (etcdserver: requested lease not found)
            member remove 1           | 1   | etcdserver: member not found
            member add n http://h:1   | 128 | too many arguments, did you mean --peer-urls=http://h:1
            lease renew 1             | 1   | unknown command "renew" for "etcdctl lease"
            elect bad                 | 128 | no proposal argument but -l not set
            """)
    void errorsHaveEtcdctlsCodesAndChangeNothing(String line, int code, String message) {
        CommandLine result = member.run(line);

        assertEquals(code, result.exitCode(), result.err());
        assertTrue(result.err().startsWith("Error: " + message), result.err());
        assertEquals("", member.ok("get bad"));
    }

    @Test
    void transactionTakesQuotedBytesAndWindowsFiles() {
        String create = """
                \uFEFFcreate("txn/a b") = "0"

                put "txn/a b" "\\xff\\x00\\u00e9"

                del 'txn/a b'

                """.replace("\n", "\r\n");

        assertEquals(
                new CommandLine(3, "", "Error: EOF\n"), member.run("txn", create.substring(0, create.indexOf("del"))));
        assertEquals(new CommandLine(0, "SUCCESS\n\nOK\n", ""), member.run("txn", create));
        assertTrue(member.ok("get txn/ --prefix -w fields").contains("\"Value\" : \"\\xff\\x00\u00e9\"\n"));
        assertTrue(member.run("txn -w json", create).out().contains("[{\"Response\":{\"response_delete_range\":{"));
        assertEquals(3, member.run("txn", "\nput txn/a \"open\n\n\n").exitCode());
        assertEquals(3, member.run("txn", "mod(\"a\") == \"0\"\n\n\n\n").exitCode());
    }

    @Test
    void leaseLivesUntilItIsRevoked() throws Exception {
        String id = member.ok("lease grant 600").split(" ", -1)[1];
        member.ok("put lease/a 1 --lease " + id);

        assertTrue(member.ok("lease list").contains(id + "\n"));
        assertTrue(member.ok("lease timetolive --keys " + id).endsWith("s), attached keys([lease/a])\n"));
        assertTrue(member.ok("lease timetolive -w json " + id).endsWith(",\"granted-ttl\":600,\"keys\":null}\n"));
        assertEquals("lease " + id + " keepalived with TTL(600)\n", member.ok("lease keep-alive --once " + id));
        assertEquals("lease " + id + " revoked\n", member.ok("lease revoke " + id));
        assertEquals("lease " + id + " already expired\n", member.ok("lease timetolive " + id));
        assertEquals("lease " + id + " expired or revoked.\n", member.ok("lease keep-alive " + id));
        assertEquals("", member.ok("get lease/a"));
    }

    @Test
    void watchPrintsEventsAndRunsAProgram(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        long start = member.revision() + 1;
        member.ok("put watch/a 1");
        member.ok("del watch/a");
        String script = "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY >>$0; [ $ETCD_WATCH_VALUE = '\"1\"' ]";
        List<String> args =
                List.of("watch", "watch/", "--prefix", "--rev=" + start, "--", "sh", "-c", script, log.toString());

        CommandLine watch = CommandLine.run(member.env(), "", args);

        assertEquals("PUT\nwatch/a\n1\nDELETE\nwatch/a\n\n", watch.out());
        assertEquals("\"PUT\" \"watch/a\"\n\"DELETE\" \"watch/a\"\n", Files.readString(log));
        assertEquals(1, watch.exitCode());
        assertTrue(watch.err().endsWith("] error (exit status 1)\n"), watch.err());
    }

    @Test
    void watchEndsAtACompactedRevision() {
        member.ok("put compacted 1");
        member.ok("put compacted 2");
        long revision = member.revision();

        assertEquals("compacted revision " + revision + "\n", member.ok("compact " + revision));
        assertEquals(new CommandLine(5, "", """
                        watch was canceled (etcdserver: mvcc: required revision has been compacted)
                        Error: watch is canceled by the server
                        """), member.run("watch compacted --rev 1"));
    }

    @Test
    void interactiveWatchReportsProgress() throws Exception {
        var typed = new PipedOutputStream();
        try (var watch = new BackgroundCommand(member.env(), new PipedInputStream(typed), List.of("watch", "-i"))) {
            typed.write("watch typed\nprogress\n".getBytes(StandardCharsets.UTF_8));
            typed.flush();
            watch.awaitOutput("progress notify: ");
            member.ok("put typed 1");
            watch.awaitOutput("PUT\ntyped\n1\n");
            typed.close();

            assertEquals(3, watch.end().exitCode());
        }
    }

    @Test
    void lockPassesToTheNextContender() throws Exception {
        try (var first = new BackgroundCommand(member.env(), "lock --ttl 600 mutex")) {
            first.awaitOutput("mutex/");
            List<String> args = List.of("lock", "--ttl=600", "mutex", "--", "sh", "-c", "exit ${#ETCD_LOCK_KEY}");
            try (var second = new BackgroundCommand(member.env(), InputStream.nullInputStream(), args)) {
                Eventually.await("the second key", () -> keys("mutex/").size() == 2);
                int length = keys("mutex/").getLast().length();

                assertEquals(0, first.terminate().exitCode());
                assertEquals(new CommandLine(length, "", "Error: exit status " + length + "\n"), second.end());
            }
        }
        assertEquals(List.of(), keys("mutex/"));
    }

    @Test
    void lostLockEndsTheProgram() throws Exception {
        try (var lock = new BackgroundCommand(member.env(), "lock --ttl 6 lost sleep 600")) {
            Eventually.await("the key", () -> keys("lost/").size() == 1);
            member.run("lease revoke " + keys("lost/").getFirst().substring("lost/".length()));

            CommandLine result = lock.end();
            assertEquals(1, result.exitCode());
            assertTrue(result.err().matches("(?s).*Error: session (is )?expired\n"), result.err());
        }
    }

    @Test
    void observerSeesEachLeader() throws Exception {
        try (var observer = new BackgroundCommand(member.env(), "elect -l vote");
                var first = new BackgroundCommand(member.env(), "elect vote ann")) {
            observer.awaitOutput("\nann\n");
            try (var second = new BackgroundCommand(member.env(), "elect vote bob")) {
                Eventually.await("the second key", () -> keys("vote/").size() == 2);
                assertEquals("", second.out());
                first.awaitOutput("\nann\n");
                assertEquals(0, first.terminate().exitCode());
                second.awaitOutput("\nbob\n");
                observer.awaitOutput("\nbob\n");

                assertEquals(
                        first.out() + second.terminate().out(),
                        observer.terminate().out());
            }
        }
    }

    @Test
    void describesAndChangesTheCluster() {
        String id = member.ok("member list").split(",", -1)[0];
        assertTrue(
                member.ok("member list -w json --hex").contains("\"members\":[{\"ID\":\"" + id + "\",\"name\":\"m1\""));
        assertTrue(member.ok("endpoint status --cluster").startsWith(member.url() + ", " + id + ", 3.5.30, "));
        assertTrue(member.ok("endpoint health").startsWith(member.url() + " is healthy: "));
        assertTrue(member.ok("endpoint hashkv").matches(member.url() + ", \\d+\n"));
        assertEquals("Finished defragmenting etcd member[" + member.url() + "]\n", member.ok("defrag"));
        assertEquals("Leadership transferred from " + id + " to " + id + "\n", member.ok("move-leader " + id));

        String peer = "http://127.0.0.1:" + Ports.free();
        String added = member.ok("member add two --learner --peer-urls " + peer);
        String learner = added.split(" +", -1)[1];
        assertTrue(added.contains("\n\nETCD_NAME=\"two\"\n") && added.contains("two=" + peer), added);
        assertTrue(member.ok("member list").contains(learner + ", unstarted, , " + peer + ", , true\n"));
        assertEquals(1, member.run("member promote " + learner).exitCode());
        assertTrue(member.ok("member remove " + learner).contains(learner + " removed from cluster "));
    }

    @Test
    void writeIsNotRepeatedAfterItsConnectionBreaks() throws Exception {
        try (var relay = relay().muteAfter("unanswered");
                var put = new BackgroundCommand(
                        member.env(), "put once unanswered --endpoints " + relay.url() + "," + member.url())) {
            Eventually.await("the write", () -> !member.ok("get once").isEmpty());
            relay.breakConnections();

            assertEquals(1, put.end().exitCode());
            assertTrue(
                    put.end().err().endsWith("may or may not have been applied.\n"),
                    put.end().err());
            assertTrue(member.ok("get once -w fields").contains("\"Version\" : 1\n"));
        }
    }

    @Test
    void readAndUnsentWriteGoToTheNextEndpoint() throws Exception {
        assertEquals("OK\n", member.ok("put again 1 --endpoints 127.0.0.1:" + Ports.free() + "," + member.url()));
        try (var relay = relay().muteAfter("again");
                var get = new BackgroundCommand(
                        member.env(), "get again --endpoints " + relay.url() + "," + member.url())) {
            Eventually.await("the read", relay::isMuted);
            relay.breakConnections();

            assertEquals(new CommandLine(0, "again\n1\n", ""), get.end());
        }
    }

    @Test
    void watchResumesWithoutGapOrRepetition() throws Exception {
        String line = "watch resumed --rev " + (member.revision() + 1) + " --endpoints ";
        try (var relay = relay();
                var watch = new BackgroundCommand(member.env(), line + relay.url() + "," + member.url())) {
            member.ok("put resumed 1");
            watch.awaitOutput("1\n");
            relay.mute();
            member.ok("put resumed 2");
            relay.breakConnections();
            member.ok("put resumed 3");
            watch.awaitOutput("3\n");

            assertEquals("PUT\nresumed\n1\nPUT\nresumed\n2\nPUT\nresumed\n3\n", watch.out());
        }
    }

    private TcpRelay relay() throws IOException {
        return new TcpRelay(0, URI.create(member.url()).getPort());
    }

    private List<String> keys(String prefix) {
        return member.ok("get --keys-only --sort-by create --prefix " + prefix)
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }
}
