package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnitFileLookupTest extends WithCluster {
    private void refused(String reason, String... args) {
        CommandLine result = run(args);
        assertEquals(1, result.exitCode());
        assertTrue(result.err().contains(reason), result.err());
    }

    private String saved(String name, String text, Charset charset) throws IOException {
        return Files.writeString(dir.resolve(name), text, charset).toString();
    }

    @Test
    void latin1IsAcceptedWithWarningOnlyForValues() throws IOException {
        check(
                0,
                "Unit a.service inactive\n",
                "",
                "submit",
                saved("a.service", "# café\n" + SLEEPER, StandardCharsets.ISO_8859_1));
        CommandLine result =
                run("submit", saved("b.service", "[Unit]\nDescription=café\n", StandardCharsets.ISO_8859_1));
        assertTrue(result.err().contains("invalid bytes in Description="), result.err());
        check(0, "[Unit]\nDescription=caf\uFFFD\n", "", "cat", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unusableFilesAreRefusedByBothDrivers(boolean etcd) throws IOException {
        if (etcd) {
            cluster.useKeyspace();
        }
        refused("UTF-16", "submit", saved("a.service", SLEEPER, StandardCharsets.UTF_16));
        refused("UTF-16", "submit", saved("a.service", SLEEPER, StandardCharsets.UTF_16LE));
        refused("is empty", "submit", file("a.service", "[Service]\n# nothing\n"));
        refused("limit", "submit", file("a.service", SLEEPER.repeat(200_000)));
        refused("Error creating units: invalid character", "submit", file("a+b.service", SLEEPER));
        assertEquals(List.of(), cluster.registry.units());
    }

    @Test
    void storedUnitWinsOverMalformedFileUnlessReplacing() throws IOException {
        run("submit", file("a.service", SLEEPER));
        String broken = file("a.service", "[Service");
        check(0, "", "", "submit", broken);
        refused("unable to find end of section", "submit", "--replace", broken);
        refused("no such file", "submit", "--replace", "a");
    }

    @Test
    void templateWinsOverUntypedFileAndIsComparedWithInstance() throws IOException {
        file("t@.service", SLEEPER);
        String program = file("t@1", "#!/bin/sh\n[ -e x ] && exit\n");
        check(0, "Unit t@1.service inactive\n", "", "submit", program);
        file("t@.service", SLEEPER + "User=core\n");
        check(
                0,
                "",
                "WARNING: Unit t@1.service in registry differs from local template unit file " + program
                        + ".service. Add --replace to override.\n",
                "submit",
                program);
    }

    @Test
    void foreign404IsNotAMissingUnit() {
        for (String verb : List.of("destroy", "stop", "unload", "cat")) {
            refused("not from the fleet API", "--endpoint=" + cluster.etcd.url(), verb, "a");
        }
    }
}
