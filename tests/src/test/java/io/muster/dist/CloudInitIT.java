package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stock machines with the real cloud-init form a cluster from the shipped example.
@Tag("system")
@Tag("ci")
class CloudInitIT extends OnSystemdMachines {
    private static final String FOR_CLOUD_INIT = """
            write_files:
              - path: /etc/fstab
                append: true
                content: |
                  tmpfs /mnt tmpfs noauto 0 0
              - path: /etc/app.conf
                content: initial
            """;

    @Override
    DebianRootFs system() {
        return DebianRootFs.CLOUD_INIT;
    }

    @Test
    void exampleFormsAClusterThatSurvivesReboots() throws IOException {
        String example = Files.readString(
                        Path.of(System.getProperty("muster.sources", ".."), "examples/cloud-init.yaml"))
                .replace("https://discovery.example.com/<token>", machines.newToken(machines.startDiscovery(), 3))
                .replace("<secret>", ClusterSecret.generate(new SecureRandom()).reveal())
                .replace("https://packages.example.com", servePackage());
        String template = "## template: jinja\n"
                + example.replace(" etcd2:\n", " etcd2:\n          name: {{ v1.instance_id }}\n");

        List<Container> members = SystemdMachines.bootAll(3, number -> switch (number) {
            case 1 -> machines.bootWithoutPackage(1, machines.noCloudSeed(1, example));
            case 2 -> machines.bootWithoutPackage(2, driveForBoth(2, withTopLevelSection(example) + FOR_CLOUD_INIT));
            default -> machines.boot(3, machines.noCloudSeed(3, template));
        });
        Container plain = members.get(0);
        Container withDrive = members.get(1);
        RebootCheck.awaitCluster(members);

        plain.shell("cloud-init schema --system");
        assertEquals("600 root", plain.shell("stat -c '%a %U' /run/muster/coreos.yaml"));
        assertEquals("configdrive", withDrive.shell("cloud-id"));
        String list = RebootCheck.memberList(plain);
        assertTrue(list.contains("peerURLs=https://" + machines.address(2) + ":2380"), list);
        assertTrue(list.contains("name=i-3 peerURLs=https://" + machines.address(3) + ":2380"), list);
        assertEquals(
                plain.shell("cat /etc/fstab") + "\ntmpfs /mnt tmpfs noauto 0 0", withDrive.shell("cat /etc/fstab"));
        assertEquals("", withDrive.shell("find /etc/sudoers.d /home/core -name 'muster-*' -o -name authorized_keys"));
        assertFalse(plain.shell("node-agent plan --from-cloud-init").contains("change "));
        withDrive.shell("echo edited >/etc/app.conf");

        RebootCheck.runAllAtOnce(machines, members);

        assertEquals("edited", withDrive.shell("cat /etc/app.conf"));
    }

    /// The example with `coreos:` as a key of the document, as earlier releases shipped it.
    private static String withTopLevelSection(String example) {
        int start = example.indexOf("      coreos:\n");
        int end = example.indexOf("\n\n", start);
        return "#cloud-config\n" + example.substring(start, end).stripIndent() + example.substring(end);
    }

    private String servePackage() {
        Container server = machines.discovery();
        server.copy(Packed.once().debian(), "/srv/muster.deb");
        server.spawn("python3 -m http.server --directory /srv 8000");
        server.await("curl -s http://127.0.0.1:8000/", page -> page.contains("muster.deb"));
        return "http://" + machines.address(0) + ":8000";
    }

    /// A container has no block device, so the drive is a folder in the places where each program looks.
    private static Map<String, String> driveForBoth(int number, String userData) {
        Map<String, String> files = new HashMap<>();
        SystemdMachines.configDrive(number, userData).forEach((path, content) -> {
            files.put(path, content);
            files.put(path.replace("/media/configdrive", "/var/lib/cloud/seed/config_drive"), content);
        });
        return files;
    }
}
