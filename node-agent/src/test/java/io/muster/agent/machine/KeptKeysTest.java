package io.muster.agent.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Existing keys stay valid.
@Tag("integration")
class KeptKeysTest {
    private static final String KEYS = "home/joe/.ssh/authorized_keys";
    private static final String SETS = KEYS + ".d/";

    @TempDir
    private Path scratch;

    private HomeDisk disk = new HomeDisk(Path.of(""));

    @BeforeEach
    void makeDisk() throws IOException {
        disk = HomeDisk.in(scratch);
        disk.folder("home/joe/.ssh");
    }

    @Test
    void keysThatWereThereBeforeTheFirstRunAreKeptAsASet() throws Exception {
        String old = "command=\"uptime\",no-pty ssh-rsa OLD joe's\r\n# by hand\nssh-rsa LAST";
        disk.file(KEYS, old);

        disk.authorize("ssh-ed25519 NEW");

        assertEquals(old, disk.read(SETS + "orig_authorized_keys"));
        assertEquals("ssh-ed25519 NEW\n" + old + "\n", disk.read(KEYS));
        assertInstanceOf(StepResult.Unchanged.class, disk.authorize("ssh-ed25519 NEW"));
    }

    @Test
    void aSetOfLengthZeroIsDisabledAndItsKeysDoNotComeBack() throws Exception {
        disk.folder(SETS);
        disk.file(SETS + "coreos-cloudinit", "");
        disk.file(SETS + "other", "ssh-rsa OTHER\n");
        disk.file(KEYS, "ssh-rsa OTHER\n");

        assertInstanceOf(StepResult.Skipped.class, disk.authorize("ssh-ed25519 REVOKED"));

        assertEquals("", disk.read(SETS + "coreos-cloudinit"));
        assertEquals("ssh-rsa OTHER\n", disk.read(KEYS));
    }

    @Test
    void aRunThatBrokeOffBeforeItKeptTheKeysIsMadeUpFor() throws Exception {
        disk.folder(SETS);
        disk.file(KEYS, "ssh-rsa OLD\n");

        disk.authorize("ssh-ed25519 NEW");

        assertEquals("ssh-ed25519 NEW\nssh-rsa OLD\n", disk.read(KEYS));
    }

    @Test
    void aUserWithoutAHomeGetsNoneInTheRoot() throws Exception {
        disk.write("etc/passwd", "joe:x:4321:4321:::/bin/sh\n");

        assertEquals(new StepResult.Refused("joe has no home"), disk.authorize("ssh-ed25519 NEW"));
    }
}
