package io.muster.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryStoreTest {
    @TempDir
    private Path directory;

    // No mode may have the set-group-ID bit, which systemd's RestrictSUIDSGID refuses.
    @ParameterizedTest
    @CsvSource({
        "700, '', 700, 600",
        "755, '', 700, 600",
        "770, '', 770, 640",
        "2775, prod, 770, 640",
        "777, prod, 777, 644",
        "1777, '', 777, 644",
        "1777, prod, 700, 600"
    })
    void objectsAreSharedWithThoseWhoMayWriteToTheDirectory(String mode, String below, String folder, String file)
            throws IOException {
        Path share = Files.createDirectory(directory.resolve("share"));
        Files.setAttribute(share, "unix:mode", Integer.parseInt(mode, 8));
        Path root = share.resolve(below);
        open(root).put("t/f/1", _ -> {});

        assertEquals(
                List.of(folder, folder, file),
                List.of(mode(root.resolve("t")), mode(root.resolve("t/f")), mode(root.resolve("t/f/1"))));
    }

    @Test
    void aMemberNoticesThatTheFileSystemIsGoneAlsoAfterARestart() throws IOException {
        Path root = directory.resolve("mount");
        ObjectStore store = open(root);
        store.put("t/f/1", _ -> {});
        Files.move(root, directory.resolve("unmounted"));
        Files.createDirectory(root);

        for (ObjectStore each : List.of(store, open(root))) {
            assertFails("probably not mounted", () -> each.put("t/f/2", _ -> {}));
            assertFails("probably not mounted", () -> each.get("t/f/1", _ -> {}));
            assertFails("probably not mounted", each::folders);
        }
        try (Stream<Path> files = Files.list(root)) {
            assertEquals(List.of(), files.toList());
        }
        assertEquals(List.of(), open(directory.resolve("other")).folders());

        Files.createFile(root.resolve(DirectoryMark.NAME));
        store.put("t/f/2", _ -> {});
        assertEquals(List.of("t"), store.folders());
    }

    @Test
    void aNewMachineNoticesAMountThatIsConfiguredButMissing() throws IOException {
        Path first = directory.resolve("first share");
        Path second = directory.resolve("second");
        Files.writeString(directory.resolve("fstab"), """
            /dev/sda1 / ext4 defaults 0 1
            #server:/old %s/old nfs defaults 0 0
            server:/backup %s nfs nofail 0 0
            """.formatted(
                        directory, first.toString().replace(" ", "\\040")));
        Files.writeString(
                Files.createDirectories(directory.resolve("systemd/system")).resolve("second.mount"),
                "[Mount]\nWhere=" + second + "\n");

        assertFails(first + " is not mounted", () -> open(first.resolve("prod")).put("t/f/1", _ -> {}));
        assertFails(second + " is not mounted", open(second)::folders);
        assertTrue(Files.notExists(first));
        assertEquals(List.of(), open(directory.resolve("old")).folders());
    }

    private ObjectStore open(Path root) {
        return new DirectoryStore(
                root,
                DiskReserve.NONE,
                new DirectoryMark(root, Optional.of(directory.resolve("record")), new ExpectedMounts(directory)));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    private static void assertFails(String reason, Executable access) {
        String message = Reason.of(assertThrows(IOException.class, access));
        assertTrue(message.contains(reason), message);
    }
}
