package io.muster.agent.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Special files and folders in the place of a regular file, and the reverse.
@Tag("integration")
class ObstructionTest {
    private static final Step HOSTS =
            new Step.WriteFile("/etc/hosts", Bytes.of("127.0.0.1 a\n"), 0644, null, "manage_etc_hosts");

    @TempDir
    private Path scratch;

    private HomeDisk disk = new HomeDisk(Path.of(""));

    @BeforeEach
    void makeDisk() throws IOException {
        disk = HomeDisk.in(scratch);
    }

    @Test
    void aUsersFileWhereAFolderBelongsStopsOneStepAlone() throws Exception {
        disk.file("home/joe/conf", "mine\n");

        assertRefusedAlone("/home/joe/conf/x", "/home/joe/conf: is not a folder; move it away, or use another path");
        assertEquals("mine\n", disk.read("home/joe/conf"));
    }

    @Test
    void aUsersFolderWhereAFileBelongsStopsOneStepAlone() throws Exception {
        disk.folder("home/joe/conf");

        assertRefusedAlone("/home/joe/conf", "/home/joe/conf: is a folder; move it away, or use another path");
    }

    private void assertRefusedAlone(String path, String why) throws Exception {
        Step blocked = new Step.WriteFile(path, Bytes.of("x"), 0644, null, "write_files[0]");
        Plan plan = new Plan(List.of(blocked, HOSTS), Optional.empty(), "");
        RootMachine machine = new RootMachine(Root.at(disk.disk()));
        RootMachine dryRun = new RootMachine(DryRunRoot.below(disk.disk()));

        assertEquals(Optional.empty(), machine.obstacle(plan));
        assertEquals(new StepResult.Refused(why), dryRun.perform(blocked));
        assertEquals(new StepResult.Refused(why), machine.perform(blocked));
        assertInstanceOf(StepResult.Done.class, machine.perform(HOSTS));
    }

    @Test
    void aPipeIsReplacedOrRefusedButNeverRead() throws Exception {
        pipe("etc/hosts");
        pipe("etc/hostname");
        disk.folder("home/joe/.ssh");
        pipe("home/joe/.ssh/authorized_keys");
        RootMachine machine = new RootMachine(Root.at(disk.disk()));

        assertEquals("localhost", machine.state().hostname());
        assertInstanceOf(StepResult.Done.class, machine.perform(HOSTS));
        assertEquals(
                new StepResult.Refused(
                        disk.path("home/joe/.ssh/authorized_keys") + ": is not a regular file of at most 1 MiB"),
                disk.authorize("ssh-ed25519 AAAA"));
    }

    @Test
    void aFileWithoutAnEndIsNamed() throws Exception {
        endless("etc/hosts");
        RootMachine dryRun = new RootMachine(DryRunRoot.below(disk.disk()));
        assertInstanceOf(StepResult.Done.class, dryRun.perform(HOSTS));
        assertInstanceOf(StepResult.Done.class, disk.perform(HOSTS));

        endless("etc/environment");
        IOException failed = assertThrows(IOException.class, () -> new RootMachine(Root.at(disk.disk())).state());
        assertTrue(String.valueOf(failed.getMessage()).startsWith("/etc/environment: is larger than 16 MB"));
    }

    private void pipe(String name) throws IOException, InterruptedException {
        assertEquals(
                0,
                new ProcessBuilder("mkfifo", disk.path(name).toString()).start().waitFor());
    }

    /// A sparse file, which takes no room on the disk.
    private void endless(String name) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(disk.path(name).toFile(), "rw")) {
            file.setLength(1L << 40);
        }
        assertTrue(Files.isRegularFile(disk.path(name)));
    }
}
