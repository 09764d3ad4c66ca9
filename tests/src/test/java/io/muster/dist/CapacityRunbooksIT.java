package io.muster.dist;

import static io.muster.dist.PlainMachines.awaitRunbook;
import static io.muster.dist.PlainMachines.clientUrl;
import static io.muster.dist.PlainMachines.etcdctl;
import static io.muster.dist.PlainMachines.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.V2Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The runbooks for a member that is short of space, memory or time, as printed.
@Tag("programs")
class CapacityRunbooksIT {
    @TempDir
    private Path directory;

    private PlainMachines machines;

    @BeforeEach
    void prepare() {
        machines = new PlainMachines(directory);
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void diskFull() {
        Runbook page = Runbook.of("disk-full");
        RunbookMachine m1 = machines.add("m1");
        try (Tmpfs disk = Tmpfs.mount(m1.dataDir(), "256m")) {
            start(m1);
            etcdctl(m1, "put kept 1");
            disk.fill();

            awaitRunbook(m1, "disk-full");
            page.await(0, 5, m1::run);
            page.run(1, 0, m1::run);
            disk.free();
            page.await(2, 0, m1::run);
            page.await(3, 0, m1::run);

            etcdctl(m1, "put later 1");
            assertEquals("kept\n1\n", etcdctl(m1, "get kept"));
        }
        page.assertAllRun();
    }

    @Test
    void memoryFull() throws IOException {
        Runbook page = Runbook.of("memory-full");
        RunbookMachine m1 = machines.add("m1");
        m1.settings.put("DIRECTORY", "/unneeded");
        m1.start("env MUSTER_JAVA_OPTS=-Xmx64m etcd");
        m1.awaitLog("ready to serve client requests");
        V2Client client = new V2Client(clientUrl(m1));
        String value = "x".repeat(50_000);
        int keys = 0;
        while (!client.set("/unneeded/" + keys, value).body().contains("no memory left")) {
            keys++;
            assertTrue(keys < 10_000, "the heap never fills");
        }

        page.await(0, 5, m1::run);
        assertTrue(page.run(1, 0, m1::run).output().contains("/unneeded"));
        page.run(2, 0, m1::run);
        page.await(3, 0, m1::run);

        assertTrue(client.set("/later", value).ok());
        page.assertAllRun();
    }

    @Test
    void quota() {
        Runbook page = Runbook.of("quota");
        RunbookMachine m1 = machines.add("m1");
        m1.settings.put("ETCD_QUOTA_BACKEND_BYTES", "100000");
        start(m1);
        String value = " " + "x".repeat(60_000);
        etcdctl(m1, "put /kept 1");
        etcdctl(m1, "put /unneeded/a" + value);
        m1.assertFails("etcdctl --endpoints $CLIENT_URLS put /unneeded/b" + value, "database space exceeded");

        awaitRunbook(m1, "quota");
        page.run(0, 0, m1::run);
        m1.assertFails(page.command(1), "PREFIX");
        m1.settings.put("PREFIX", "/unneeded/");
        page.run(1, 0, m1::run);
        page.run(2, 0, m1::run);
        page.run(3, 0, m1::run);
        page.await(4, 0, m1::run);

        etcdctl(m1, "put /later" + value);
        assertEquals("/kept\n1\n", etcdctl(m1, "get /kept"));
        page.assertAllRun();
    }

    // The page only inspects, so a healthy member shows that its commands and metrics exist.
    @Test
    void slowWrites() throws IOException {
        Runbook page = Runbook.of("slow-writes");
        RunbookMachine m1 = machines.add("m1");
        start(m1);
        etcdctl(m1, "put /busy/key 1");

        page.await(0, 0, m1::run);
        page.run(1, 0, m1::run);
        assertTrue(page.run(2, 0, m1::run).output().contains("/busy/"));

        String metrics = new V2Client(clientUrl(m1)).get("/metrics").body();
        for (String name : List.of(
                "etcd_disk_wal_fsync_duration_seconds_max",
                "muster_disk_wait_seconds",
                "muster_limit_refused_total",
                "etcd_server_proposals_failed_total")) {
            assertTrue(metrics.contains("\n" + name), name);
        }
        page.assertAllRun();
    }
}
