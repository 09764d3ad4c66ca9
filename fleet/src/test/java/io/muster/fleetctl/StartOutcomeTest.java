package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
class StartOutcomeTest extends WithCluster {
    private static final UnitFile FILE = UnitFile.parse(SLEEPER);
    private static final Duration TTL = Duration.ofHours(1);

    private void placeWithoutAgents() {
        cluster.afterLook = () -> {};
        cluster.registry.put("a.service", FILE, TargetState.LOADED);
        cluster.registry.place("a.service", TestCluster.FIRST);
    }

    private void report(String active, String problem) {
        cluster.registry.report(
                new UnitStatus("a.service", TestCluster.FIRST, FILE.hash(), "loaded", active, "", problem), TTL);
    }

    @Test
    void refusalBySystemdFailsFirstAndRepeatedStart() {
        placeWithoutAgents();
        report("inactive", "Unit docker.service not found.");
        for (int i = 0; i < 2; i++) {
            CommandLine result = run("start", "a");
            assertEquals(1, result.exitCode());
            assertTrue(result.err().contains("Unit docker.service not found."), result.err());
        }
    }

    @Test
    void momentaryActiveStateIsNotSuccess() {
        placeWithoutAgents();
        cluster.registry.beat("a.service", TestCluster.FIRST, TTL);
        report("active", "");
        var polls = new AtomicInteger();
        int exitCode = runWatchingErrors(
                line -> {
                    if (line.contains("GET /fleet/v1/state") && polls.incrementAndGet() > 1) {
                        report("failed", "");
                    }
                },
                "--debug",
                "start",
                "a");
        assertEquals(1, exitCode);
    }

    @Test
    @Timeout(120)
    void unlimitedWaitPrintsItsReason() throws IOException {
        List<String> errors = new ArrayList<>();
        int exitCode = runWatchingErrors(
                line -> {
                    errors.add(line);
                    cluster.machines.setMetadata(TestCluster.FIRST, "gpu", "yes");
                },
                "load",
                file("a.service", SLEEPER + "[X-Fleet]\nMachineMetadata=gpu=yes\n"));
        assertEquals(0, exitCode);
        assertEquals(
                List.of("Waiting for unit a.service: no machine fits: 2 without the metadata it asks for"), errors);
    }

    @Test
    void replacedGlobalUnitStaysLaunched() throws IOException {
        String global = "[X-Fleet]\nGlobal=true\n" + SLEEPER;
        run("start", file("g.service", global));
        CommandLine result = run("--debug", "start", "--replace", file("g.service", global + "User=core\n"));
        assertEquals("Unit g.service \nTriggered global unit g.service start\n", result.out());
        assertTrue(result.err().contains("core") && !result.err().contains("inactive"), result.err());
    }

    @Test
    void failedGlobalUnitFailsStart() throws IOException {
        CommandLine result =
                run("start", file("g.service", "[Service]\nExecStart=/bin/false\n[X-Fleet]\nGlobal=true\n"));
        assertEquals(1, result.exitCode());
        assertEquals("Unit g.service \nTriggered global unit g.service start\n", result.out());
        assertTrue(result.err().contains("10.0.0.2: it is failed"), result.err());
    }

    @Test
    void globalUnitThatFitsNowhereGetsWarning() throws IOException {
        CommandLine result = run("start", file("g.service", SLEEPER + "[X-Fleet]\nGlobal=true\nMachineMetadata=a=b\n"));
        assertEquals(0, result.exitCode());
        assertTrue(result.err().contains("No machine fits"), result.err());
    }

    @Test
    void restartStartsLoadedUnit() throws IOException {
        run("load", file("a.service", SLEEPER));
        check(0, "Unit a.service launched on 0a1b2c3d.../10.0.0.1\n", "", "restart", "a");
    }

    private int runWatchingErrors(Consumer<String> listener, String... args) {
        var err = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8) {
            @Override
            public void println(String line) {
                listener.accept(line);
            }
        };
        var out = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return Fleetctl.run(
                List.of(args), cluster.env, InputStream.nullInputStream(), out, err, dir, new SimulatedClock());
    }
}
