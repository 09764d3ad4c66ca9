package io.muster.agent.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cloudconfig.document.Bytes;
import io.muster.cloudconfig.plan.Plan;
import io.muster.cloudconfig.plan.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Links that a user has created in the path of a file that root writes.
@Tag("integration")
class UntrustedSymlinkTest {
    @TempDir
    private Path scratch;

    private HomeDisk disk = new HomeDisk(Path.of(""));

    @BeforeEach
    void makeDisk() throws IOException {
        disk = HomeDisk.in(scratch);
    }

    @Test
    void keysGoNowhereThroughALinkInTheHome() throws Exception {
        disk.link("home/joe/.ssh", "../../root");

        disk.authorize("ssh-ed25519 AAAA");

        assertEquals("secret", names("root"));
    }

    @Test
    void keysGoNowhereThroughALinkFurtherDown() throws Exception {
        disk.folder("home/joe/.ssh");
        disk.link("home/joe/.ssh/authorized_keys.d", "../../../root");

        disk.authorize("ssh-ed25519 AAAA");

        assertEquals("secret", names("root"));
        assertFalse(Files.exists(disk.path("home/joe/.ssh/authorized_keys")));
    }

    @Test
    void filesGoNowhereThroughALinkBelowAHome() throws Exception {
        disk.link("home/joe/conf", "../../root");

        disk.writeFile("/home/joe/conf/secret", "another\n");

        assertEquals("root's own\n", disk.read("root/secret"));
    }

    @Test
    void filesGoNowhereThroughALinkInAFolderThatAllMayWriteTo() throws Exception {
        Files.createDirectory(disk.path("tmp"));
        Files.setAttribute(disk.path("tmp"), "unix:mode", 01777);
        disk.link("tmp/conf", "../root");

        disk.writeFile("/tmp/conf/secret", "another\n");

        assertEquals("root's own\n", disk.read("root/secret"));
    }

    @Test
    void linksOfRootsGoOnWorking() throws Exception {
        Files.createDirectories(disk.path("disk2"));
        Files.move(disk.path("home"), disk.path("disk2/home"));
        Files.createSymbolicLink(disk.path("home"), Path.of("disk2/home"));
        Files.createDirectory(disk.path("run"));
        Files.createDirectory(disk.path("var"));
        Files.createSymbolicLink(disk.path("var/run"), Path.of("../run"));

        disk.authorize("ssh-ed25519 AAAA");
        disk.writeFile("/var/run/x", "x\n");

        assertEquals("ssh-ed25519 AAAA\n", disk.read("disk2/home/joe/.ssh/authorized_keys"));
        assertEquals(HomeDisk.JOE, disk.owner("disk2/home/joe/.ssh/authorized_keys"));
        assertTrue(Files.isRegularFile(disk.path("run/x")));
    }

    @Test
    void aHardLinkToAFileThatTheUserMayNotReadIsNotCopiedForHim() throws Exception {
        Files.setAttribute(disk.path("root/secret"), "unix:mode", 0600);
        disk.folder("home/joe/.ssh");
        Files.createLink(disk.path("home/joe/.ssh/authorized_keys"), disk.path("root/secret"));

        assertInstanceOf(StepResult.Refused.class, disk.authorize("ssh-ed25519 AAAA"));

        assertEquals("authorized_keys", names("home/joe/.ssh"));
    }

    @Test
    void aRefusalNamesTheLinkItsOwnerAndTheRemedyAndIsForetold() throws Exception {
        disk.link("home/joe/conf", "../../root");
        Step step = new Step.WriteFile("/home/joe/conf/x", Bytes.of("x"), 0644, null, "write_files[0]");
        RootMachine dryRun = new RootMachine(DryRunRoot.below(disk.disk()));

        StepResult result = disk.perform(step);

        assertEquals(
                new StepResult.Refused(
                        "/home/joe/conf/x: the link /home/joe/conf of user 4321 is not followed, because other"
                                + " users can change /home/joe; replace the link by its target, or use the path of the"
                                + " target"),
                result);
        assertEquals(result, dryRun.perform(step));
        assertEquals(Optional.empty(), dryRun.obstacle(new Plan(List.of(step), Optional.empty(), "")));
    }

    @Test
    void whatIsInTheWayInAHomeStopsNothingElse() throws Exception {
        disk.file("home/joe/.ssh", "");
        Step step = new Step.AuthorizeKeys("joe", "coreos-cloudinit", List.of("ssh-ed25519 AAAA"), "users[0]");
        RootMachine machine = new RootMachine(Root.at(disk.disk()));

        assertEquals(Optional.empty(), machine.obstacle(new Plan(List.of(step), Optional.empty(), "")));
        assertInstanceOf(StepResult.Refused.class, machine.perform(step));
    }

    private String names(String folder) throws IOException {
        try (Stream<Path> files = Files.list(disk.path(folder))) {
            return String.join(
                    " ",
                    files.map(file -> file.getFileName().toString()).sorted().toList());
        }
    }
}
