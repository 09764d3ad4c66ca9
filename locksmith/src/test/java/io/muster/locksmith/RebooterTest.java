package io.muster.locksmith;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Arguments;
import io.muster.embedded.FaultProxy;
import io.muster.keyspace.reboot.LockOutcome.Done;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A machine whose programs are scripts, and whose time passes at once.
@Tag("integration")
class RebooterTest {
    private final FaultProxy member = FaultProxy.start();
    private final Map<Integer, Event> events = new TreeMap<>();

    @TempDir
    private Path root;

    private ClusterLock lock;
    private Machine machine;
    private ZonedDateTime now = ZonedDateTime.parse("2026-03-26T12:00:00Z");
    private int pauses;

    /// Something that happens while the daemon waits.
    private interface Event {
        void happen() throws IOException, CommandFailure;
    }

    /// Time that ends after many pauses.
    private final Rebooter.Time time = new Rebooter.Time() {
        @Override
        public ZonedDateTime now() {
            return now;
        }

        @Override
        public void pass(Duration duration) throws InterruptedException {
            now = now.plus(duration);
            Event event = events.remove(++pauses);
            try {
                if (event != null) {
                    event.happen();
                }
            } catch (IOException | CommandFailure e) {
                throw new IllegalStateException(e);
            }
            if (pauses == 500) {
                throw new InterruptedException("the test is over");
            }
        }
    };

    @BeforeEach
    void prepare() throws Exception {
        Files.createDirectory(root.resolve("run"));
        Files.writeString(Files.createDirectory(root.resolve("etc")).resolve("machine-id"), "m1\n");
        TestPrograms.write(root.resolve("who"), "cat \"$ROOT/users\" 2>/dev/null");
        TestPrograms.write(root.resolve("wall"), "echo \"wall $*\" >>\"$ROOT/told\"");
        TestPrograms.write(root.resolve("systemctl"), """
                case "$*" in
                is-system-running) echo running ;;
                is-active*) [ ! -e "$ROOT/$2" ] || echo active ;;
                *) echo "$*" >>"$ROOT/told"; [ ! -e "$ROOT/refuses" ] || [ "$1" != reboot ] ;;
                esac""");
        machine = new Machine(root, Map.of("PATH", root + ":/usr/bin:/bin", "ROOT", root.toString()));
        var options = new Options(
                Arguments.leading(Options.ALL, List.of("--endpoint", member.url())), Map.of(), "LOCKSMITHD_");
        lock = options.lock(System.err);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void aMachineRebootsOnceTheOthersAreBack() throws Exception {
        lock.take("m2", false);
        events.put(2, this::needReboot);
        events.put(5, () -> lock.release("m2"));
        run(Strategy.ETCD_LOCK, Optional.empty());
        assertEquals(List.of("reboot"), told());
        assertEquals(List.of("m1"), holders());

        // the next start of the daemon, after the reboot
        Files.delete(root.resolve("run/reboot-required"));
        assertThrows(InterruptedException.class, () -> run(Strategy.ETCD_LOCK, Optional.empty()));
        assertEquals(List.of(), holders());
        assertEquals(List.of("reboot"), told());
    }

    @Test
    void theClustersUnitsLeaveFirstAndUsersAreWarned() throws Exception {
        Files.createFile(root.resolve("fleet.service"));
        Files.writeString(root.resolve("users"), "core tty1\n");
        needReboot();
        run(Strategy.REBOOT, Optional.empty());
        assertEquals(List.of("wall This machine reboots in 5 minutes!", "stop fleet.service", "reboot"), told());
        assertEquals(1, pauses);
        assertEquals(List.of(), holders());
    }

    @Test
    void aWindowIsWaitedFor() throws Exception {
        needReboot();
        run(Strategy.REBOOT, Optional.of(RebootWindow.parse("Fri 03:00", "1h")));
        assertEquals(ZonedDateTime.parse("2026-03-27T03:00:00Z"), now);
    }

    @Test
    void aMachineThatMayNotRebootLetsOthersGoFirst() throws Exception {
        Files.createFile(root.resolve("refuses"));
        Files.createFile(root.resolve("fleet.service"));
        needReboot();
        events.put(1, () -> {
            assertEquals(List.of(), holders());
            Files.delete(root.resolve("refuses"));
        });
        run(Strategy.ETCD_LOCK, Optional.empty());
        assertEquals(
                List.of("stop fleet.service", "reboot", "start fleet.service", "stop fleet.service", "reboot"), told());
    }

    @Test
    void bestEffortNeedsNoLockWithoutAMember() throws Exception {
        lock.take("m2", false);
        needReboot();
        run(Strategy.BEST_EFFORT, Optional.empty());
        assertEquals(List.of("reboot"), told());
    }

    @Test
    void anUnknownStrategyRebootsNothing() {
        String reason = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> Strategy.of(Map.of("REBOOT_STRATEGY", "sometimes")))
                        .getMessage());
        assertTrue(reason.startsWith("unknown strategy: sometimes"), reason);
        assertEquals(Strategy.REBOOT, Strategy.of(Map.of()));
    }

    private void run(Strategy strategy, Optional<RebootWindow> window) throws CommandFailure, InterruptedException {
        new Rebooter(strategy, window, machine, lock, time).run();
    }

    private void needReboot() throws IOException {
        Files.createFile(root.resolve("run/reboot-required"));
    }

    private List<String> told() throws IOException {
        return Files.readAllLines(root.resolve("told"));
    }

    private List<String> holders() throws CommandFailure {
        return ((Done) lock.status()).now().holders();
    }
}
