package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import io.muster.testing.TestJvm;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;

/// The user that the servers in the container image run as: root as in etcd's image, or UID 10000 as in Muster 0.2.0's.
@Tag("system")
@Tag("machines")
class ContainerUserIT {
    private static final String HEALTH = "healthcheck >/dev/null 2>&1 && echo healthy";
    private static final String V3 = "ETCDCTL_API=3 /usr/local/bin/etcdctl --dial-timeout=60s --command-timeout=60s ";
    private static final String DATA = "/var/lib/etcd";

    private final GenericContainer<?> handle = DockerEngine.container(
                    DockerImages.container("container", Image.current().home()))
            .withNetworkMode("none")
            .withEnv(SystemdMachines.JAVA_OPTS, TestJvm.FAST_START)
            .withCommand("sleep", "infinity");
    private final Container container = new Container(handle, "container");

    @AfterEach
    void remove() {
        handle.stop();
    }

    /// kubeadm's static pod replaces the entrypoint with `etcd`, and mounts directories that only root may read.
    @Test
    void memberUsesFilesOfRoot() {
        handle.start();
        container.write(Map.of("/etcd.yml", "data-dir: " + DATA + "\n"));
        container.shell("bash -c 'umask 077; cat /etcd.yml >/secret.yml'");

        String pid = start("etcd --config-file=/secret.yml");
        assertEquals("OK", container.shell(V3 + "put key value"));

        assertEquals("0\n0", container.shell("stat -c %u /proc/" + pid + " " + DATA + "/member"));
        assertTrue(container.shell("cat /proc/" + pid + "/cmdline").startsWith("etcd\0"));
        assertTrue(container.shell("/usr/local/bin/etcdutl version").startsWith("etcdutl version"));
    }

    @Test
    void memberCreatesTheDataDirectoryOfTheTutorials() {
        handle.start();

        start("entrypoint /usr/local/bin/etcd --data-dir=/var/etcd/data");

        assertEquals("0", container.shell("stat -c %u /var/etcd/data/member"));
    }

    @Test
    void offlineCommandsNameAMissingPermission() {
        handle.start();
        start("bash -c 'umask 077; exec etcd --data-dir=/private/data'");

        for (String command : List.of("backup --backup-dir=/tmp/copy", "recover")) {
            String output = container.shell("ETCDCTL_API=2 setpriv --reuid=10000 --regid=10000 --clear-groups etcdctl "
                    + command + " --data-dir=/private/data 2>&1 || true");
            assertTrue(output.contains("cannot read /private: permission denied, because it belongs to root"), output);
        }
    }

    @Test
    void serversKeepTheUserOfEarlierImages() {
        handle.start();
        String earlier = start("setpriv --reuid=10000 --regid=10000 --clear-groups etcd --name=m1");
        container.shell(V3 + "put key value");
        container.shell("kill " + earlier);
        // The container's first process reaps no children.
        container.await("cat /proc/" + earlier + "/stat", stat -> stat.isEmpty() || stat.contains(") Z "));

        String member = start("entrypoint --name m1");
        assertEquals("value", container.shell(V3 + "get key --print-value-only"));
        assertEquals("10000", container.shell("stat -c %u /proc/" + member));

        String discovery = spawn("entrypoint discovery-server --addr=127.0.0.1:8087 --host=http://127.0.0.1:8087");
        container.await("HEALTH_ADDRESS=127.0.0.1:8087 " + HEALTH, "healthy"::equals);
        assertEquals("10000", container.shell("stat -c %u /proc/" + discovery));
    }

    private String start(String member) {
        String pid = spawn(member);
        container.await(HEALTH, "healthy"::equals);
        return pid;
    }

    private String spawn(String command) {
        return container.shell(command + " >/dev/null 2>&1 & echo $!");
    }
}
