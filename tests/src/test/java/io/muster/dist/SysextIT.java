package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.common.etcd.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The system extension and its Ignition example, on Debian's systemd.
@Tag("system")
@Tag("ci")
class SysextIT extends OnSystemdMachines {
    private static final Path EXAMPLE = Path.of(System.getProperty("muster.sources", ".."), "examples/flatcar.ign")
            .toAbsolutePath();
    private static final String UNITS = "/etc/systemd/system/";

    @TempDir
    private Path directory;

    @Test
    void ignitionAcceptsTheExample() throws IOException {
        // unpacked only: installing the package would change the initramfs
        Path ignition = Packed.download("ignition", directory);
        Command.run(directory, "dpkg-deb", "--extract", ignition.toString(), "unpacked");
        String validate =
                directory.resolve("unpacked/usr/bin/ignition-validate").toString();

        assertEquals(new Command(0, "", ""), Command.run(directory, validate, EXAMPLE.toString()));
    }

    @Test
    void mergedExtensionRunsTheMemberOfTheExample() throws IOException {
        // merged as a directory, because a container has no loop devices
        Command unpacked = Command.run(
                directory, "unsquashfs", "-d", "muster", Packed.once().sysext().toString());
        assertEquals(0, unpacked.exitCode(), unpacked.toString());
        // in a tar file, which keeps the links and times
        Command packed = Command.run(directory, "tar", "--owner=0", "--group=0", "-cf", "muster.tar", "muster");
        assertEquals(0, packed.exitCode(), packed.toString());
        Container machine = machines.bootStock();
        machine.copy(directory.resolve("muster.tar"), "/root/muster.tar");
        machine.shell("mkdir /etc/extensions && tar -C /etc/extensions -xf /root/muster.tar");
        // as systemd does at boot, except in a container
        machine.shell("mount --make-shared / && mount --make-shared /run");
        machine.shell("systemd-sysext merge && systemctl daemon-reload");
        assertEquals("usr", machine.shell("ls /etc/extensions/muster"));
        assertEquals(
                "",
                machine.shell(
                        "ls /usr/bin /usr/lib/systemd/system | grep -E 'etcdctl|locksmith|cloudinit|etcd-member|muster-boot' || true"));
        machine.shell("systemctl start fleet.socket discovery-server.socket");
        String url = machine.shell("curl -sf http://127.0.0.1:8087/new?size=1");
        String token = "http://127.0.0.1:8087" + url.substring(url.lastIndexOf('/'));

        writeSecret(machine);
        writeDropIns(
                machine,
                Files.readString(EXAMPLE)
                        .replace("http://discovery.example.com:8087/TOKEN", token)
                        .replace("CLUSTER_SIZE=3", "CLUSTER_SIZE=1"));
        machine.write(Map.of(UNITS + "coreos-metadata.service", """
                [Service]
                Type=oneshot
                ExecStart=sh -c 'mkdir -p /run/metadata; echo COREOS_EC2_IPV4_LOCAL=127.0.0.5 >/run/metadata/flatcar'
                """));
        machine.shell("systemctl daemon-reload && systemctl start multi-user.target");

        machine.await("/usr/lib/muster/bin/etcdctl set /greeting hello", "hello"::equals);
        GatewayCheck.put(machine);
        GatewayCheck.get(machine);
        machine.await("curl -s " + token, registered -> registered.contains("https://127.0.0.5:2380"));
        machine.shell("systemctl start etcd fleet");
        machine.await("su core -c 'fleetctl list-machines --no-legend' | wc -l", "1"::equals);
        assertEquals(machine.shell("fleetd --version"), machine.shell("/usr/bin/fleet --version"));
        // fails unless the class-data archive still matches the jars
        machine.shell("MUSTER_JAVA_OPTS=-Xshare:on etcd2 --version");
    }

    /// As Ignition does, which leaves the file to root.
    private static void writeSecret(Container machine) throws IOException {
        JsonNode file = new ObjectMapper().readTree(EXAMPLE.toFile()).at("/storage/files/1");
        String path = file.path("path").asText();
        machine.write(Map.of(
                path,
                file.at("/contents/source")
                        .asText()
                        .replace(
                                "data:,SECRET",
                                ClusterSecret.generate(new SecureRandom()).reveal())));
        machine.shell("chmod %o %s".formatted(file.path("mode").asInt(), path));
    }

    private static void writeDropIns(Container machine, String config) throws IOException {
        for (JsonNode unit : new ObjectMapper().readTree(config).at("/systemd/units")) {
            for (JsonNode dropIn : unit.path("dropins")) {
                String path = UNITS + unit.path("name").asText() + ".d/"
                        + dropIn.path("name").asText();
                machine.write(Map.of(path, dropIn.path("contents").asText()));
            }
        }
    }
}
