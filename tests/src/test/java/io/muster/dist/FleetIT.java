package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Machines with a real systemd run the units of the cluster: the guides' walk with `fleetctl`, what happens
/// to the units in accidents, and reboots of all machines.
@Tag("system")
@Tag("ci")
class FleetIT extends OnSystemdMachines {
    /// Half of the default. A renewal may still be seven seconds late.
    private static final int TTL_SECONDS = 15;

    /// Long enough for a machine's key to expire and for an engine round to notice.
    static final int BEYOND_TTL_SECONDS = TTL_SECONDS + 3;

    private static final int SIZE = 3;
    private static final String USER_DATA = """
            #cloud-config
            coreos:
              etcd2:
                name: infra%2$d
                discovery: %1$s
                initial-advertise-peer-urls: http://$private_ipv4:2380
                advertise-client-urls: http://$private_ipv4:2379
                listen-client-urls: http://0.0.0.0:2379
                listen-peer-urls: http://$private_ipv4:2380
              update:
                reboot-strategy: etcd-lock
              fleet:
                public-ip: $private_ipv4
                metadata: rack=r%2$d
                agent-ttl: %3$ds
                etcd-request-timeout: 3
              units:
                - name: etcd2.service
                  command: start
                - name: fleet.service
                  command: start
                  drop-ins:
                    - name: restart.conf
                      content: |
                        [Service]
                        RestartSec=1
            write_files:
              - path: /etc/systemd/system/fleet.socket.d/30-ListenStream.conf
                content: |
                  [Socket]
                  ListenStream=127.0.0.1:49153
              - path: /home/core/hello.service
                content: |
                  [Unit]
                  Description=MyApp

                  [Service]
                  ExecStart=/bin/sh -c "while true; do echo Hello World; sleep 1; done"
            """;

    /// Writes one key after the other until it is told to stop, and notes what was acknowledged.
    private static final String WRITES = """
            export ETCDCTL_ENDPOINTS=http://%s:2379,http://%s:2379,http://%s:2379
            n=0
            until [ -e /tmp/enough ]; do
                n=$((n + 1))
                /opt/muster/bin/etcdctl set /written/$n $n >/dev/null 2>&1 && echo "/written/$n" >>/tmp/acknowledged
                sleep 1
            done
            sort /tmp/acknowledged >/tmp/wanted
            /opt/muster/bin/etcdctl --timeout=30s --total-timeout=60s ls --quorum /written | sort >/tmp/found
            comm -23 /tmp/wanted /tmp/found >/tmp/missing
            touch /tmp/compared""";

    @Test
    void machinesRunTheUnitsOfTheCluster() {
        String token = machines.newToken(machines.startDiscovery(), SIZE);
        List<Container> nodes = SystemdMachines.bootAll(
                SIZE, number -> machines.bootRebootable(number, USER_DATA.formatted(token, number, TTL_SECONDS)));
        nodes.forEach(node -> node.await("systemctl is-active etcd2 fleet | xargs", "active active"::equals));
        Container first = nodes.getFirst();
        first.await(
                "three machines",
                () -> fleetctl(first, "list-machines --no-legend"),
                told -> told.lines().count() == SIZE);
        assertTrue(
                fleetctl(first, "list-machines --fields=metadata --no-legend").contains("rack=r2"));

        String overTcp = first.fetch("http://127.0.0.1:49153/fleet/v1/machines", "*/*");
        assertTrue(overTcp.contains(" 403 ") && overTcp.contains("api_token_file"), overTcp);

        theWalkOfTheGuides(first, nodes);
        new FleetOperations(nodes).run();
        aKilledDaemonMovesNothing(nodes);
        aFrozenKeyspaceRestartsNothing(nodes);
        machinesThatNeedARebootTakeTurns(nodes);
        theUnitsOfADeadMachineRunElsewhere(nodes);
    }

    private static void theWalkOfTheGuides(Container first, List<Container> nodes) {
        String loaded = fleetctl(first, "load hello.service");
        assertTrue(
                loaded.matches(
                        "(?s)(Unit hello.service inactive\n)?Unit hello.service loaded on [0-9a-f]{8}\\.\\.\\./198.*"),
                loaded);
        String started = fleetctl(first, "start hello.service");
        assertTrue(started.startsWith("Unit hello.service launched on "), started);
        first.await(
                "the unit",
                () -> fleetctl(first, "list-units --no-legend"),
                told -> told.matches("hello.service\t[0-9a-f]{8}\\.\\.\\./198[.0-9]+\tactive\trunning"));
        Container there = awaitHost("hello.service", nodes);
        String status = fleetctl(there, "status hello.service");
        assertTrue(status.contains("Active: active (running)"), status);
        assertTrue(status.contains("Hello World"), status);
        theOtherMachinesTellTheSameWithoutSsh(nodes, there);
        assertEquals("Destroyed hello.service", fleetctl(first, "destroy --block-attempts=60 hello.service"));
        first.await("the end of the unit", () -> activeState(there, "hello.service"), "inactive"::equals);
    }

    /// No machine here has an `ssh`.
    private static void theOtherMachinesTellTheSameWithoutSsh(List<Container> nodes, Container there) {
        Container other =
                nodes.stream().filter(node -> !node.equals(there)).findFirst().orElseThrow();
        String status = fleetctl(other, "status hello.service");
        assertTrue(status.contains("Active: active (running)"), status);
        // systemd's own line on the start is in the journal too
        String three = "Hello World\n".repeat(3).strip();
        other.await(
                "three lines of the unit",
                () -> fleetctl(other, "journal --lines=3 --output=cat hello.service"),
                three::equals);
        // three lines that are there, and three that come
        String followed = fleetctl(other, "journal --follow --lines=3 --output=cat hello.service | head -n 6");
        assertEquals("Hello World\n".repeat(6).strip(), followed);
    }

    private static void aKilledDaemonMovesNothing(List<Container> nodes) {
        Container first = nodes.getFirst();
        for (int i = 1; i <= SIZE; i++) {
            first.shell("sed '/^.Service/i [X-Fleet]\\nConflicts=steady-*\\n' /home/core/hello.service >/tmp/steady-"
                    + i + ".service");
        }
        fleetctl(first, "start /tmp/steady-1.service /tmp/steady-2.service /tmp/steady-3.service");
        String before = mainProcesses(nodes);
        for (Container node : nodes) {
            node.shell("systemctl kill --kill-whom=main --signal=KILL fleet.service");
        }
        for (Container node : nodes) {
            node.await(
                    "another start of fleetd",
                    () -> node.shell("systemctl show -P NRestarts fleet.service"),
                    "1"::equals);
        }
        first.await(
                "the API",
                () -> fleetctl(first, "list-units --no-legend"),
                told -> told.lines()
                                .filter(line -> line.endsWith("active\trunning"))
                                .count()
                        == SIZE);
        assertEquals(before, mainProcesses(nodes));
    }

    /// For longer than the TTL of the machines' keys.
    private static void aFrozenKeyspaceRestartsNothing(List<Container> nodes) {
        String before = mainProcesses(nodes);
        nodes.forEach(node -> node.shell("systemctl kill --signal=STOP etcd2.service"));
        nodes.getFirst().shell("sleep " + BEYOND_TTL_SECONDS);
        nodes.forEach(node -> node.shell("systemctl kill --signal=CONT etcd2.service"));
        Container first = nodes.getFirst();
        first.await(
                "all units",
                () -> fleetctl(first, "list-units --no-legend"),
                told -> told.lines()
                                .filter(line -> line.endsWith("active\trunning"))
                                .count()
                        == SIZE);
        assertEquals(before, mainProcesses(nodes));
    }

    /// Although the lock has a place for each, for the keyspace needs two of them.
    private void machinesThatNeedARebootTakeTurns(List<Container> nodes) {
        nodes.getFirst().await("locksmithctl set-max " + SIZE + " >/dev/null && echo done", "done"::equals);
        Container client = machines.discovery();
        client.spawn(WRITES.formatted(machines.address(1), machines.address(2), machines.address(3)));
        nodes.forEach(node -> node.shell("touch /run/reboot-required"));
        int[] fewest = {SIZE};
        String probe = "systemctl is-active etcd2.service; test -e /run/reboot-required && echo due";
        nodes.getFirst()
                .await(
                        "three reboots",
                        () -> {
                            List<String> states = Concurrently.map(
                                    nodes, node -> node.exec("sh", "-c", probe).output());
                            int up = (int) states.stream()
                                    .filter(state -> state.startsWith("active"))
                                    .count();
                            fewest[0] = Math.min(fewest[0], up);
                            return states;
                        },
                        states -> states.stream().allMatch("active\n"::equals));
        nodes.getFirst().await("locksmithctl status", "Available: %1$d\nMax: %1$d".formatted(SIZE)::equals);
        assertEquals(SIZE - 1, fewest[0], "members that were up at the same time");

        client.shell("touch /tmp/enough");
        client.await(
                "the comparison",
                () -> client.exec("test", "-e", "/tmp/compared").exitCode(),
                code -> code == 0);
        assertEquals("", client.shell("cat /tmp/missing"), "acknowledged and lost");
        assertTrue(Integer.parseInt(client.shell("wc -l </tmp/wanted")) > SIZE);
    }

    private static void theUnitsOfADeadMachineRunElsewhere(List<Container> nodes) {
        Container first = nodes.getFirst();
        fleetctl(first, "start hello.service");
        Container there = awaitHost("hello.service", nodes);
        List<Container> others =
                nodes.stream().filter(node -> !node.equals(there)).toList();
        long killed = System.nanoTime();
        there.kill();
        awaitHost("hello.service", others);
        System.out.println("the unit of a killed machine ran elsewhere after "
                + Duration.ofNanos(System.nanoTime() - killed).toSeconds() + " s");
    }

    /// Waits until one of these machines runs the unit.
    static Container awaitHost(String unit, List<Container> nodes) {
        return nodes.getFirst()
                .await(
                        "a machine that runs " + unit,
                        () -> nodes.stream()
                                .filter(node -> activeState(node, unit).equals("active"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static String activeState(Container node, String unit) {
        return node.exec("systemctl", "is-active", unit).output().strip();
    }

    private static String mainProcesses(List<Container> nodes) {
        StringBuilder all = new StringBuilder();
        for (Container node : nodes) {
            all.append(node.name())
                    .append(' ')
                    .append(node.shell("systemctl show -P Id -P MainPID 'steady-*'"))
                    .append('\n');
        }
        return all.toString();
    }

    private static String fleetctl(Container node, String line) {
        Command command =
                node.exec("sh", "-c", "cd /home/core && /opt/muster/bin/fleetctl --request-timeout=20 " + line);
        return (command.output() + command.errors()).strip();
    }
}
