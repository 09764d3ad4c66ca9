package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.store.FleetKeys;
import io.muster.keyspace.Node;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Commands that find the cluster in its keyspace, without any daemon's API.
class KeyspaceTest extends WithCluster {
    @BeforeEach
    void useKeyspace() {
        cluster.useKeyspace();
    }

    @Test
    void machinesHaveTheirOwnMetadataAndWhatWasSet() {
        check(
                0,
                "0a1b2c3d...\t10.0.0.1\tdisk=ssd,zone=b\n0b1b2c3d...\t10.0.0.2\t-\n",
                "",
                "list-machines",
                "--no-legend");
    }

    @Test
    void daemonsFindAUnitAsTheyWriteItThemselves() throws IOException {
        check(0, "Unit a.service inactive\n", "", "submit", file("a.service", SLEEPER));
        Node job = cluster.keyspace.read(cluster.keys.under("job", "a.service")).orElseThrow();
        assertEquals(Optional.of("inactive"), FleetKeys.value(job, "target-state"));
        assertEquals(
                "{\"Name\":\"a.service\",\"UnitHash\":[212,158]}",
                FleetKeys.value(job, "object").orElseThrow().replaceFirst("(\\[\\d+,\\d+)[\\d,]*", "$1"));
    }

    @Test
    void whatTheApiWouldRefuseIsRefused() throws IOException {
        String torn = file("a.service", SLEEPER + "[X-Fleet]\nMachineID=0a1b2c3d\nGlobal=true\n");
        check(1, "", "Error creating units: MachineID cannot be used with Global\n", "submit", torn);
        String template = file("t@.service", SLEEPER);
        check(0, "Unit t@.service inactive\n", "", "submit", template);
        check(1, "", "Error starting units: cannot activate template \"t@.service\"\n", "start", template);
        String blank = file("a b.service", SLEEPER);
        check(1, "", "Error creating units: invalid character ' ' in unit name\n", "submit", blank);
    }

    @Test
    void theNextMemberAnswersWhenOneIsAway() {
        String away = "unix://" + dir.resolve("nobody.sock");
        check(
                0,
                "IP\n10.0.0.1\n10.0.0.2\n",
                "",
                "list-machines",
                "--fields=ip",
                "--endpoint=" + away + ", " + cluster.etcd.url());
        CommandLine line = run("list-machines", "--endpoint=" + away);
        assertEquals(1, line.exitCode());
        assertTrue(line.err().startsWith("Error reading the cluster from its keyspace ("), line.err());
    }

    @Test
    void anotherPrefixIsAnotherCluster() {
        check(0, "", "", "list-machines", "--no-legend", "--etcd-key-prefix=/other/");
    }

    @Test
    void anUnreadableUnitDoesNotHideTheOthers() throws IOException {
        FleetKeys keys = cluster.keys;
        keys.set(keys.under("job", "torn.service", "object"), "{\"UnitHash\":", null);
        keys.set(keys.under("job", "lost.service", "object"), "{\"Name\":\"lost.service\",\"UnitHash\":[1,2]}", null);
        check(0, "Unit a.service inactive\n", "", "submit", file("a.service", SLEEPER));
        check(0, "a.service\n", "", "list-unit-files", "--no-legend", "--fields=unit");
    }
}
