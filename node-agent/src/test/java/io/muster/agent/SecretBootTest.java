package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.LocalTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretBootTest extends BootFixture {
    private static final String FILE = "var/lib/muster-secret/cluster-secret";
    private static final String FLEET = "run/systemd/system/fleet.service.d/10-muster-tls.conf";

    private final String secret = ClusterSecret.generate(new SecureRandom()).reveal();
    private final String other = ClusterSecret.generate(new SecureRandom()).reveal();

    @Test
    void onlyOnePrivateFileGetsTheSecret() throws Exception {
        host.unit("etcd2.service", "inactive");
        bootFromDrive(document(secret));
        assertEquals("rw-------", mode(FILE));
        assertEquals("rwx------", mode("var/lib/muster-secret"));
        String commands = host.drain().toString();
        assertTrue(commands.contains("etcd2.service"), commands);
        assertFalse(commands.contains(secret));

        Files.delete(disk.resolve(DRIVE));
        Files.delete(disk.resolve(FLEET));
        boot();
        assertTrue(read(DROP_IN).contains("ETCD_CLUSTER_SECRET_FILE=/" + FILE));
        assertTrue(read(FLEET).contains("MUSTER_TLS_DIR=" + LocalTls.DEFAULT_DIRECTORY));
        try (Stream<Path> files = Files.walk(disk)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertEquals(file.endsWith(FILE), Files.readString(file).contains(secret), file::toString);
            }
        }
    }

    @Test
    void correctedSecretReplacesOneThatNeverWorked() throws Exception {
        bootFromDrive(document(other));
        Files.createDirectories(disk.resolve("var/lib/etcd2/proxy"));
        bootFromDrive(document(secret));
        assertEquals(secret + "\n", read(FILE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"var/lib/etcd2/member/identity", "var/lib/etcd2/proxy/cluster", "var/lib/muster/member-data"})
    void machineThatMayHaveJoinedKeepsItsSecret(String evidence) throws Exception {
        bootFromDrive(document(secret));
        write(evidence, "etcd2.service /not-mounted\n");
        BootReport report = bootFromDrive("coreos: {etcd2: {cluster-secret: " + other + "}}");
        assertEquals(secret + "\n", read(FILE));
        assertEquals(BootReport.APPLIED, report.state());
        assertTrue(report.json().contains("the file has another secret"), report::json);
    }

    @Test
    void rebootUndoesNoRotationEvenWithoutData() throws Exception {
        bootFromDrive(document(secret));
        write(FILE, other);
        boot();
        assertEquals(other, read(FILE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"var/lib/muster-secret", FILE + "/entry"})
    void nothingStartsIfTheSecretCannotBeSaved(String obstacle) throws Exception {
        host.unit("etcd2.service", "inactive");
        write(obstacle, "");
        assertEquals(BootReport.FAILED, bootFromDrive(document(secret)).state());
        assertEquals(List.of(), host.drain());
        assertFalse(exists(DROP_IN));
    }

    @Test
    void linkIsNotWrittenThrough() throws Exception {
        bootFromDrive(document(secret));
        write("etc/target", "");
        Files.delete(disk.resolve(FILE));
        Files.createSymbolicLink(disk.resolve(FILE), Path.of("../../../etc/target"));
        boot();
        assertEquals("", read("etc/target"));
    }

    @Test
    void planShowsNoSecret() throws Exception {
        write("etc/note", other);
        write("user-data", "#cloud-config\n" + document(secret) + "write_files: [{path: /etc/note, content: x}]");
        Agent plan =
                Agent.run("plan", "--root=" + disk, disk.resolve("user-data").toString());
        assertTrue(plan.output().contains("save the cluster secret"), plan::toString);
        assertFalse(plan.toString().contains("MUSTER1"), plan::toString);
        assertFalse(exists(FILE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"#cloud-config\n", "no header\n"})
    void copiesOfTheUserDataBecomePrivate(String header) throws Exception {
        String text = header + document(secret);
        Map<String, String> copies = Map.of(
                DRIVE,
                text,
                "var/lib/coreos-install/user_data",
                text,
                "var/log/cloud-init.log",
                "bad line: " + secret.substring(0, 60),
                "media/ovfenv/ovf-env.xml",
                "<a v='" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "'/>");
        for (var copy : copies.entrySet()) {
            writePublic(copy.getKey(), copy.getValue());
        }
        writePublic("var/log/cloud-init-output.log", "nothing");
        assertFalse(boot().json().contains("other users"));
        for (String path : copies.keySet()) {
            assertEquals("rw-------", mode(path), path);
        }
        assertEquals("rw-r--r--", mode("var/log/cloud-init-output.log"));
    }

    @Test
    void copiesThatStayReadableAreReported() throws Exception {
        writePublic(DRIVE, "#cloud-config\n" + document(secret));
        writePublic("srv/own", "#cloud-config\ncoreos: {etcd2: {cluster-secret: " + secret + "}}");
        write("proc/self/mounts", "/dev/sr0 /media/configdrive iso9660 ro 0 0\n");
        host.failing("mount", "permission denied");
        BootReport report = boot("--from-file=" + disk.resolve("srv/own"));
        assertEquals(BootReport.APPLIED, report.state());
        assertTrue(host.drain().contains("mount --bind -o ro /run/muster/private/%s /%<s".formatted(DRIVE)));
        assertEquals("rw-------", mode("run/muster/private/" + DRIVE));
        for (String path : List.of(DRIVE, "srv/own")) {
            assertTrue(report.json().contains("can read the cluster secret in /" + path), report::json);
        }
    }

    private void writePublic(String path, String text) throws IOException {
        write(path, text);
        for (Path at = disk.resolve(path); at != null && !at.equals(disk); at = at.getParent()) {
            Files.setAttribute(at, "unix:mode", Files.isDirectory(at) ? 0755 : 0644);
        }
    }

    private static String document(String value) {
        return "coreos: {etcd2: {cluster-secret: %s}, units: [{name: etcd2.service, command: start}]}\n"
                .formatted(value);
    }

    private String mode(String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(disk.resolve(path)));
    }
}
