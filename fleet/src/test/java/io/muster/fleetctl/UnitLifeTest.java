package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class UnitLifeTest extends WithCluster {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUnitLivesAsTheGuidesTell(boolean withoutApi) throws IOException {
        if (withoutApi) {
            cluster.useKeyspace();
        }
        String file = file("hello.service", "# comment\n[Unit]\nDescription=Hello\n\n" + SLEEPER);
        check(0, "Unit hello.service inactive\nUnit hello.service loaded on 0a1b2c3d.../10.0.0.1\n", "", "load", file);
        check(0, "Unit hello.service launched on 0a1b2c3d.../10.0.0.1\n", "", "start", "hello");
        check(
                0,
                "UNIT\t\tMACHINE\t\t\tACTIVE\tSUB\nhello.service\t0a1b2c3d.../10.0.0.1\tactive\trunning\n",
                "",
                "list-units");
        check(0, "[Unit]\nDescription=Hello\n\n" + SLEEPER, "", "cat", "hello.service");
        check(
                0,
                "Unit hello.service loaded on 0a1b2c3d.../10.0.0.1\n",
                "Successfully stopped units [hello.service].\n",
                "stop",
                "hello");
        check(0, "Unit hello.service inactive\n", "Successfully unloaded units [hello.service].\n", "unload", "hello");
        check(0, "Destroyed hello.service\n", "", "destroy", "hello");
        check(0, "", "Units not found in registry\n", "destroy", "hello");
    }

    @Test
    void whatIsSoAlreadyIsNotToldAgain() throws IOException {
        String file = file("a.service", SLEEPER);
        check(0, "Unit a.service inactive\n", "", "submit", file);
        check(0, "", "", "submit", file);
        check(1, "", "Unable to stop unit a.service in state inactive\n", "stop", "a");
        check(0, "", "Successfully unloaded units [].\n", "unload", "a");
    }

    @Test
    void aStartWaitsWhileTheUnitIsActivating() throws IOException {
        String file = file("slow.service", SLEEPER);
        assertEquals(0, run("start", file).exitCode());
        check(0, "slow.service\tactive\n", "", "list-units", "--no-legend", "--fields=unit,active");
    }

    @Test
    void aOneshotThatIsDoneHasStarted() throws IOException {
        String file = file("once.service", "[Service]\nType=oneshot\nExecStart=/bin/true\n");
        check(0, "Unit once.service inactive\nUnit once.service launched on 0a1b2c3d.../10.0.0.1\n", "", "start", file);
    }

    @Test
    void aFailedStartIsAFailure() throws IOException {
        String file = file("bad.service", "[Service]\nExecStart=/bin/false\n");
        check(
                1,
                "Unit bad.service inactive\nUnit bad.service launched on 0a1b2c3d.../10.0.0.1\n",
                "Failed to find an active unit bad.service within 2s: it is failed."
                        + " See: fleetctl status bad.service\n",
                "start",
                file);
    }

    @Test
    void aRestartStartsTheUnitOnceMore() throws IOException {
        assertEquals(0, run("start", file("a.service", SLEEPER)).exitCode());
        check(
                0,
                "Unit a.service loaded on 0a1b2c3d.../10.0.0.1\nUnit a.service launched on 0a1b2c3d.../10.0.0.1\n",
                "",
                "restart",
                "a");
        assertEquals(2, cluster.agents.startsOf("a.service"));
    }

    @Test
    void noBlockOnlyTriggers() throws IOException {
        check(
                0,
                "Unit a.service inactive\nTriggered unit a.service start\nTriggered unit a.service start\n",
                "",
                "start",
                "--no-block",
                file("a.service", SLEEPER));
    }

    @Test
    void aUnitThatFitsNowhereEndsTheWaitOnlyWhenAsked() throws IOException {
        String file = file("m.service", SLEEPER + "[X-Fleet]\nMachineMetadata=planet=mars\n");
        String reason = "timed out waiting for unit m.service to report state launched\n";
        check(
                1,
                "Unit m.service inactive\n",
                "Error waiting for units: " + reason + "Error waiting for unit states, exit status: " + reason,
                "start",
                "--block-attempts=1",
                file);
        check(0, "", "Successfully unloaded units [].\n", "unload", "m");
    }

    @Test
    void aLongWaitEndsWhenTheApiStaysAway() throws Exception {
        String file = file("m.service", SLEEPER + "[X-Fleet]\nMachineMetadata=planet=mars\n");
        var looks = new CountDownLatch(5);
        cluster.afterLook = looks::countDown;
        var start = CompletableFuture.supplyAsync(() -> run("start", file));
        assertTrue(looks.await(20, TimeUnit.SECONDS));
        cluster.api.close();
        CommandLine line = start.join();
        assertEquals(1, line.exitCode());
        assertTrue(line.err().startsWith("Error retrieving list of active machines from fleet API ("), line.err());
    }

    @Test
    void aRequestTimeoutOfZeroWaitsForASlowResponse() throws IOException {
        String file = file("a.service", SLEEPER);
        cluster.afterLook = () -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        check(0, "Unit a.service inactive\n", "", "--request-timeout=0", "submit", file);
    }

    @Test
    void twoDashesEndTheGlobalOptions() throws IOException {
        check(0, "Unit a.service inactive\n", "", "--", "submit", file("a.service", SLEEPER));
    }

    @Test
    void aGlobalUnitIsOnlyTriggered() throws IOException {
        String file = file("g.service", SLEEPER + "[X-Fleet]\nGlobal=true\n");
        check(0, "Unit g.service \nTriggered global unit g.service start\n", "", "start", file);
        check(
                0,
                "g.service\tlaunched\t-\tglobal\n",
                "",
                "list-unit-files",
                "--no-legend",
                "--fields=unit,dstate,state,target");
    }

    @Test
    void aChangedFileCountsOnlyWithReplace() throws IOException {
        String file = file("a.service", SLEEPER);
        check(0, "Unit a.service inactive\n", "", "submit", file);
        file("a.service", "[Service]\nExecStart=/bin/sleep 60\n");
        check(
                0,
                "",
                "WARNING: Unit a.service in registry differs from local unit file " + file
                        + ". Add --replace to override.\n",
                "submit",
                file);
        check(0, "Unit a.service inactive\n", "", "submit", "--replace", file);
        check(0, "Found same Unit(a.service) in Registry, nothing to do\n", "", "submit", "--replace", file);
        assertEquals(0, run("start", file).exitCode());
        file("a.service", SLEEPER);
        check(
                0,
                "",
                "Warning: can not replace Unit(a.service) in state 'launched', use the appropriate command\n",
                "submit",
                "--replace",
                file);
        check(
                0,
                "Unit a.service inactive\nUnit a.service launched on 0a1b2c3d.../10.0.0.1\n",
                "",
                "start",
                "--replace",
                file);
    }

    @Test
    void anInstanceComesFromItsTemplate() throws IOException {
        String template = file("t@.service", SLEEPER);
        String instance = dir.resolve("t@1.service").toString();
        check(0, "Unit t@1.service inactive\n", "", "submit", instance);
        check(0, "Unit t@.service inactive\n", "", "submit", template);
        check(
                1,
                "",
                "Error starting units: googleapi: Error 400: cannot activate template \"t@.service\"\n",
                "start",
                template);
        file("t@.service", "[Service]\nExecStart=/bin/sleep 60\n");
        check(0, "Unit t@1.service inactive\n", "", "submit", "--replace", instance);
        check(0, "[Service]\nExecStart=/bin/sleep 60\n", "", "cat", "t@1");
    }
}
