package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.testing.Prerequisites;
import io.muster.testing.S3Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Destroys every machine of a cluster under writes, and boots new ones with the same user-data, from the manual.
@Tag("system")
@Tag("machines")
class TotalLossIT extends OnSystemdMachines {
    private static final int SIZE = 3;
    private static final Duration DEFAULT_LAG = Duration.ofSeconds(10);
    private static final String DATA = "cd /var/lib/etcd2/member && cat wal/* | sha256sum";
    // A busy machine exceeds the default timeout of one second, and a pipe would hide that failure.
    private static final String IDENTITY =
            RebootCheck.ETCDCTL + " member list >/tmp/members && sed 's/ isLeader.*//' /tmp/members | sort";

    @TempDir
    private Path directory;

    @Test
    void newMachinesRestoreTheClusterAndAnOldOneStaysOut() throws IOException {
        Prerequisites.program("weed");
        Path haproxy = Prerequisites.program("haproxy", "haproxy");
        try (S3Server s3 = new S3Server(directory)) {
            var workstation = new Workstation(machines);
            String userData = workstation.userDataWith(additions(s3));
            MachinesS3.share(s3, machines);
            s3.awaitReady();
            List<Container> old = SystemdMachines.bootAll(SIZE, number -> boot(number, userData, s3));
            awaitHealthy(old, 1);
            var writes = BalancedWrites.start(workstation, haproxy, machines, 2 * SIZE);
            writes.awaitFor(DEFAULT_LAG.multipliedBy(2));

            Instant loss = Instant.now();
            Concurrently.forEach(old, Container::kill);
            Instant allLost = Instant.now();
            List<Container> fresh = SystemdMachines.bootAll(SIZE, number -> boot(SIZE + number, userData, s3));
            awaitHealthy(fresh, SIZE + 1);
            String members = fresh.getFirst().shell(IDENTITY);
            String timelines = fresh.getFirst().shell(timelines(s3));

            Container returned = old.getFirst();
            returned.startAgain();
            awaitRefusal(returned);
            String data = returned.shell(DATA);
            returned.exec("systemctl", "restart", "etcd2");
            awaitRefusal(returned);

            assertEquals(data, returned.shell(DATA));
            assertEquals(members, fresh.getFirst().shell(IDENTITY));
            assertEquals(timelines, fresh.getFirst().shell(timelines(s3)));
            awaitHealthy(fresh, SIZE + 1);
            int lost = writes.assertNoWriteIsLostExcept(loss.minus(DEFAULT_LAG), allLost);
            System.out.printf("%d writes of the last %d s were lost.%n", lost, DEFAULT_LAG.toSeconds());
        }
    }

    // The two added keys are for the load balancer.
    private static String additions(S3Server s3) {
        return new MarkdownPage(
                        Path.of(System.getProperty("muster.sources", ".."), "docs/operate/automatic-restore.md"))
                .blockStarting("coreos:")
                .replace("s3://example-backups/prod", s3.url("prod"))
                .replace("backup-restore-after: 10m", """
                        backup-restore-after: 30s
                            cluster-secret-hosts: etcd.internal
                            listen-metrics-urls: http://$private_ipv4:2381""")
                .concat(MachinesS3.credentials(s3));
    }

    private Container boot(int number, String userData, S3Server s3) {
        Map<String, String> files = new HashMap<>(SystemdMachines.configDrive(number, userData));
        files.putAll(MachinesS3.relay(s3));
        return machines.boot(number, files);
    }

    private void awaitHealthy(List<Container> cluster, int firstNumber) {
        List<String> addresses = IntStream.range(firstNumber, firstNumber + SIZE)
                .mapToObj(machines::address)
                .toList();
        for (Container machine : cluster) {
            machine.await(
                    "etcdctl member list | grep -o '[0-9.]*:2380' | cut -d: -f1 | sort",
                    listed -> listed.lines().toList().equals(addresses));
        }
        cluster.getFirst().await("etcdctl doctor", report -> report.contains("no problems found"));
    }

    private static void awaitRefusal(Container machine) {
        machine.await(
                "systemctl show -P ActiveState etcd2; systemctl show -P ExecMainStatus etcd2", "failed\n75"::equals);
    }

    private static String timelines(S3Server s3) {
        // verify fails unless one timeline is known to have the writes of the other.
        return "set -a; . /etc/default/etcd2; url='" + s3.url("prod")
                + "'; etcdctl backup verify --backup-url $url --max-age 1m >/dev/null 2>&1"
                + " && etcdctl backup list --backup-url $url >/tmp/list && grep -oE '[0-9a-f]{16}-[0-9a-f]{16}-[0-9]+' /tmp/list | sort -u";
    }
}
