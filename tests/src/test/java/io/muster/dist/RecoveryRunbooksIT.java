package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.UnusableTls;
import io.muster.testing.Eventually;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Types the recovery runbooks that [DocumentedRecoveryIT] leaves out. Several share a cluster, which each leaves
/// healthy.
@Tag("programs")
class RecoveryRunbooksIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String ETCDCTL = "etcdctl --endpoints \"$CLIENT_URLS\" ";

    /// The bytes before a snapshot's content in a cluster of three.
    private static final int SNAPSHOT_HEADER = 60 + 8 * (3 + 3);

    private final Path directory;
    private final RunbookCluster cluster;
    private final List<RunbookMachine> all;
    private final RunbookMachine m1;
    private final RunbookMachine m2;
    private final RunbookMachine m3;

    RecoveryRunbooksIT(@TempDir Path directory) throws UnusableTls {
        this.directory = directory;
        cluster = new RunbookCluster(directory);
        all = cluster.machines;
        m1 = all.get(0);
        m2 = all.get(1);
        m3 = all.get(2);
        all.forEach(machine -> machine.settings.put("URL", machine.clientUrl()));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void confirmsANewMember() {
        Runbook runbook = Runbook.of("confirm-new-member");
        m1.start("etcd");
        m2.start("etcd");
        cluster.v2(m1, "PUT", "/v2/keys/before?value=1", "");
        m2.kill();
        m3.start("etcd");
        m3.awaitLog("this member has no log");

        m1.settings.put("MEMBER_ID", find("confirm-new (\\p{XDigit}+)", runbook.await(0, 5, m1::run)));
        runbook.run(1, 0, m1::run);
        runbook.assertAllRun();
        cluster.v2(m3, "PUT", "/v2/keys/before?prevValue=1&value=2", "");
    }

    @Test
    void recoversFromTheContinuousBackup() throws IOException {
        String target = Files.createDirectory(directory.resolve("target")).toString();
        all.forEach(machine -> machine.settings.putAll(Map.of("ETCD_BACKUP_URL", target, "ETCD_BACKUP_MAX_LAG", "2s")));
        cluster.bootstrap("etcd");
        Eventually.await(
                "the backup to begin",
                LIMIT,
                () -> m1.run("etcdctl backup list --backup-url target"),
                done -> done.exitCode() == 0);
        recoverDeletedKeys();

        Runbook runbook = Runbook.of("restore").steps(0, 2);
        m1.type(ETCDCTL + "del /app/config");
        Eventually.await(
                "the upload of the last write",
                LIMIT,
                () -> m1.type("etcdctl backup undelete --prefix /app/"),
                listed -> listed.lines().filter(row -> row.contains("--time")).count() == 2);
        all.forEach(RunbookMachine::kill);
        m3.loseDisk();
        runbook.run(0, 0, m1::run);
        List<String> states = all.stream()
                .map(machine -> find("(Restored the state .*)", runbook.run(1, 0, machine::run)))
                .distinct()
                .toList();
        assertEquals(1, states.size(), states::toString);
        all.forEach(machine -> machine.start("etcd"));
        cluster.assertDone(runbook);
    }

    private void recoverDeletedKeys() {
        Runbook runbook = Runbook.of("deleted-keys");
        m1.type(ETCDCTL + "put /app/config precious");
        m1.type(ETCDCTL + "del /app/config");
        m1.settings.put("PREFIX", "/app/");
        m1.settings.put("BEFORE", find("--time (\\S+)", runbook.await(0, 0, m1::run)));
        runbook.run(1, 0, m1::run);
        assertEquals("", m1.type(ETCDCTL + "get /app/config"));
        runbook.run(2, 0, m1::run);
        assertEquals("/app/config\nprecious\n", m1.type(ETCDCTL + "get /app/config"));
        runbook.assertAllRun();
    }

    @Test
    void recoversFromWrongDataDirectories() {
        cluster.bootstrap("etcd");
        repairADamagedFile();
        resolveDifferentHistories();
        resolveASplit();
        restoreADataDirectory();
    }

    @Test
    void recoversMembersWithASeparateWal() {
        all.forEach(machine -> machine.settings.put("ETCD_WAL_DIR", machine.dataDir() + "-wal"));
        cluster.bootstrap("etcd");
        resolveDifferentHistories();
        m3.type("ETCDCTL_API=2 etcdctl backup --data-dir m3/backup-* --wal-dir m3-wal/backup-* --backup-dir earlier");
        resolveASplit();
        m2.type("grep -q given-up m2-wal/old-*/*.log");
        m1.assertFails("etcdctl recover --data-dir m1/backup-* --wal-dir m1-wal", "has another history");
        restoreADataDirectory();
    }

    private void repairADamagedFile() {
        Runbook runbook = Runbook.of("damaged-file");
        m3.kill();
        m3.type("LC_ALL=C sed -i s,/load/key1,/load/kez1, m3/member/wal/*.log");
        m3.start("etcd");
        m3.awaitLog("is damaged");
        m3.awaitLog("the repair is complete");
        runbook.await(0, 0, m1::run);
        runbook.run(1, 0, m3::run);
        cluster.assertDone(runbook);
    }

    private void resolveDifferentHistories() {
        Runbook runbook = Runbook.of("other-history");
        m1.type("etcdctl --endpoints \"$URL\" snapshot save keys.db");
        m3.kill();
        m3.type(Runbook.of("restore").steps(2, 3).command(0));
        m3.start("etcd");
        m3.awaitExit("this member belongs to another history than its cluster");

        runbook.await(0, 5, m1::run);
        runbook.run(1, 0, m1::run);
        runbook.run(2, 0, m3::run);
        m3.start(runbook, 3);
        cluster.assertDone(runbook);
    }

    private void resolveASplit() {
        Runbook runbook = Runbook.of("fenced");
        List<RunbookMachine> lost = List.of(m2, m3);
        all.forEach(RunbookMachine::kill);
        m1.type(Runbook.of("quorum-loss").command(1));
        lost.forEach(machine -> machine.start("etcd"));
        cluster.v2(m2, "PUT", "/v2/keys/load/given-up?value=1", "");
        m1.start("etcd");

        runbook.await(0, 5, m2::run);
        lost.forEach(RunbookMachine::kill);
        lost.forEach(machine -> runbook.run(1, 0, machine::run));
        lost.forEach(machine -> machine.start(runbook, 2));
        cluster.assertDone(runbook);
    }

    private void restoreADataDirectory() {
        Runbook runbook = Runbook.of("restore").steps(3, 6);
        all.forEach(RunbookMachine::kill);
        m2.type("cp -a m2 copy && if [ -d m2-wal ]; then cp -a m2-wal copy/member/wal; fi");

        all.forEach(machine -> runbook.run(0, 0, machine::run));
        m1.settings.put("COPY", "copy");
        runbook.run(1, 0, m1::run);
        m1.start("etcd");
        m2.start(runbook, 2);
        m3.start(runbook, 2);
        cluster.assertDone(runbook);
    }

    @Test
    void replacesADivergedMember() throws IOException {
        Prerequisites.program("curl", "curl");
        Prerequisites.program("jq", "jq");
        Runbook runbook = Runbook.of("diverged");
        cluster.bootstrap("etcd --snapshot-count 20");
        cluster.v2(m1, "PUT", "/v2/keys/answer?value=right", "");
        Eventually.await("a snapshot with that key", LIMIT, () -> {
            cluster.write(m1);
            return m3.run("grep -q right m3/member/snap/*.snap").exitCode() == 0;
        });
        cluster.assertIntact(all);
        m3.kill();
        falsify(directory.resolve(
                m3.type("ls m3/member/snap/*.snap | tail -n 1").strip()));
        m3.start("etcd");
        m3.awaitExit("cannot be trusted");

        runbook.await(0, 5, m1::run);
        Files.writeString(directory.resolve(".curlrc"), "cacert = \"ca.crt\"\nuser = \"root:secret\"\n");
        for (RunbookMachine machine : List.of(m1, m2)) {
            machine.settings.put("CURL_HOME", directory.toString());
            assertEquals("", runbook.run(1, 0, machine::run).errors());
        }
        m1.type("grep right m1.v2");
        m1.type("grep key1 m1.v3");
        m1.type("diff m1.v2 m2.v2 && diff m1.v3 m2.v3");
        m1.settings.put("MEMBER_ID", find("(\\p{XDigit}+), started, m3", m1.run(ETCDCTL + "member list")));
        runbook.run(2, 0, m1::run);
        runbook.run(3, 0, m3::run);
        m3.start(runbook, 4);
        cluster.assertDone(runbook);
        assertFalse(cluster.v2(m3, "GET", "/v2/keys/answer", "").body().contains("wrong"));
    }

    /// Changes a value as faulty memory does, before the checksum is computed.
    private static void falsify(Path snapshot) throws IOException {
        byte[] bytes = Files.readString(snapshot, StandardCharsets.ISO_8859_1)
                .replace("right", "wrong")
                .getBytes(StandardCharsets.ISO_8859_1);
        int end = bytes.length - Integer.BYTES;
        CRC32C sum = new CRC32C();
        sum.update(bytes, SNAPSHOT_HEADER, end - SNAPSHOT_HEADER);
        ByteBuffer.wrap(bytes).putInt(end, (int) sum.getValue());
        Files.write(snapshot, bytes);
    }

    private static String find(String regex, Command done) {
        Matcher found = Pattern.compile(regex).matcher(done.output());
        assertTrue(found.find(), done::toString);
        return found.group(1);
    }
}
