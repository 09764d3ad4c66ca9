package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.agent.machine.CommandRunner;
import io.muster.storage.RemovalMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The state of a finished boot, from what systemd and the services report.
class BootStatusTest {
    private static final String MEMBER = "etcd2.service";
    private static final String FLEET = "fleet.service";
    private static final String HEALTHY = "StatusText=ok: member 1 has a leader";

    private final Map<String, String> units = new HashMap<>();
    private String journal = "";
    private TargetSystem target;

    private final class Host implements CommandRunner {
        @Override
        public Result run(String input, List<String> command) {
            throw new AssertionError("status ran " + command);
        }

        @Override
        public Result query(List<String> command) {
            return new Result(
                    0,
                    command.getFirst().equals("journalctl")
                            ? journal
                            : units.getOrDefault(command.getLast(), "ActiveState=inactive"));
        }

        @Override
        public boolean isLive() {
            return true;
        }
    }

    @BeforeEach
    void boot(@TempDir Path root) throws IOException {
        target = new TargetSystem(root, new Host(), "/var/lib/coreos-cloudinit");
        InstantSource clock = InstantSource.system();
        target.reports().save(BootReport.running(clock).withResults(List.of(), clock));
    }

    @Test
    void followsTheMembersOwnReport() throws IOException {
        active(MEMBER, 5, HEALTHY);
        assertEquals("", assertState("applied", "").message());
        active(MEMBER, 5, "StatusText=waiting: no leader");
        assertState("running", "no leader");
        active(MEMBER, 5, "StatusText=failed: moved");
        assertState("failed", "moved");
        active(MEMBER, 5, "StatusText=note: a proxy");
        assertTrue(assertState("applied", "a proxy").lines().contains("note       a proxy"));
        active(MEMBER, 5, "StatusText=");
        assertState("applied", "does not report");
    }

    @Test
    void aRestartLoopWithExitStatusZeroIsNoSuccess() throws IOException {
        String waiting = "ActiveState=activating\nSubState=auto-restart\nResult=success\n" + HEALTHY + "\nNRestarts=";
        units.put(MEMBER, waiting + 0);
        assertState("running", "will be restarted");
        units.put(MEMBER, waiting + 4);
        assertState("failed", "restart loop");
    }

    @Test
    void aRestartedUnitMustOutlastItsLoop() throws IOException {
        active(MEMBER, 20, HEALTHY + "\nNRestarts=1");
        assertState("running", "was restarted");
        active(MEMBER, 31, HEALTHY + "\nNRestarts=1");
        assertState("applied", "");

        journal = "1000.5 host systemd[1]: Scheduled restart job\n1020.5 host systemd[1]: Scheduled restart job";
        active(MEMBER, 31, HEALTHY + "\nNRestarts=2");
        assertState("running", "restart loop");
        active(MEMBER, 41, HEALTHY + "\nNRestarts=2");
        assertState("applied", "");
    }

    @Test
    void aRemovedMemberFailsUnlessTheMachineHasLeft() throws IOException {
        write("etc/machine-id", "abc");
        write("etc/systemd/system/" + MEMBER, "[Service]\nEnvironment=ETCD_DATA_DIR=/srv/data\n");
        assertState("applied", "");
        Files.createDirectories(target.root().resolve("srv/data"));
        RemovalMark.save(target.root().resolve("srv/data"));
        assertState("failed", "was removed from its cluster; to rejoin, run node-agent join");
        write("var/lib/muster/leave/left", "");
        assertState("applied", "has left its cluster");
    }

    @Test
    void followsFleetsOwnReportWhileItRuns() throws IOException {
        active(FLEET, 1, "");
        assertState("running", "fleetd is starting");
        write("run/fleet/condition", "failed: duplicate machine ID\n");
        assertState("failed", "duplicate machine ID");
        units.remove(FLEET);
        assertState("applied", "");
    }

    private void active(String unit, int seconds, String more) {
        long since = System.nanoTime() / 1000 - seconds * 1_000_000L;
        units.put(unit, "ActiveState=active\nSubState=running\nActiveEnterTimestampMonotonic=" + since + "\n" + more);
    }

    private void write(String path, String text) throws IOException {
        Path file = target.root().resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private BootReport assertState(String state, String text) throws IOException {
        BootReport report = new BootStatus(target, true).current().orElseThrow();
        assertEquals(state, report.state(), report::message);
        assertTrue(report.message().contains(text), report::message);
        return report;
    }
}
