package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Plays an autoscaling group as the manual sets it up. Its decisions rest only on the hook and the readiness URL.
@Tag("system")
@Tag("machines")
class AutoscalingIT extends OnSystemdMachines {
    private static final int SIZE = 3;
    private static final int MACHINES = 3 * SIZE;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private final MarkdownPage page =
            new MarkdownPage(Path.of(System.getProperty("muster.sources", ".."), "docs/machines/autoscaling.md"));
    private final Map<Integer, Container> booted = new TreeMap<>();

    @Test
    void groupReplacesAllMachinesWithTheHookAndWithoutIt() {
        Path haproxy = Prerequisites.program("haproxy", "haproxy");
        var workstation = new Workstation(machines, page.blockStarting("node-agent init"));
        String userData = workstation.userDataWith(page.blockStarting("coreos:"));
        bootTogether(1, userData);
        IntStream.rangeClosed(1, SIZE).forEach(this::awaitReady);
        var writes = BalancedWrites.start(workstation, haproxy, machines, MACHINES);

        // A successor that waited for the page's ten minutes would not be ready in time.
        int first = writes.awaitNext();
        launch(4, userData);
        retire(1);
        retire(2);
        launch(5, userData);
        retire(3);
        launch(6, userData);
        Duration withHook = writes.longestPauseSince(first);
        System.out.printf("With the hook, the longest pause was %d ms.%n%s%n", withHook.toMillis(), writes.failures());

        first = writes.awaitNext();
        String impatient = userData.replace("join-replace-after: 10m", "join-replace-after: 30s");
        for (int lost = 4; lost <= 6; lost++) {
            machine(lost).kill();
            launch(lost + SIZE, impatient);
        }
        System.out.printf(
                "Without it, the longest pause was %d ms.%n",
                writes.longestPauseSince(first).toMillis());

        writes.assertNoWriteIsLost();
        assertHealthyClusterFrom(7);
        assertTrue(withHook.compareTo(ELECTION_TIMEOUT.multipliedBy(2)) <= 0, () -> "writes paused for " + withHook);
    }

    /// A regional group on Google Cloud adds a machine in each zone, and has no hook.
    @Test
    void groupThatAddsThreeMachinesAtOnceLosesNoWrite() {
        Path haproxy = Prerequisites.program("haproxy", "haproxy");
        var workstation = new Workstation(machines, page.blockStarting("node-agent init"));
        String userData = workstation
                .userDataWith(page.blockStarting("coreos:"))
                .replace("join-replace-after: 10m", "join-replace-after: 10s");
        bootTogether(1, userData);
        IntStream.rangeClosed(1, SIZE).forEach(this::awaitReady);
        var writes = BalancedWrites.start(workstation, haproxy, machines, 2 * SIZE);

        bootTogether(4, userData);
        var waiting = new ArrayList<>(List.of(4, 5, 6));
        // The worst case: all three are spares before the group first checks them.
        waiting.forEach(number -> awaitSuccess(number, check(number) + "?exclude=voters"));
        var old = new ArrayList<>(List.of(machine(1), machine(2), machine(3)));
        while (!waiting.isEmpty()) {
            List<Integer> ready = machine(waiting.getFirst())
                    .await(
                            "a ready machine among " + waiting,
                            () -> waiting.stream()
                                    .filter(number -> probe(check(number)).exitCode() == 0)
                                    .toList(),
                            found -> !found.isEmpty());
            waiting.removeAll(ready);
            List<Container> terminated = old.subList(0, ready.size());
            Concurrently.forEach(terminated, Container::shutDown);
            terminated.clear();
            assertDoesNotThrow(writes::awaitNext, () -> "writes stopped after machines " + ready + " were ready");
        }
        List.of(4, 5, 6).forEach(this::awaitReady);

        writes.assertNoWriteIsLost();
        assertHealthyClusterFrom(4);
    }

    private void bootTogether(int first, String userData) {
        List<Container> added = SystemdMachines.bootAll(SIZE, number -> machines.boot(first + number - 1, userData));
        IntStream.range(0, SIZE).forEach(index -> booted.put(first + index, added.get(index)));
    }

    private void assertHealthyClusterFrom(int first) {
        Container last = machine(first + SIZE - 1);
        List<String> addresses =
                IntStream.range(first, first + SIZE).mapToObj(machines::address).toList();
        // A single attempt may meet an election or time out.
        last.await(
                "etcdctl member list | grep -o '[0-9.]*:2380' | cut -d: -f1 | sort",
                listed -> listed.lines().toList().equals(addresses));
        last.await("etcdctl doctor --strict", report -> report.contains("no problems found"));
    }

    private void launch(int number, String userData) {
        booted.put(number, machines.boot(number, userData));
        awaitReady(number);
    }

    private void awaitReady(int number) {
        awaitSuccess(number, check(number));
    }

    private String check(int number) {
        return page.blockStarting("curl -fsS --max-time").strip().replace("10.0.0.1", machines.address(number));
    }

    private void awaitSuccess(int number, String check) {
        machine(number).await(check, () -> probe(check), done -> done.exitCode() == 0);
    }

    private Command probe(String check) {
        return machines.discovery().exec("sh", "-c", check);
    }

    private void retire(int number) {
        machine(number).shell(page.blockStarting("node-agent retire"));
        machine(number).kill();
    }

    private Container machine(int number) {
        return Objects.requireNonNull(booted.get(number));
    }
}
