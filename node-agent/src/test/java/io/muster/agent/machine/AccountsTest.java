package io.muster.agent.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountsTest {
    private static final int SHADOW = 42;

    @TempDir
    private Path folder;

    /// On Debian the group shadow reads hashes, so that programs without root rights can check passwords.
    @Test
    void systemFileKeepsItsMode() throws IOException, StepFailed {
        Path shadow = Files.createDirectory(folder.resolve("etc")).resolve("shadow");
        Files.writeString(shadow, "root:*:19000:0:99999:7:::\n");
        Files.setAttribute(shadow, "unix:mode", 0640);

        DryRunRoot dryRun = DryRunRoot.below(folder);
        new Accounts(dryRun).setPassword("core", "!");
        assertEquals(
                List.of("--- /etc/shadow", "+++ /etc/shadow", "(not shown: only its group may read it)"),
                dryRun.drain().getFirst().diff());

        new Accounts(Root.at(folder)).setPassword("core", "!");

        assertTrue(Files.readString(shadow).contains("core:!:"));
        assertEquals(0640, Root.mode(shadow));
    }

    @Test
    @Tag("integration")
    void systemFileKeepsItsGroup() throws IOException, StepFailed {
        Prerequisites.root();
        Path shadow = Files.createDirectory(folder.resolve("etc")).resolve("shadow");
        Files.writeString(shadow, "root:*:19000:0:99999:7:::\n");
        Files.setAttribute(shadow, "unix:mode", 0640);
        Files.setAttribute(shadow, "unix:gid", SHADOW);

        new Accounts(Root.at(folder)).setPassword("core", "!");

        assertTrue(Files.readString(shadow).contains("core:!:"));
        assertEquals(0640, Root.mode(shadow));
        assertEquals(SHADOW, Files.getAttribute(shadow, "unix:gid"));
    }

    @Test
    void whatACoreosHasIsMadeOnce() throws IOException, StepFailed {
        Accounts accounts = new Accounts(Root.at(folder));

        assertEquals(new Ownership(232, 248), accounts.parse("etcd:systemd-journal"));
        assertEquals(new Ownership(232, 232), accounts.parse("etcd:"));
        assertEquals(
                "root:x:0:root\ncore:x:500:\netcd:x:232:\nsystemd-journal:x:248:\n",
                Files.readString(folder.resolve("etc/group")));
        assertTrue(Files.isDirectory(folder.resolve("home/core")));
    }
}
