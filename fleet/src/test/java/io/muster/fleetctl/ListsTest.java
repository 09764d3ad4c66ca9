package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import org.junit.jupiter.api.Test;

class ListsTest extends WithCluster {
    @Test
    void machines() {
        shows(
                "MACHINE\t\tIP\t\tMETADATA\n0a1b2c3d...\t10.0.0.1\tdisk=ssd,zone=b\n0b1b2c3d...\t10.0.0.2\t-\n",
                "list-machines");
        shows(TestCluster.FIRST + "\n" + TestCluster.SECOND + "\n", "list-m", "-l", "--no-legend", "--fields=machine");
    }

    @Test
    void emptyListsHaveHeadings() {
        shows("UNIT\tMACHINE\tACTIVE\tSUB\n", "list-units");
        shows("UNIT\tHASH\tDSTATE\tSTATE\tTARGET\n", "list-unit-files");
        shows("", "list-units", "--no-legend");
    }

    @Test
    void allPagesAreRead() {
        for (String name : new String[] {"a", "b", "c", "d", "e"}) {
            UnitFile file = UnitFile.parse("[Unit]\nDescription=unit " + name + "\n");
            cluster.registry.put(name + ".service", file, TargetState.INACTIVE);
        }
        shows("""
                a.service\tunit a
                b.service\tunit b
                c.service\tunit c
                d.service\tunit d
                e.service\tunit e
                """, "list-unit-files", "--no-legend", "--fields=unit,desc");
    }

    @Test
    void unknownFieldsAreRefused() {
        refused("Invalid key in output format: \"size\"\n", "list-machines", "--fields=size");
        refused("Must define output format\n", "list-units", "--fields=");
    }

    @Test
    void versionAndHelp() {
        shows("fleetctl version v1.0.0\n", "--version");
        shows("fleetctl version v1.0.0\n", "version");
        assertEquals(run("help"), run());
        assertTrue(run("help", "start").out().contains("--block-attempts"));
        assertEquals(run("help", "start"), run("start", "--help"));
    }

    private void shows(String out, String... args) {
        check(0, out, "", args);
    }

    private void refused(String err, String... args) {
        check(1, "", err, args);
    }
}
