package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.bytes.Utf8;
import io.muster.embedded.FaultProxy;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `import` restores whatever `export` wrote.
@Tag("integration")
class ExportRoundTripTest {
    private static final long SEED = Long.getLong("export.seed", 1);
    private static final Key APP = Key.of("/app");
    private static final List<String> PARTS = List.of(
            "a",
            "b c",
            "null",
            "~",
            "yes",
            "No",
            "on",
            "0x1F",
            "012",
            "1e3",
            "1_000",
            "1:30",
            ".inf",
            "2001-01-01",
            "<<",
            "=",
            "- ",
            "? ",
            ": ",
            ":",
            " #",
            "---",
            "...",
            "!!binary ",
            "&a",
            "*a",
            "|",
            ">",
            "{}",
            "[",
            "'",
            "\"",
            "\\",
            "%41",
            "+",
            ";",
            " ",
            "\t",
            "\n",
            "\r\n",
            "\0",
            "\033[1m",
            "\177",
            "\u0085",
            "\u00a0",
            "\u2028",
            "\ufeff",
            "\ufffd",
            "\uffff",
            "\\ufffd",
            "é",
            "\uD83D\uDE00",
            "/ttl",
            "/value",
            "/path");

    /// TTLs are multiples of this many seconds, so that the time a test takes does not change them.
    private static final long TTL_UNIT = 1000;

    @AutoClose
    private final FaultProxy from = FaultProxy.start();

    @AutoClose
    private final FaultProxy to = FaultProxy.start();

    @ParameterizedTest
    @ValueSource(strings = {"json", "yaml"})
    void randomKeysAreRestoredInPlace(String format) {
        Random random = new Random(SEED);
        put(APP, true, "", 700);
        fill(APP, 0, random);

        assertRestored(format);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "yaml"})
    void randomDocumentsAreReadAsWritten(String name) throws Exception {
        Random random = new Random(SEED);
        DocumentFormat format = DocumentFormat.of(name, "", DocumentFormat.JSON);
        for (int i = 0; i < 2000; i++) {
            Map<String, Object> document = Map.of(text(random), Map.of(text(random), text(random)));
            String written = format.write(document);
            assertEquals(document, DocumentFormat.guess(written).read(written), () -> "seed " + SEED + "\n" + written);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "yaml"})
    void largeValuesLongKeysAndDeepTreesAreRestored(String format) throws Exception {
        // Percent-encoded, this value would exceed the request limit.
        assertEquals(
                201, from.keys.submit(new V2Request("PUT", "/v2/keys/app/large", "value=" + "é".repeat(3_200_000))));
        assertEquals(201, put(APP.child("k".repeat(60_000)), false, "long", 0));
        assertEquals(201, put(APP.child("d/".repeat(999)), false, "deep", 500));

        // The launcher's stack size.
        FutureTask<Boolean> check = new FutureTask<>(() -> assertRestored(format), true);
        Thread.ofPlatform().stackSize(8 << 20).start(check);
        check.get();
        assertTrue(to.requests().stream().allMatch(request -> Utf8.encode(request).length < 6_500_000));
    }

    @Test
    void earlierExportsStillImport() {
        String yaml = "\uFEFFbanner: !!binary |-\r\n  G1sxbQ==\r\n";
        assertEquals(0, run(to, yaml, "import", "-").exitCode());
        assertEquals("\033[1m\n", run(to, "", "get", "/banner").out());
    }

    @Test
    void explicitTargetOverridesTheRecordedPath() {
        from.keys.set("/app/a", "1");
        String file = run(from, "", "export", "/app").out();
        assertEquals(0, run(to, file, "import", "-", "/").exitCode());
        assertEquals("/a\n", run(to, "", "ls").out());
    }

    @Test
    void importClearsATtlThatTheExportDoesNotHave() {
        from.keys.set("/app/dir/a", "1");
        run(to, "", "mkdir", "--ttl", "100", "/app");
        run(to, "", "mkdir", "--ttl", "100", "/app/dir");

        assertRestored("json");
    }

    @Test
    void hiddenKeysImportTwice() {
        String file = "{\"app\": {\"_empty\": {}, \"_a\": \"1\"}}";
        assertEquals(0, run(to, file, "import", "-").exitCode());
        assertEquals(
                "imported 0 keys, 1 already have their value\n",
                run(to, file, "import", "-").out());
    }

    @Test
    void bytesThatAreNotUtf8AreRefused() {
        from.keys.set("/app/raw", Utf8.decode(new byte[] {(byte) 0xff}));

        CommandLine refused = run(from, "", "export");
        assertEquals("1 ", refused.exitCode() + " " + refused.out());
        assertTrue(refused.err().startsWith("/app/raw: has bytes that are not UTF-8"), refused.err());
        assertTrue(run(from, "", "export", "--lossy").out().contains("\ufffd"));
    }

    private void assertRestored(String format) {
        CommandLine exported = run(from, "", "export", "--format", format, APP.path());
        assertEquals(0, exported.exitCode(), exported.err());
        CommandLine imported = run(to, exported.out(), "import", "-");
        assertEquals(0, imported.exitCode(), imported.err());
        Map<String, String> wanted = content(from);
        assertFalse(wanted.isEmpty());
        // Not assertEquals, whose message would be megabytes.
        assertTrue(wanted.equals(content(to)), "the keys differ; seed " + SEED);
    }

    private void fill(Key directory, int depth, Random random) {
        for (int i = depth == 0 ? 25 : random.nextInt(4); i > 0; i--) {
            Key key = directory.child(text(random).replace("/", "") + (random.nextBoolean() ? "" : i));
            if (!key.parent().equals(directory) || key.isHidden()) {
                continue;
            }
            boolean dir = depth < 4 && random.nextInt(3) == 0;
            put(key, dir, dir ? "" : text(random), random.nextInt(3) == 0 ? 1 + random.nextInt(9999) : 0);
            if (dir) {
                fill(key, depth + 1, random);
            }
        }
    }

    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(40) == 0 ? 600 : random.nextInt(5); i > 0; i--) {
            text.append(random.nextInt(6) == 0 ? "\n" : PARTS.get(random.nextInt(PARTS.size())));
        }
        return text.toString();
    }

    private int put(Key key, boolean dir, String value, int ttl) {
        return from.keys.submit(
                new Command.Set(key, dir, value, ttl == 0 ? null : Duration.ofSeconds(ttl * TTL_UNIT), false));
    }

    private static Map<String, String> content(FaultProxy member) {
        Map<String, String> content = new TreeMap<>();
        member.keys.root().nodes().forEach(node -> collect(node, content));
        return content;
    }

    private static void collect(Node node, Map<String, String> content) {
        content.put(
                node.key().path(), node.dir() + " " + Math.ceilDiv(node.ttlSeconds(), TTL_UNIT) + " " + node.value());
        for (Node child : node.nodes()) {
            collect(child, content);
        }
    }

    private static CommandLine run(FaultProxy member, String stdin, String... args) {
        return CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", member.url()), stdin, List.of(args));
    }
}
