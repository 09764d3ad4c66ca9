package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.FaultProxy;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.offline.NewCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ImportExportTest {
    private static final String JSON = """
            {
              "app" : {
                "empty" : { },
                "lock" : {
                  "/value" : "me",
                  "/ttl" : 100
                },
                "name" : "x"
              },
              "odd" : "yes: \\"no\\"\\n012 ☃ \uD83D\uDE00"
            }
            """;

    @AutoClose
    private final FaultProxy member = FaultProxy.start();

    @TempDir
    private Path directory;

    @Test
    void importWarnsOfInOrderKeysAboveTheIndex() throws IOException {
        Path file = Files.writeString(directory.resolve("queues.json"), """
                {"past": {"00000000000000000001": "a"}, "future": {"00000000000000000900": "b"}}""");

        var run = etcdctl("import", file.toString());

        assertTrue(run.err().startsWith("warning: /future has in-order keys above"), run.err());
        assertEquals(1, run.err().lines().count(), run.err());
    }

    @Test
    void exportSaysWhatIsThereButForWhatIsHidden() {
        fill();
        assertEquals(List.of(JSON.split("\n")), etcdctl("export").out().lines().toList());
        assertEquals("""
                /path: /app
                empty: {}
                lock:
                  /value: me
                  /ttl: 100
                name: x
                """, etcdctl("export", "--format=yaml", "/app").out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "yaml"})
    void importedKeysAreExportedAlike(String format) {
        fill();
        String file = directory.resolve("file." + format).toString();
        assertEquals(new CommandLine(0, "", ""), etcdctl("export", "--to", file));
        assertEquals("""
                + /copy/app/empty
                + /copy/app/lock
                + /copy/app/name
                + /copy/odd
                imported 4 keys, 0 already have their value
                """, etcdctl("import", file, "/copy").out());
        assertEquals(JSON, etcdctl("export", "/copy").out().replace("  \"/path\" : \"/copy\",\n", ""));
    }

    @Test
    void anExportIsItsOwnersAloneUnlessTheFileWasThere() throws IOException {
        fill();
        Path made = directory.resolve("new");
        Path shared = Files.writeString(directory.resolve("old"), "x".repeat(9999));
        Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rw-r--r--"));

        etcdctl("export", "--to", made.toString());
        etcdctl("export", "--to", shared.toString());

        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(made)));
        assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(shared)));
        assertEquals(JSON, Files.readString(shared));
    }

    @Test
    void exportWritesThroughALinkToANewFile() throws IOException {
        fill();
        Path target = directory.resolve("target");
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);

        etcdctl("export", "--to", link.toString());

        assertEquals(JSON, Files.readString(target));
    }

    @Test
    void dryRunChangesNothingAndSaysWhatWouldBe() throws IOException {
        member.keys.set("/a", "1");
        member.keys.set("/b", "1");
        long before = member.keys.writes();
        String file = file("file.yaml", "a: 1\nb: 2\nc: 0x3\n");
        assertEquals("""
                ~ /b
                + /c
                would import 2 keys, 1 already have their value
                """, etcdctl("import", "--dry-run", file).out());
        assertEquals(before, member.keys.writes());
        assertEquals(0, etcdctl("import", file).exitCode());
        assertEquals("0x3\n", etcdctl("get", "/c").out());
    }

    @Test
    void conflictsAreAllNamedBeforeAnythingIsChanged() throws IOException {
        member.keys.set("/a/b", "1");
        member.keys.set("/c", "1");
        long before = member.keys.writes();
        CommandLine refused =
                etcdctl("import", file("f.json", "{\"0\": \"new\", \"a\": \"1\", \"c\": {\"d\": \"1\"}}"));
        assertEquals(new CommandLine(1, "", """
                        /a: is a directory, but has a value in the file
                        /c: has a value, but is a directory in the file
                        no key was changed: remove these keys first
                        """), refused);
        assertEquals(before, member.keys.writes());
    }

    @Test
    void anImportThatIsCutShortSaysHowFarItCame() throws IOException {
        String file = file("f.json", "{\"a\": \"1\", \"b\": \"2\"}");
        member.answer("PUT /v2/keys/b", 503, "");
        CommandLine cut = etcdctl("import", file);
        assertEquals(4, cut.exitCode());
        assertEquals("+ /a\n", cut.out());
        assertTrue(
                cut.err()
                        .startsWith(
                                "stopped at /b: 1 of 2 keys are imported; run the same command again for the rest\n"),
                cut::err);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "x.json | {\"a\": null} | line 1: neither a text nor a mapping",
                "x.json | {\"a\": {\"b\": 1} | line 1: the document ends too early",
                "x.json | {\"a\": [1]} | line 1: neither a text nor a mapping",
                "x.json | {\"a\": 1, \"a\": 2} | line 1: Duplicate field 'a'",
                "x.json | {\"a\": 1} x | line 1: Unrecognized token 'x'",
                "x.json | {\"a/b\": 1} | /: 'a/b' cannot be the name of a key",
                "x.json | {\"a\": {\"/ttl\": 0}} | /a: '0' is no /ttl; give whole seconds, at least 1",
                "x.json | {\"a\": {\"/value\": \"1\", \"b\": \"1\"}} | /a: has a value, so it cannot contain keys",
                "x.yaml | a: | line 1: neither a text nor a mapping; write '' for an empty text",
                "x.yaml | a: &x {b: *x} | line 1: aliases are not understood; write it out",
                "x.yaml | {a: 1, a: 2} | line 1: 'a' is there twice",
            })
    void aFileThatMakesNoSenseIsRefusedWithItsPlace(String name, String text, String reason) throws IOException {
        CommandLine refused = etcdctl("import", file(name, text));
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains(reason), refused::err);
        assertEquals(0, member.keys.writes());
    }

    @Test
    void theJsonOfAnOriginalStoreIsImported() throws IOException {
        String file = file("store", """
                {"Root":{"Path":"/","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"0001-01-01T00:00:00Z","ACL":"",
                "Value":"","Children":{
                  "a":{"Path":"/a","CreatedIndex":1,"ModifiedIndex":1,"ExpireTime":"0001-01-01T00:00:00Z","ACL":"",
                    "Value":"1","Children":null},
                  "gone":{"Path":"/gone","ExpireTime":"2001-01-01T00:00:00Z","Value":"1","Children":null},
                  "_h":{"Path":"/_h","ExpireTime":"0001-01-01T00:00:00Z","Value":"","Children":{
                    "b":{"Path":"/_h/b","ExpireTime":"0001-01-01T00:00:00Z","Value":"2","Children":null},
                    "c":{"Path":"/_h/c","ExpireTime":"0001-01-01T00:00:00Z","Value":"3","Children":null}}}}},
                 "WatcherHub":{"EventHistory":{}},"CurrentIndex":3}
                """);
        assertEquals(
                "+ /a\n", etcdctl("import", "--dry-run", "--snap", file).out().replaceAll("would.*\n", ""));
        assertEquals(
                "+ /_h/b\n+ /a\nimported 2 keys, 0 already have their value\n",
                etcdctl("import", "--snap", file, "--hidden", "/_h/b").out());
        assertEquals(
                "+ /_h/c\nimported 1 keys, 2 already have their value\n",
                etcdctl("import", "--snap", file, "--hidden", "/_h/b", "--hidden", "/_h/c")
                        .out());
    }

    @Test
    void emptyExpirationInAStoreDumpMeansNoTtl() throws IOException {
        String file = file("store", "{\"Root\":{\"Children\":{\"a\":{\"ExpireTime\":\"\",\"Value\":\"1\"}}}}");

        assertEquals(0, etcdctl("import", "--snap", file).exitCode());
        assertEquals("1\n", etcdctl("get", "/a").out());
    }

    @Test
    void tooDeepStoreDumpIsRefused() throws IOException {
        String tree = "{\"Children\":{\"a\":".repeat(6000) + "{\"Value\":\"1\"}" + "}}".repeat(6000);
        CommandLine result = etcdctl("import", "--snap", file("store", "{\"Root\":" + tree + "}"));

        assertEquals(1, result.exitCode());
        assertTrue(result.err().contains("nested deeper than 500 levels"), result.err());
    }

    @Test
    void theKeysOfADataDirectoryAreImportedWithoutTheSettingsOfItsCluster() throws IOException {
        Store store = new Store(10);
        for (String key : List.of("/a", "/_h/b", "/_etcd/config")) {
            store.apply(new Entry(Instant.EPOCH, List.of(new Command.Set(Key.of(key), false, "1", null, false))));
        }
        Path data = directory.resolve("data");
        NewCluster.of("m1", "m1=http://127.0.0.1:2380", "token", List.of("http://127.0.0.1:2380"))
                .begin(data, null, store.image());
        assertEquals(
                "+ /_h/b\n+ /a\nimported 2 keys, 0 already have their value\n",
                etcdctl("import", "--data-dir", data.toString()).out());
    }

    private void fill() {
        member.keys.set("/app/name", "x");
        member.keys.set("/odd", "yes: \"no\"\n012 ☃ \uD83D\uDE00");
        member.keys.set("/_hidden", "x");
        etcdctl("mkdir", "/app/empty");
        etcdctl("set", "--ttl", "100", "/app/lock", "me");
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private CommandLine etcdctl(String... args) {
        return CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", member.url()), "", List.of(args));
    }
}
