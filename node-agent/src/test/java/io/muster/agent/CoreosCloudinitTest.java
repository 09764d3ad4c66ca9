package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.agent.machine.FakeCommandRunner;
import io.muster.agent.machine.Root;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CoreosCloudinitTest {
    @TempDir
    private Path directory;

    private final FakeCommandRunner host = new FakeCommandRunner();

    @Test
    void validateEndsWithOneForAnyFinding() throws IOException {
        String sound = Files.writeString(directory.resolve("sound"), "#cloud-config\nhostname: a\n")
                .toString();
        String odd = Files.writeString(directory.resolve("odd"), "#cloud-config\nhost: a\n")
                .toString();

        assertEquals(new Agent(0, "", ""), Agent.cloudinit("-validate", "-from-file", sound));
        Agent found = Agent.cloudinit("--validate=true", "--from-file=" + odd);
        assertEquals(1, found.exitCode());
        assertTrue(
                found.errors()
                        .matches(
                                "\\d{4}/\\d\\d/\\d\\d \\d\\d:\\d\\d:\\d\\d line 2: warning: unrecognized key \"host\"\n"),
                found.errors());
    }

    @Test
    void aCommandLineThatCannotBeReadEndsWithTwo() {
        assertEquals(2, Agent.cloudinit().exitCode());
        assertEquals(2, Agent.cloudinit("-from-file").exitCode());
        assertEquals(2, Agent.cloudinit("-oem", "nowhere").exitCode());
        assertEquals(
                2,
                Agent.cloudinit("-from-file", "x", "-convert-netconf", "redhat").exitCode());
        assertEquals(2, Agent.cloudinit("-frobnicate").exitCode());
        assertEquals(2, Agent.cloudinit("stray").exitCode());
    }

    @Test
    void aDriveIsAppliedUnderTheNamesThatTheFlagsSay() throws IOException {
        write("drive/openstack/latest/user_data", "#cloud-config\nssh_authorized_keys: [ssh-rsa A a]\n");
        write(
                "drive/openstack/latest/meta_data.json",
                "{\"hostname\":\"box\",\"public_keys\":{\"k\":\"ssh-rsa B b\"}}");

        Agent agent = apply(
                "-from-configdrive=" + directory.resolve("drive"), "-ssh-key-name", "mine", "--workspace", "/work");

        assertEquals(0, agent.exitCode(), agent.errors());
        assertEquals(List.of("hostnamectl set-hostname box"), host.drain());
        assertEquals(
                "ssh-rsa A a\nssh-rsa B b\n",
                Files.readString(directory.resolve("disk/home/core/.ssh/authorized_keys.d/mine")));
    }

    @Test
    void badUserDataLeavesTheMetaDataStandingAndFailureCanBeIgnored() throws IOException {
        write("drive/openstack/latest/user_data", "no header");
        write("drive/openstack/latest/meta_data.json", "{\"hostname\":\"box\"}");
        String drive = "-from-configdrive=" + directory.resolve("drive");

        assertEquals(1, apply(drive).exitCode());
        assertEquals(List.of("hostnamectl set-hostname box"), host.drain());
        assertEquals(0, apply(drive, "-ignore-failure").exitCode());
    }

    @Test
    void metaDataThatCannotBeReadChangesNothing() throws IOException {
        write("drive/openstack/latest/user_data", "#cloud-config\nhostname: a\n");
        write("drive/openstack/latest/meta_data.json", "{oops");

        Agent agent = apply("-from-configdrive=" + directory.resolve("drive"), "-ignore-failure");

        assertEquals(1, agent.exitCode());
        assertTrue(agent.errors().contains("; nothing was changed"), agent.errors());
        assertEquals(List.of(), host.drain());
    }

    /// An unattended boot must let an administrator log in, whatever else fails.
    @Test
    void whateverIsWrongAccountsAndKeysAreMade() throws IOException {
        String keys = "#cloud-config\nssh_authorized_keys: [ssh-rsa A a]\nusers: [{name: ann}]\nhostname: a\n";
        String drive = "-from-configdrive=" + directory.resolve("drive");
        List<List<String>> wrong = List.of(
                // errors, a file that cannot be written, meta-data and a network that cannot be read
                List.of(keys + "coreos: {update: {reboot-strategy: sometimes}}\n", "{}", ""),
                List.of(keys + "write_files: [{path: /x, owner: \"nosuch:root\"}]\n", "{}", ""),
                List.of(keys, "{oops", ""),
                List.of(keys, "{\"network_config\":{\"content_path\":\"/content/0\"}}", "debian"));
        write("drive/openstack/content/0", "iface eth0 inet static\n");
        write("disk/etc/passwd", "core:x:500:500::/home/core:/bin/bash\n");
        for (List<String> each : wrong) {
            write("drive/openstack/latest/user_data", each.getFirst());
            write("drive/openstack/latest/meta_data.json", each.get(1));
            Path home = Files.createDirectories(directory.resolve("disk/home/core"));
            Path authorized = home.resolve(".ssh/authorized_keys");
            Files.deleteIfExists(authorized);

            Agent agent = apply(drive, "-convert-netconf=" + each.getLast());

            assertEquals(1, agent.exitCode(), agent::toString);
            assertEquals(List.of("useradd --create-home -- ann", "chpasswd -e < ann:*"), host.drain(), agent::toString);
            assertTrue(Files.exists(authorized), agent::toString);
        }
    }

    @Test
    void aNameThatIsTooLongIsCutAtItsDomain() throws IOException {
        String label = "a".repeat(50);
        write("drive/openstack/latest/meta_data.json", "{\"hostname\":\"%s.c.project.internal\"}".formatted(label));
        assertEquals(0, apply("-from-configdrive=" + directory.resolve("drive")).exitCode());
        assertEquals(List.of("hostnamectl set-hostname " + label), host.drain());

        String file = write("long", "#cloud-config\nhostname: " + "b".repeat(70) + "\n");
        assertEquals(0, apply("-from-file", file).exitCode());
        assertEquals(List.of("hostnamectl set-hostname " + "b".repeat(63)), host.drain());
    }

    /// `status --wait` ends with the boot.
    @Test
    void aSystemThatCannotBeLookedAtIsReported() throws IOException {
        String file = write("sound", "#cloud-config\nhostname: a\n");
        write("disk/etc/environment", "");
        try (RandomAccessFile endless =
                new RandomAccessFile(directory.resolve("disk/etc/environment").toFile(), "rw")) {
            endless.setLength(1L << 40);
        }

        Agent agent = apply("-from-file", file, "--workspace", "/work");

        assertEquals(1, agent.exitCode());
        assertEquals(
                "coreos-cloudinit: cannot read the system: /etc/environment: is larger than 16 MB\n", agent.errors());
        BootReport report = new BootReportFile(Root.at(directory.resolve("disk")), "/work")
                .current()
                .orElseThrow();
        assertEquals(BootReport.FAILED, report.state());
        assertEquals("/etc/environment: is larger than 16 MB", report.message());
    }

    @Test
    void ignitionIsLeftToIgnition() throws IOException {
        String file = write("ignition", "{\"ignition\":{\"version\":\"2.0.0\"}}");

        Agent agent = apply("-from-file", file);

        assertEquals(0, agent.exitCode());
        assertEquals("Detected an Ignition config. Exiting...\nplan: nothing\n", agent.output());
        assertEquals(new Agent(0, "", ""), Agent.cloudinit("-validate", "-from-file", file));
    }

    @Test
    void aSystemWithoutSystemdIsRefused() throws IOException {
        String file = write("sound", "#cloud-config\n");
        TargetSystem bare = new TargetSystem(directory.resolve("bare"), host, "/work");

        Agent agent = Agent.run((args, out, err) -> CoreosCloudinit.run(args, out, err, bare), "-from-file", file);

        assertEquals(1, agent.exitCode());
        assertTrue(agent.errors().contains("this system does not run systemd"), agent.errors());
    }

    @Test
    void theVersionIsTheOriginalsAndOurs() {
        assertTrue(Agent.cloudinit("-version").output().startsWith("coreos-cloudinit 1.14.0 (muster "));
    }

    private Agent apply(String... args) throws IOException {
        Files.createDirectories(directory.resolve("disk/run/systemd/system"));
        TargetSystem target = new TargetSystem(directory.resolve("disk"), host, "/work");
        return Agent.run((words, out, err) -> CoreosCloudinit.run(words, out, err, target), args);
    }

    private String write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toString();
    }
}
