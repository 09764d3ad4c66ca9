package io.muster.dist;

import static io.muster.dist.PlainMachines.awaitDoctor;
import static io.muster.dist.PlainMachines.awaitRunbook;
import static io.muster.dist.PlainMachines.clientUrl;
import static io.muster.dist.PlainMachines.connect;
import static io.muster.dist.PlainMachines.etcdctl;
import static io.muster.dist.PlainMachines.peerUrl;
import static io.muster.dist.PlainMachines.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The runbooks for members that are down, missing, cloned or wrongly configured, as printed.
@Tag("programs")
class MemberRunbooksIT {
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
    void memberDownAndNoQuorum() {
        RunbookMachine m1 = machines.add("m1");
        RunbookMachine m2 = machines.add("m2");
        RunbookMachine m3 = machines.add("m3");
        connect(m1, m2, m3);
        start(m1, m2, m3);
        etcdctl(m1, "put kept 1");

        Runbook down = Runbook.of("member-down");
        m3.kill();
        awaitRunbook(m1, "member-down");
        down.await(0, 5, m1::run);
        start(m3);
        down.await(1, 0, m1::run);
        down.assertAllRun();

        Runbook noQuorum = Runbook.of("no-quorum");
        m2.kill();
        m3.kill();
        awaitRunbook(m1, "no-quorum");
        noQuorum.await(0, 5, m1::run);
        start(m2, m3);
        noQuorum.await(1, 0, m1::run);
        noQuorum.assertAllRun();

        assertEquals("kept\n1\n", etcdctl(m3, "get kept"));
    }

    @Test
    void mixedVersionsAndHealing() {
        // Packaged members are named after their machine IDs.
        RunbookMachine m1 = machines.add("1".repeat(32));
        RunbookMachine m2 = machines.add("2".repeat(32));
        RunbookMachine m3 = machines.add("3".repeat(32));
        connect(m1, m2, m3);
        m1.settings.put("ETCD_JOIN", "auto");
        m3.settings.put("ETCD_MAX_CLUSTER_VERSION", "4");
        start(m1, m2, m3);

        Runbook settings = Runbook.of("member-settings");
        awaitRunbook(m1, "member-settings");
        settings.await(0, 0, m1::run);
        m3.settings.remove("ETCD_MAX_CLUSTER_VERSION");
        settings.run(1, 0, m3::run);
        start(m3);
        awaitDoctor(m1, "accept the versions", report -> report.endsWith("errors: 0, warnings: 1\n"));
        settings.assertAllRun();

        Runbook healing = Runbook.of("healing");
        awaitRunbook(m1, "healing");
        healing.await(0, 5, m1::run);
        m1.settings.put("ETCD_JOIN_REPLACE_AFTER", "30m");
        start(m1);
        Eventually.await(
                "the promise",
                PlainMachines.LIMIT,
                () -> m1.run(healing.command(0)).exitCode() == 0);
        healing.assertAllRun();
    }

    @Test
    void voters() {
        Runbook page = Runbook.of("voters");
        RunbookMachine m1 = machines.add("m1");
        RunbookMachine m2 = machines.add("m2");
        RunbookMachine m3 = machines.add("m3");
        start(m1);
        awaitRunbook(m1, "voters");
        addLearner(m1, m2);
        connect(m1, m2);
        m2.settings.put("ETCD_INITIAL_CLUSTER_STATE", "existing");
        start(m2);

        page.await(0, 0, m1::run);
        page.await(1, 0, m1::run);
        addLearner(m1, m3);
        page.await(2, 0, m1::run);
        m3.settings.remove("ETCD_INITIAL_CLUSTER");
        m3.settings.put("CLIENT_URLS", clientUrl(m1));
        m3.start(page.command(3));
        m3.awaitLog("ready to serve client requests");
        page.check(3, m3.member().output());

        awaitDoctor(m1, "give its promise", "no problems found\n"::equals);
        page.assertAllRun();
    }

    @Test
    void clonedMachine() {
        Runbook page = Runbook.of("cloned-machine");
        RunbookMachine m1 = machines.add("m1");
        RunbookMachine clone = machines.add("clone");
        start(m1);
        clone.settings.remove("ETCD_INITIAL_CLUSTER");
        clone.settings.putAll(Map.of("ETCD_NAME", "m1", "ETCD_JOIN", clientUrl(m1)));
        clone.start("etcd");
        assertEquals(75, clone.member().exitCode(PlainMachines.LIMIT));

        awaitRunbook(m1, "cloned-machine");
        page.await(0, 0, m1::run);
        clone.loseDisk();
        clone.settings.put("ETCD_NAME", "m2");
        start(clone);

        awaitDoctor(m1, "count two voters", report -> report.contains("has 2 voters") && !report.contains("clone"));
        page.assertAllRun();
    }

    @Test
    void rebootLock() {
        Runbook page = Runbook.of("reboot-lock");
        RunbookMachine m1 = machines.add("m1");
        String holder = "a".repeat(32);
        m1.settings.putAll(Map.of("LOCKSMITHCTL_ENDPOINT", clientUrl(m1), "MACHINE_ID", holder));
        start(m1);
        m1.type("locksmithctl lock " + holder);

        assertTrue(page.run(0, 0, m1::run).output().contains(holder));
        page.run(1, 0, m1::run);

        assertFalse(m1.type(page.command(0)).contains(holder));
        page.assertAllRun();
    }

    /// Registers a learner, and sets `$MEMBER_ID` to its ID.
    private static void addLearner(RunbookMachine voter, RunbookMachine learner) {
        Command added = Eventually.await(
                "the learner " + learner.name,
                PlainMachines.LIMIT,
                () -> voter.run("ETCDCTL_API=3 etcdctl --endpoints " + clientUrl(voter) + " member add " + learner.name
                        + " --learner --peer-urls " + peerUrl(learner)),
                done -> done.exitCode() == 0);
        voter.settings.put("MEMBER_ID", added.output().split("\\s+", -1)[1]);
    }
}
