package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StockMachineBootTest extends BootFixture {
    private static final String KEYS = "ssh_authorized_keys: [ssh-rsa AAAA a]\n";

    @BeforeEach
    void install() throws IOException {
        write(
                "etc/passwd",
                "core:x:500:500::/home/core:/bin/bash\nops.1:x:1000:1000::/:/bin/sh\nweb:x:1001:1001::/none:/bin/sh\n");
        write("etc/group", "sudo:x:27:ops.1\n");
        write("etc/sudoers", "%sudo ALL=(ALL:ALL) ALL\n");
    }

    @Test
    void coreGetsSudoOnlyWithALogin() throws Exception {
        bootFromDrive("users: [{name: core, passwd: '*'}]\n");
        assertFalse(exists("etc/sudoers.d"));

        bootFromDrive(KEYS);
        assertEquals("ssh-rsa AAAA a\n", read("home/core/.ssh/authorized_keys"));
        assertEquals("core ALL=(ALL:ALL) NOPASSWD: ALL\n", read("etc/sudoers.d/muster-core"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"core ALL=/bin/ls", "web, core ALL=(ALL) ALL", "%core ALL=/bin/ls", "User_Alias OPS = core"})
    void ownSudoRuleWins(String rule) throws Exception {
        bootFromDrive(KEYS);
        write("etc/sudoers.d/local", rule + "\n");

        assertEquals(BootReport.APPLIED, boot().state());
        assertFalse(exists("etc/sudoers.d/muster-core"));
    }

    @Test
    void otherUsersNeedTheGroupSudo() throws Exception {
        bootFromDrive("users: [{name: ops.1, groups: [sudo]}, {name: web, groups: [sudo]}]\n");

        assertEquals("#1000 ALL=(ALL:ALL) NOPASSWD: ALL\n", read("etc/sudoers.d/muster-1000"));
        assertFalse(exists("etc/sudoers.d/muster-web"));
    }

    @Test
    void keysWithoutAHomeAreAFailure() throws Exception {
        assertEquals(
                BootReport.FAILED,
                bootFromDrive("users: [{name: web, " + KEYS.strip() + "}]\n").state());
    }

    @Test
    void appendKeepsTheFileAndHappensOnce() throws Exception {
        write("etc/fstab", "#b\na");
        bootFromDrive(
                "write_files: [{path: /etc/fstab, append: true, content: b}, {path: /etc/fstab, append: yes, content: c}]\n");
        boot();

        assertEquals("#b\na\nb\nc", read("etc/fstab"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"contents: x", "source: {uri: x}", "content: [x]"})
    void ignoredContentDoesNotEmptyTheFile(String key) throws Exception {
        write("etc/fstab", "kept");
        bootFromDrive("write_files: [{path: /etc/fstab, " + key + "}]\n");

        assertEquals("kept", read("etc/fstab"));
    }

    @Test
    void hostsKeepsOtherEntries() throws Exception {
        write("etc/hostname", "old\n");
        write("etc/hosts", "127.0.0.1\tlocalhost\n127.0.0.1 old\n10.0.0.5 db\n");
        bootFromDrive("hostname: web1\nmanage_etc_hosts: localhost\n");
        boot();

        assertEquals("127.0.0.1\tlocalhost\n127.0.0.1 web1\n10.0.0.5 db\n", read("etc/hosts"));
    }

    @Test
    void lostLocalhostIsRestored() throws Exception {
        write("etc/nsswitch.conf", "hosts: files dns\n");
        write("etc/hosts", "127.0.0.1 web1\n");
        bootFromDrive("hostname: web1\nmanage_etc_hosts: localhost\n");

        assertEquals("127.0.0.1 localhost\n127.0.0.1 web1\n::1 localhost\n", read("etc/hosts"));
    }

    @Test
    void detectedAddressIsStableUntilItDisappearsOrIsOverridden() throws Exception {
        bootFromDrive(MEMBER);
        interfaces = List.of("10.9.9.9", "10.0.0.7");
        boot();
        assertAdvertises("10.0.0.7");

        interfaces = List.of("10.0.0.8");
        boot();
        assertAdvertises("10.0.0.8");

        write("etc/environment", "COREOS_PRIVATE_IPV4=\"10.5.5.5\"\n");
        boot();
        assertAdvertises("10.5.5.5");
    }

    @Test
    void optionsOutliveBrokenUserDataButNotTheirRemoval() throws Exception {
        bootFromDrive(MEMBER);
        assertEquals(BootReport.FAILED, bootFromDrive("[").state());
        assertAdvertises("10.0.0.7");

        bootFromDrive("coreos: {fleet: {metadata: a=b}}\n");
        assertFalse(exists(DROP_IN));
    }

    @Test
    void bootWithoutUserDataEndsTheWait() throws Exception {
        assertEquals(BootReport.NO_USER_DATA, boot().state());
        assertEquals(3, Agent.run("status", "--wait", "--root=" + disk).exitCode());
    }

    @Test
    void ignitionConfigFailsUnlessIgnitionRan() throws Exception {
        write(DRIVE, "{\"ignition\": {\"version\": \"3.3.0\"}}");
        assertTrue(boot().message().contains("Ignition has not run"));

        write("etc/.ignition-result.json", "{}");
        assertEquals(BootReport.APPLIED, boot().state());
    }

    @Test
    void statusNamesTheOptionThatStopsTheMember() throws Exception {
        host.unit("etcd2.service", "inactive");

        BootReport report = bootFromDrive(
                "coreos: {etcd2: {initial-cluster-state: maybe}, units: [{name: etcd2.service, command: start}]}\n");

        assertEquals(BootReport.FAILED, report.state());
        assertTrue(report.message().contains("maybe"), report::message);
    }
}
