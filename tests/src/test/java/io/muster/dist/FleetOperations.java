package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;

/// The steps of [FleetIT] with units that stop slowly or fail.
///
/// @param nodes in the order of their machine IDs, without any units
record FleetOperations(List<Container> nodes) {
    /// Records when it runs, and cannot stop while `/run/hold` exists.
    private static final String SLOW = """
            [Service]
            ExecStart=/bin/sh -c "while date +%%s%%N >>/var/lib/ticks; do sleep 0.2; done"
            ExecStop=/bin/sh -c "sleep 1; while test -e /run/hold; do sleep 0.2; done"
            TimeoutStopSec=10min
            """;

    private static final String SLEEP = "[Service]\nExecStart=/bin/sleep infinity\n";
    private static final String FAILED_DEPENDENCY =
            "[Unit]\nRequisite=rescue.service\nAfter=rescue.service\n[Service]\nType=oneshot\nExecStart=/bin/true\n";
    private static final String GLOBAL = "[X-Fleet]\nGlobal=true\n";

    void run() {
        // Not in parallel: a rollout's reloads delay the crash report that `start` expects within 2 seconds.
        startFailsWithItsCause();
        rolloutHaltsAtFirstFailure();
        write("slow", SLOW);
        write("side", SLEEP + "[Unit]\nBindsTo=slow.service\nAfter=slow.service\n[X-Fleet]\nMachineOf=slow.service\n");
        fleetctl("start slow side");
        fleetctl("restart slow");
        host(nodes).await("systemctl is-active side", "active"::equals);
        drainWaitsForSlowStop();
        stoppingFleetWaitsForSlowStop();
        fenceKillsSlowStop();
        nodes.getFirst().await("fleetctl destroy slow side >/dev/null && echo done", "done"::equals);
    }

    private void startFailsWithItsCause() {
        startFails("needy", SLEEP + "[Unit]\nRequires=absent.service\n", "absent.service not found");
        startFails("misspelt", "[Service]\nExecStrat=/bin/true\n", "bad unit file setting");
        startFails("missing", "[Service]\nExecStart=/bin/absent\n", "it is failed");
        startFails(
                "looping",
                "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=/bin/sleep 0.3\nRestart=always\nRestartSec=0\n",
                "systemd restarted it");
        startFails("dependent", FAILED_DEPENDENCY, "it requires failed");
        fleetctl("destroy dependent needy misspelt missing looping");
    }

    private void startFails(String unit, String text, String cause) {
        write(unit, text);
        Command start = nodes.getFirst()
                .exec("fleetctl", "--request-timeout=20", "start", "--block-attempts=60", "/srv/" + unit);
        assertEquals(1, start.exitCode(), unit);
        assertTrue(start.errors().contains(cause), start.errors());
    }

    private void rolloutHaltsAtFirstFailure() {
        write("router", SLEEP + GLOBAL);
        fleetctl("start router");
        nodes.forEach(node -> node.await("systemctl is-active router", "active"::equals));
        rolloutHalts("[Service]\nExecStart=/bin/absent\n", "it is failed");
        rolloutHalts(FAILED_DEPENDENCY, "it requires failed");
        write("router", SLEEP + "ExecStartPre=/bin/sh -c \"date +%%s%%N >/run/fixed\"\n" + GLOBAL);
        fleetctl("start --replace router");
        nodes.getLast().await("cat /run/fixed", time -> !time.isEmpty());
        List<String> times =
                nodes.stream().map(node -> node.shell("cat /run/fixed")).toList();
        assertEquals(times.stream().sorted().toList(), times);
        fleetctl("destroy router");
    }

    private void rolloutHalts(String text, String cause) {
        write("router", text + GLOBAL);
        fleetctl("start --replace router");
        for (Container node : others(nodes.getFirst())) {
            node.await("journalctl -u fleet | grep 'rollout halted'", log -> log.contains(cause));
            node.shell("systemctl is-active router && grep infinity /run/fleet/units/router.service");
        }
    }

    private void drainWaitsForSlowStop() {
        Container old = holdHost();
        String drain = "fleetctl --request-timeout=20 drain $(cat /etc/machine-id)";
        old.shell("systemd-run --unit=drain --remain-after-exit " + drain);
        old.await(
                "journalctl -u drain", log -> log.contains("Waiting for unit slow.service: it is still deactivating"));
        old.shell("rm /run/hold");
        old.await("systemctl show -P SubState drain", "exited"::equals);
        assertMovedWithoutOverlap(old);
        old.shell("fleetctl --request-timeout=20 uncordon $(cat /etc/machine-id)");
    }

    private void stoppingFleetWaitsForSlowStop() {
        Container old = holdHost();
        enableFence(old);
        old.shell("systemctl stop --no-block fleet; sleep " + FleetIT.BEYOND_TTL_SECONDS);
        old.shell("rm /run/hold /etc/fleet/fleet.conf; systemctl stop fleet");
        assertMovedWithoutOverlap(old);
        String after = old.shell("systemctl start fleet; systemctl show -P After fleet");
        assertTrue(after.contains("dbus.service"), after);
    }

    private void fenceKillsSlowStop() {
        Container old = holdHost();
        enableFence(old);
        old.shell("systemctl kill --signal=STOP etcd2");
        assertMovedWithoutOverlap(old);
        old.shell("systemctl kill --signal=CONT etcd2; rm /run/hold /etc/fleet/fleet.conf; systemctl restart fleet");
        old.await("fleetctl list-machines --no-legend", list -> list.lines().count() == nodes.size());
    }

    private static void enableFence(Container node) {
        node.shell("echo fence=true | install -D /dev/stdin /etc/fleet/fleet.conf");
        node.await(
                "systemctl kill --kill-whom=main --signal=HUP fleet; sleep 1; journalctl -u fleet --since=-2s -o cat",
                log -> log.contains("the configuration was read again"));
    }

    private Container holdHost() {
        Container host = host(nodes);
        host.shell("touch /run/hold");
        return host;
    }

    private void assertMovedWithoutOverlap(Container old) {
        Container next = host(others(old));
        next.await("test -s /var/lib/ticks && systemctl is-active side", "active"::equals);
        old.await("systemctl show -P MainPID slow", "0"::equals);
        long ended = Long.parseLong(old.shell("tail -n 1 /var/lib/ticks && rm /var/lib/ticks"));
        assertTrue(ended < Long.parseLong(next.shell("head -n 1 /var/lib/ticks")), old::journal);
    }

    private static Container host(List<Container> candidates) {
        return FleetIT.awaitHost("slow", candidates);
    }

    private List<Container> others(Container node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    private void write(String unit, String text) {
        nodes.getFirst().write(Map.of("/srv/" + unit + ".service", text));
    }

    private void fleetctl(String line) {
        nodes.getFirst().shell("cd /srv && fleetctl --request-timeout=20 " + line);
    }
}
