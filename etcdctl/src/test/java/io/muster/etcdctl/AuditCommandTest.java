package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.OldData;
import io.muster.testing.TestJvm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Searches lines of format 1, which later releases must still read.
class AuditCommandTest {
    @TempDir
    private Path root;

    private String ofB;

    @BeforeEach
    void writeFiles() throws IOException {
        String rotated = line("a", 1, 1, "ann", "KV/Put", "'keys':[{'action':'put','key':'/app/x','lease':'11'}]")
                + line("a", 2, 2, "ann", "KV/Put", "'keys':[{'action':'put','key':'/app/y','lease':'11'}]");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(root.resolve("audit.log.1.gz")))) {
            out.write(rotated.getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(
                root.resolve("audit.log"),
                line("a", 3, 4, "ann", "KV/Range", "'read':true,'keys':[{'action':'read','key':'/app/x'}]")
                        + line(
                                "a",
                                4,
                                5,
                                "",
                                "Lease/LeaseExpire",
                                "'details':{'lease':'11'},'keys':[{'action':'delete','key':'/app/x'}]")
                        + line(
                                        "a",
                                        5,
                                        7,
                                        "ann",
                                        "DELETE /v2/keys",
                                        "'keys':[{'action':'delete','key':'/app','recursive':true}]")
                                .replace("v3", "v2"));
        ofB = line("b", 1, 3, "bob", "KV/Put", "'keys':[{'action':'put','key':'/app/y'}]")
                + line(
                        "b",
                        2,
                        6,
                        "b\\u001b[2J\\n",
                        "KV/DeleteRange",
                        "'keys':[{'action':'delete','key':'/app/','rangeEnd':'/app0','deleted':1}]");
        Files.writeString(root.resolve("b.log"), ofB);
    }

    @Test
    void mergesMembersAndFindsRangesDirectoriesAndLeases() {
        CommandLine run =
                audit(Map.of(), "--key", "/app/x", root.resolve("audit.log").toString(), "-");

        assertEquals("""
                TIME                  MEMBER  CLIENT        ADDRESS   OPERATION          RESULT  REVISION  WHAT
                2030-01-31T14:00:01Z  a       ann           10.0.0.1  KV/Put             ok      1         put /app/x lease=11
                2030-01-31T14:00:05Z  a       -             10.0.0.1  Lease/LeaseExpire  ok      5         delete /app/x lease=11
                2030-01-31T14:00:06Z  b       "b\\x1b[2J\\n"  10.0.0.1  KV/DeleteRange     ok      6         delete prefix /app/ deleted=1
                2030-01-31T14:00:07Z  a       ann           10.0.0.1  DELETE /v2/keys    ok      7         delete /app recursive
                """, run.out());
        assertEquals("""
                Searched member a from 2030-01-31T14:00:01Z to 2030-01-31T14:00:07Z.
                Searched member b from 2030-01-31T14:00:03Z to 2030-01-31T14:00:06Z.
                Each member logs only the requests that it received, so search the files of all members.
                """, run.err());
    }

    @Test
    void marksAClaimAndACount() {
        ofB = line("b", 1, 3, "", "KV/Put", "'certificate':'edge','claimedCertificate':'billing','count':7");

        String out = audit(Map.of(), "--user", "billing", "-").out();
        assertTrue(out.contains(" edge (claims billing) ") && out.endsWith(" count=7\n"), out);
    }

    @Test
    void findsAKeyThatIsNotUtf8() throws IOException, InterruptedException {
        Path file = Files.writeString(
                root.resolve("binary.log"),
                line("a", 1, 1, "ann", "KV/Put", "'keys':[{'action':'put','key':'?','keyBase64':'/w=='}]"));
        // Java cannot pass such an argument.
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" \"$(printf '\\377')\"", "sh"));
        command.addAll(TestJvm.command(Etcdctl.class, "audit", file.toString(), "--key"));

        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, process.waitFor(), output);
        assertTrue(output.contains("KV/Put"), output);
    }

    @Test
    void filtersCombine() {
        assertEquals("2367", revisions("--key", "/app/y"));
        assertEquals("", revisions("--key", "/apple"));
        assertEquals("7", revisions("--key", "app/z/"));
        assertEquals("123567", revisions("--prefix", "/app/"));
        assertEquals("1247", revisions("--user", "ann", "--reads"));
        assertEquals("56", revisions("--prefix=", "--since=2030-01-31T15:00:04+01:00", "--until=2030-01-31T14:00:06Z"));
    }

    @Test
    void usesTheMembersVariableButNotThoseOfAConnection() {
        for (String api : List.of("", "2", "3")) {
            CommandLine run = audit(
                    Map.of(
                            "ETCDCTL_API",
                            api,
                            "ETCD_AUDIT_LOG",
                            root.resolve("b.log").toString(),
                            "ETCDCTL_KEY",
                            "key.pem",
                            "ETCDCTL_USER",
                            "root:password"),
                    "-w",
                    "json");
            assertEquals(2, run.out().lines().count(), run::toString);
        }
    }

    @Test
    void warnsIfTheFilterLooksLikeALogin() {
        String err = audit(Map.of(), "--user", "root:hunter2", "-").err();
        assertTrue(err.contains("audit needs no login") && !err.contains("hunter2"), err);
    }

    @Test
    void warnsOfJoinedFiles() throws IOException {
        ofB = Files.readString(root.resolve("audit.log")) + ofB;

        assertTrue(audit(Map.of(), "-").err().contains("Warning: the time in standard input goes back"));
    }

    @Test
    void refusesWhatItCannotSearch() throws IOException {
        String other =
                Files.writeString(root.resolve("other"), "hello\nnull\n{}\n").toString();
        Map.of(
                        List.of(root.resolve("missing").toString()), "missing",
                        List.of(other), "no audit lines",
                        List.of("--since", "yesterday", "-"), "\"yesterday\"",
                        List.of("--key", "a", "--prefix", "b", "-"), "either")
                .forEach((args, message) -> {
                    CommandLine run = audit(Map.of(), args.toArray(String[]::new));
                    assertNotEquals(0, run.exitCode(), run::toString);
                    assertTrue(run.err().contains(message), run::toString);
                });
    }

    @Test
    void findsDeletionsInTheLogOf040() throws IOException {
        OldData.unpack(OldData.OF_2F971807, root.resolve("0.4.0"));
        String log = root.resolve("0.4.0/audit.log").toString();

        assertEquals(
                List.of("2027-01-04T22:09:44.800Z old - 127.0.0.1 DELETE /v2/keys ok 34 delete /app/gone"),
                deletions("/app/gone", log));
        assertEquals(
                List.of("2027-01-04T22:09:45.794Z old - 127.0.0.1 KV/DeleteRange ok 6 delete /gone deleted=1"),
                deletions("/gone", log));
    }

    private List<String> deletions(String prefix, String log) {
        CommandLine run = audit(Map.of(), "--prefix", prefix, log);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out()
                .lines()
                .filter(line -> line.contains(" delete "))
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    private String revisions(String... filters) {
        String[] args = Stream.concat(Stream.of(filters), Stream.of("-w", "json", root.toString()))
                .toArray(String[]::new);
        return audit(Map.of(), args).out().replaceAll(".*\"revision\":(\\d+).*\n", "$1");
    }

    private CommandLine audit(Map<String, String> env, String... args) {
        return CommandLine.run(
                env, ofB, Stream.concat(Stream.of("audit"), Stream.of(args)).toList());
    }

    private static String line(String member, int sequence, int second, String user, String operation, String rest) {
        return """
                {'format':1,'time':'2030-01-31T14:00:0%dZ','member':'%s','memberId':'%s','sequence':%d,'user':'%s',\
                'address':'10.0.0.1','api':'v3','operation':'%s',%s,'revision':%d,'result':'ok'}
                """.formatted(second, member, member, sequence, user, operation, rest, second)
                .replace('\'', '"');
    }
}
