package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.LocalTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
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

    private static String document(String value) {
        return "coreos: {etcd2: {cluster-secret: %s}, units: [{name: etcd2.service, command: start}]}\n"
                .formatted(value);
    }

    private String mode(String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(disk.resolve(path)));
    }
}
