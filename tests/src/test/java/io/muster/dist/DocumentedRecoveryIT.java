package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.Image;
import io.muster.common.tls.UnusableTls;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Types the main runbooks of `docs/runbooks` as printed, with the mistakes that operators make.
@Tag("ci")
class DocumentedRecoveryIT {
    private static final String PEER_TLS =
            " --peer-cert-file member.crt --peer-key-file member.key --peer-trusted-ca-file ca.crt";

    private final Path directory;
    private final RunbookCluster cluster;
    private final List<RunbookMachine> all;
    private final RunbookMachine m1;
    private final RunbookMachine m2;
    private final RunbookMachine m3;
    private final RunbookMachine twin;

    DocumentedRecoveryIT(@TempDir Path directory) throws UnusableTls {
        this.directory = directory;
        cluster = new RunbookCluster(directory);
        all = cluster.machines;
        m1 = all.get(0);
        m2 = all.get(1);
        m3 = all.get(2);
        twin = new RunbookMachine("twin", directory);
    }

    @AfterEach
    void stop() {
        twin.kill();
        cluster.close();
    }

    @Test
    void replacesAMember() throws IOException {
        Runbook diagnose = Runbook.of("diagnose");
        Runbook runbook = Runbook.of("replace-member");
        String doctor = diagnose.command(0);
        String join = runbook.command(2);
        cluster.bootstrap("etcd --join auto");
        assertTrue(cluster.v2(m1, "GET", "/metrics", "")
                .body()
                .contains("muster_certificate_expiration_timestamp_seconds{flag=\"cert-file\"}"));
        JsonNode before = cluster.members(m1);

        // The disk is only unmounted.
        m3.kill();
        m3.type("mv m3 unmounted");
        diagnose.run(0, 5, m1::run);
        diagnose.assertAllRun();
        runbook.run(0, 5, m1::run);
        twin.settings.putAll(Map.of("ETCD_NAME", "m2", "CLIENT_URLS", m1.clientUrl()));
        twin.start(join);
        m3.assertFails(
                "ETCD_JOIN_USER=root:wrong " + join, "cannot join: " + m1.clientUrl() + ": insufficient credentials");
        twin.awaitExit("is running, and has the name m2");
        assertEquals(75, twin.member().exitCode(Duration.ofMinutes(1)));
        assertEquals(before, cluster.members(m1));
        m3.assertFails("ETCD_INITIAL_CLUSTER_TOKEN=other etcd --join auto", "another --initial-cluster-token");
        m3.assertFails("ETCD_INITIAL_CLUSTER=m3=" + m3.peerUrl() + " etcd --join auto", "needs other initial members");
        new TestAuthority("other").write(directory.resolve("other.crt"));
        m3.assertFails("ETCD_PEER_TRUSTED_CA_FILE=other.crt etcd --join auto", "cannot tell whether the cluster runs");
        m3.start(join);
        cluster.write(m1);
        cluster.assertIntact(all);
        assertNotEquals(before, cluster.members(m1));
        Command healthy = Eventually.await(
                "no errors", Duration.ofMinutes(1), () -> m1.run(doctor + " -o json"), done -> done.exitCode() == 0);
        assertTrue(
                healthy.output().contains("\"severity\":\"warning\",\"check\":\"peer-cert-file\""), healthy.output());

        m3.loseDisk();
        m3.type("mv unmounted m3");
        m3.start(join);
        m3.awaitExit("permanently removed");
        assertTrue(Files.exists(m3.dataDir().resolve("member/identity")));

        // Two machines join under one name.
        runbook.run(1, 0, m3::run);
        twin.settings.put("ETCD_NAME", "m3");
        m3.start("etcd --join auto");
        twin.start(runbook, 2);
        cluster.write(m2);
        Eventually.await(
                "one to give up",
                Duration.ofMinutes(3),
                () -> !m3.member().isAlive() || !twin.member().isAlive());
        cluster.assertIntact(List.of(m1, m2, twin.member().isAlive() ? twin : m3));
        runbook.assertAllRun();
    }

    @Test
    void recoversFromQuorumLoss() {
        Runbook runbook = Runbook.of("quorum-loss");
        cluster.bootstrap("etcd");
        m1.assertFails(runbook.command(1), "in use by a running member");
        m1.kill();
        m1.assertFails(runbook.command(1), "cannot tell whether a member runs");
        m1.assertFails(runbook.command(1) + PEER_TLS, " instead");
        m2.kill();
        m3.assertFails(Runbook.of("diagnose").command(0), "etcdctl recover --data-dir");
        m3.type("kill -STOP " + m3.member().pid());
        m1.assertFails(runbook.command(1) + PEER_TLS, "cannot tell whether a member runs at " + m3.peerUrl());
        m3.kill();

        String files = m1.type("find m1 -type f | sort | xargs cksum");
        runbook.run(0, 0, m1::run);
        m1.assertFails("etcdctl recover --data-dir m1/member --yes", "is inside a data directory");
        assertEquals(files, m1.type("find m1 -type f | sort | xargs cksum"));

        // It is run on one survivor, and then twice on another, which takes precedence.
        runbook.run(1, 0, m2::run);
        m1.type(runbook.command(1));
        m1.type(runbook.command(1));
        m1.type("etcdctl recover --data-dir \"$(ls -d m1/backup-* | head -n 1)\" | grep 'v3 revision: 1[0-9]$'");
        m2.start("etcd");
        cluster.assertIntact(List.of(m2));
        cluster.v2(m2, "PUT", "/v2/keys/load/other-history?value=1", "");
        m1.start("etcd");
        cluster.write(m1);
        awaitFence(m2);
        m2.kill();

        // A lost member comes back.
        m3.start("etcd");
        m3.awaitExit("permanently removed");
        m3.loseDisk();
        m2.start("etcd");
        awaitFence(m2);
        m1.assertFails(Runbook.of("diagnose").command(0), "different clusters or histories");
        cluster.assertIntact(List.of(m1));

        m2.kill();
        runbook.run(2, 0, m2::run);
        m2.start(runbook, 3);
        m3.start(runbook, 3);
        cluster.write(m1);
        cluster.assertDone(runbook);
    }

    @Test
    void salvagesADamagedMember() {
        Runbook runbook = Runbook.of("salvage");
        m1.settings.put("ETCD_WAL_DIR", directory.resolve("m1-wal").toString());
        cluster.bootstrap("etcd");
        m1.type("etcdctl --endpoints " + m1.clientUrl() + " put doomed precious");
        all.forEach(RunbookMachine::kill);
        m1.type("LC_ALL=C sed -i s/precious/qrecious/ m1-wal/*.log");

        String files = m1.type("find m1 m1-wal -type f | sort | xargs cksum");
        m1.assertFails("unset ETCD_WAL_DIR; " + runbook.command(1), "use the previous --wal-dir");
        m1.assertFails(Runbook.of("quorum-loss").command(1), ".log is damaged at offset");
        Command listed = runbook.run(0, 6, m1::run);
        assertTrue(listed.output().contains("write of v3 key \"doomed\""), listed::toString);
        assertEquals(files, m1.type("find m1 m1-wal -type f | sort | xargs cksum"));
        runbook.run(1, 6, m1::run);
        runbook.assertAllRun();
        m1.type("grep -q qrecious m1-wal/backup-*/*.log");

        m1.start("etcd");
        cluster.assertIntact(List.of(m1));
        m1.type("etcdctl --endpoints " + m1.clientUrl() + " snapshot save salvaged.db");
        m2.loseDisk();
        m2.start("etcd --join " + m1.clientUrl());
        cluster.assertIntact(List.of(m1, m2));
    }

    static void awaitFence(RunbookMachine machine) {
        Eventually.await(
                "the fence",
                Duration.ofMinutes(1),
                () -> machine.run("etcdctl --endpoints " + machine.clientUrl() + " doctor"),
                done -> done.exitCode() != 0 && done.output().contains("this side of the cluster refuses writes"));
    }

    @Test
    void restoresAScheduledBackup() throws IOException {
        Runbook runbook = Runbook.of("restore").steps(2, 3);
        String restore = runbook.command(0);
        String backUp = "MUSTER_BACKUP_DIR=saved MUSTER_BACKUP_KEEP=2 ETCDCTL_ENDPOINTS=" + m1.clientUrl() + " sh '"
                + Image.current().program("etcd").resolveSibling("../launch/backup.sh") + "'";
        m2.type("mkdir -p wal/lost+found");
        m2.settings.put("ETCD_WAL_DIR", "wal");
        cluster.bootstrap("etcd");
        m1.type("mkdir saved && cd saved && touch mine.db muster-20200101T000000Z.db muster-20200102T000000Z.db");
        m1.assertFails("ETCDCTL_USER=root:wrong " + backUp, "authentication failed");
        assertEquals(3, m1.type("ls saved").lines().count());
        m1.type(backUp);
        List<String> saved = m1.type("ls saved").lines().toList();
        assertLinesMatch(List.of("mine.db", "muster-20200102T000000Z.db", "muster-.*Z.db"), saved);
        Files.copy(directory.resolve("saved").resolve(saved.getLast()), directory.resolve("keys.db"));
        cluster.v2(m1, "DELETE", "/v2/keys/load?recursive=true", "");

        m1.assertFails(restore, "in use by a running member");
        all.forEach(RunbookMachine::kill);
        m3.loseDisk();
        m1.assertFails("etcdctl snapshot restore keys.db --replace --data-dir m1", "--replace needs");
        m2.assertFails("unset ETCD_WAL_DIR; " + restore, "pass the member's --wal-dir");
        m3.assertFails(restore + " --wal-dir wal", "holds a log that");
        runbook.run(0, 0, m1::run);
        m2.type(restore);
        m2.type(restore);
        assertTrue(m3.type(restore).contains("had no data to replace"));
        m1.type("test -f m1/backup-*/member/identity");
        all.forEach(machine -> machine.start("etcd"));
        cluster.write(m2);
        cluster.assertDone(runbook);
    }

    @Test
    void changesAllAddresses() {
        Runbook runbook = Runbook.of("change-addresses");
        cluster.bootstrap("etcd");
        Set<String> ids = Set.copyOf(cluster.members(m1).findValuesAsText("id"));
        all.forEach(RunbookMachine::kill);
        // Two members swap their addresses.
        int port = m1.port();
        m1.moveTo(m2.port());
        m2.moveTo(port);
        m3.moveTo(Ports.free(2));
        cluster.publishUrls();
        m1.assertFails("etcdctl readdress --data-dir m1 m9=" + m1.peerUrl(), "no member has the name 'm9'");
        m1.assertFails("etcdctl readdress --data-dir m1 m1=" + m1.peerUrl(), "would be used twice");

        // Two machines get a list with a wrong URL for m3, and only m3 corrects it.
        String wrong = cluster.peers().replace(m3.peerUrl(), twin.peerUrl());
        m1.settings.put("NEW_PEERS", wrong);
        m3.settings.put("NEW_PEERS", wrong);
        all.forEach(machine -> runbook.run(0, 0, machine::run));
        m3.assertFails("etcd", "run etcdctl readdress again");
        cluster.publishUrls();
        runbook.run(0, 0, m3::run);
        all.forEach(machine -> machine.start("etcd"));
        cluster.write(m3);
        Eventually.await("the new URLs to be committed", Duration.ofMinutes(2), () -> all.stream()
                .noneMatch(machine -> Files.exists(machine.dataDir().resolve("member/addresses"))));

        all.forEach(RunbookMachine::kill);
        all.forEach(machine -> machine.start("etcd"));
        cluster.assertDone(runbook);
        assertEquals(ids, Set.copyOf(cluster.members(m1).findValuesAsText("id")));
    }
}
