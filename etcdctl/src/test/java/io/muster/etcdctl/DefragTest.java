package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.CommandFailure;
import io.muster.storage.Directories;
import io.muster.testing.OldData;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The defragmentation of a stopped member.
class DefragTest {
    @TempDir
    private Path directory;

    @Test
    void freesCompactedHistoryAndKeepsTheRest() throws Exception {
        Random random = new Random(1);
        byte[] bytes = new byte[256 << 10];
        String value = "";
        long revision;
        try (LiveMember member = new LiveMember(directory)) {
            for (int i = 0; i < 30; i++) {
                random.nextBytes(bytes);
                value = Base64.getEncoder().encodeToString(bytes);
                assertEquals("OK\n", member.run("put key", value).out());
            }
            revision = member.revision();
        }
        // The stop has written the history to disk.
        try (LiveMember member = new LiveMember(directory)) {
            member.ok("compaction " + revision);
        }
        Path store = data().resolve("member/v3");
        long before = size(store);

        etcdutl("defrag", "--data-dir", data().toString());

        assertTrue(size(store) < before / 4, size(store) + " of " + before + " bytes are left");
        assertEquals(new CommandLine(0, "", ""), defrag(data()));
        try (LiveMember member = new LiveMember(directory)) {
            assertEquals(revision, member.revision());
            assertEquals(value + "\n", member.ok("get key --print-value-only"));
        }
    }

    @Test
    void refusesARunningMemberAndALostStore() throws IOException {
        try (LiveMember member = new LiveMember(directory)) {
            member.ok("put key value");
            assertRefused(data(), "in use by a running member");
        }
        assertRefused(data().resolve("member"), "is inside a data directory");

        Directories.delete(data().resolve("member/v3"));
        assertRefused(data(), "member/v3 is missing or empty");
    }

    @Test
    void refusesADirectoryWithoutAMember() {
        assertRefused(directory, "has no member's data");
        assertRefused(directory.resolve("typo"), "has no member's data");
        assertFalse(Files.exists(directory.resolve("typo")));
        assertEquals(
                1,
                assertThrows(CommandFailure.class, () -> etcdutl("defrag"))
                        .code()
                        .number());
    }

    @Test
    void memberWithoutV3DataHasNothingToDefragment() throws IOException {
        new LiveMember(directory).close();

        assertEquals(
                new CommandLine(0, "", "Nothing to defragment: " + data() + " has no v3 store yet.\n"), defrag(data()));
    }

    @Test
    void leavesTheFilesOfEtcdToTheMigration() throws IOException {
        OldData.unpack(OldData.OF_ETCD_36, directory);
        Path etcd = directory.resolve("m");
        Path db = etcd.resolve("member/snap/db");
        Path copy = Files.copy(db, directory.resolve("copy"));
        long before = size(etcd);

        CommandLine result = defrag(etcd);

        assertEquals(0, result.exitCode());
        assertTrue(result.err().startsWith("Not defragmented: "), result.err());
        assertEquals(before, size(etcd));
        assertEquals(-1, Files.mismatch(db, copy));
        try (FileChannel file = FileChannel.open(db, StandardOpenOption.WRITE);
                var _ = file.lock()) {
            assertRefused(etcd, "in use by a running etcd");
        }
    }

    private static void assertRefused(Path dataDir, String cause) {
        CommandLine result = defrag(dataDir);
        assertEquals(1, result.exitCode(), result.toString());
        assertTrue(result.err().startsWith("Error: Failed to defragment etcd data[" + dataDir + "] ("), result.err());
        assertTrue(result.err().contains(cause), result.err());
    }

    private static CommandLine defrag(Path dataDir) {
        return CommandLine.run(Map.of("ETCDCTL_API", "3"), "", List.of("defrag", "--data-dir", dataDir.toString()));
    }

    private static void etcdutl(String... args) throws CommandFailure, InterruptedException {
        var out = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        var terminal = new Terminal(InputStream.nullInputStream(), out, out, Palette.ofProcess());
        assertEquals(0, Etcdutl.perform(List.of(args), terminal).number());
    }

    private Path data() throws IOException {
        try (Stream<Path> files = Files.walk(directory, 2)) {
            return files.filter(file -> Files.isDirectory(file.resolve("member")))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static long size(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
