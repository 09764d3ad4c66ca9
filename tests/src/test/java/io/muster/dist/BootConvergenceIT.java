package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Unit order, options after a reboot and `node-agent status`, on real systemd.
@Tag("system")
@Tag("machines")
class BootConvergenceIT extends OnSystemdMachines {
    private static final String USER_DATA = "/var/lib/coreos-install/user_data";
    private static final String ETCDCTL = RebootCheck.ETCDCTL;

    @Test
    void orderAndOptionsHoldAtEveryBoot() {
        Container machine = machines.boot(
                1,
                Map.of(
                        USER_DATA,
                        """
                #cloud-config
                write_files:
                  - {path: /run/app.env, content: MODE=configured}
                coreos:
                  etcd2:
                    name: one
                    advertise-client-urls: http://$private_ipv4:2379
                    listen-client-urls: http://0.0.0.0:2379
                  units:
                """ + oneshot("first", "", "sleep 2; test ! -e /run/order && echo first >/run/order") + """
                    - name: etcd2.service
                      command: start
                      enable: true
                      drop-ins:
                        - name: hold.conf
                          content: |
                            [Service]
                            ExecStartPre=+/bin/sh -c 'echo member >>/run/order; until test -e /srv/go; do sleep 0.2; done'
                """
                                + oneshot("writer", "After=etcd2.service", ETCDCTL + " set /step writer >>/run/order")
                                + oneshot("reader", "", ETCDCTL + " get /step && echo reader >>/run/order") + """
                    - name: app.service
                      command: start
                      enable: true
                      content: |
                        [Service]
                        Type=oneshot
                        RemainAfterExit=yes
                        EnvironmentFile=-/run/app.env
                        ExecStart=/bin/sh -c 'env >/run/app.seen'
                        [Install]
                        WantedBy=multi-user.target
                """));
        machine.await("systemctl is-active muster-boot", "active"::equals);
        assertStatus(machine, 3, "queued     start reader.service", 1);
        machine.shell("touch /srv/go");
        assertConverged(machine);

        machines.reboot(List.of(machine));
        assertConverged(machine);

        machine.shell("rm " + USER_DATA);
        machines.reboot(List.of(machine));
        assertStatus(machine, 3, "no-user-data");
        machine.await("etcdctl --endpoints http://%s:2379 get /step".formatted(machines.address(1)), "writer"::equals);
    }

    private void assertConverged(Container machine) {
        assertStatus(machine, 0, "applied");
        assertEquals("first\nmember\nwriter\nreader", machine.shell("cat /run/order"));
        assertEquals("MODE=configured", machine.shell("grep MODE /run/app.seen"));
        assertEquals(
                "writer", machine.shell(ETCDCTL + " --endpoints http://" + machines.address(1) + ":2379 get /step"));
    }

    @Test
    void unitsThatWaitForTheBootDoNotDeadlock() {
        Container machine = machines.boot(
                2,
                Map.of(
                        USER_DATA,
                        "#cloud-config\ncoreos:\n  units:\n"
                                + oneshot("starter", "", "systemctl start etcd2 && echo starter >>/run/order")
                                + oneshot("late", "After=multi-user.target", "echo late >>/run/order")));
        machine.awaitSystemd();
        assertStatus(machine, 0, "applied");
        assertEquals("starter\nlate", machine.shell("cat /run/order"));

        machine.write(Map.of(
                USER_DATA,
                "#cloud-config\ncoreos:\n  units:\n"
                        + oneshot("client", "Requires=etcd2.service\\nAfter=etcd2.service", ETCDCTL + " ls")));
        machines.reboot(List.of(machine));
        assertStatus(machine, 0, "done       start client.service");
        assertTrue(machine.shell("journalctl -b -u muster-boot").contains("queued     start client.service"));
    }

    @Test
    void statusFollowsTheMachine() {
        Container machine = machines.boot(3, Map.of("/srv/units", """
                #cloud-config
                coreos:
                  units:
                    - {name: flanneld.service, command: start}
                    - {name: web.service, command: start, content: "[Service]\\nExecStart=/bin/sleep infinity"}
                """));
        machine.awaitSystemd();
        assertStatus(machine, 3, "no-user-data");

        Command plan = machine.exec("node-agent", "plan", "/srv/units");
        assertEquals(1, plan.exitCode());
        assertTrue(plan.output().contains("failed     start flanneld.service"), plan::output);
        assertTrue(plan.output().contains("change     start web.service"), plan::output);

        machine.shell("mkdir -p /var/lib/coreos-install && touch /srv/units && mv /srv/units " + USER_DATA);
        assertStatus(machine, 1, "there is no unit file flanneld.service");
        assertEquals("active", machine.shell("systemctl is-active web"));

        machine.shell("cd /etc/systemd/system && cp web.service flanneld.service && systemctl start flanneld");
        assertStatus(machine, 0, "applied");
        machine.shell("systemctl stop web && journalctl --sync");
        assertStatus(machine, 1, "web.service is not running");

        scriptsRunInOrderAndKeysAreImported(machine);
        crashedAndDisabledUnitsAreNoSuccess(machine);
    }

    @Test
    void statusFollowsTheMemberAndFleet() {
        String document = """
                #cloud-config
                coreos:
                  etcd2:
                    name: one
                    initial-advertise-peer-urls: http://127.0.0.1:%d
                  units:
                    - {name: etcd2.service, command: restart}
                    - {name: fleet.service, command: start}
                """;
        Container machine = machines.boot(4, Map.of(USER_DATA, document.formatted(2380)));
        machine.awaitSystemd();
        assertStatus(machine, 0, "applied");
        assertTrue(machine.shell("systemctl status etcd2").contains("has a leader"));

        // a second daemon takes the machine ID, as a clone would
        machine.shell("systemctl stop fleet && systemd-run --unit=clone -E FLEET_UNITS_DIRECTORY=/run/clone"
                + " -E FLEET_PUBLIC_IP=10.9.9.9 -E FLEET_AGENT_TTL=10s fleetd");
        machine.await(
                "curl -s http://127.0.0.1:2379/v2/keys/_coreos.com/fleet/machines?recursive=true",
                keys -> keys.contains("10.9.9.9"));
        machine.shell("systemctl start fleet");
        assertStatus(machine, 1, "the machine at 10.9.9.9 is already registered");
        machine.shell("systemctl stop clone && systemctl restart fleet");
        assertStatus(machine, 0, "applied");

        machine.write(Map.of("/srv/moved", document.formatted(7001), "/srv/loop", """
                #cloud-config
                coreos:
                  units:
                    - {name: loop.service, command: start, content: "[Service]\\nExecStart=/bin/sleep 2\\nRestart=always\\nRestartSec=2"}
                """));
        machine.shell("node-agent apply /srv/loop");
        // Until its first exit, the unit looks like any that runs.
        machine.await(
                "systemctl show -P NRestarts loop", count -> !count.strip().equals("0"));
        assertStatus(machine, 1, "loop.service is in a restart loop");
        machine.shell("systemctl stop loop && node-agent apply /srv/moved");
        machine.await("curl -s http://127.0.0.1:2379/v2/members", members -> members.contains("127.0.0.1:7001"));
        machine.shell("export ETCDCTL_API=2 && etcdctl member update $(etcdctl member list | cut -d: -f1)"
                + " http://127.0.0.1:7002");
        assertStatus(machine, 1, "etcdctl member update");
    }

    private static void crashedAndDisabledUnitsAreNoSuccess(Container machine) {
        String document = """
                #cloud-config
                coreos:
                  units:
                    - name: app.service
                      command: start
                      enable: true
                      content: "[Service]\\nExecStart=%s\\n[Install]\\nWantedBy=multi-user.target"
                """;
        machine.write(Map.of(
                "/srv/broken",
                document.formatted("/missing"),
                "/srv/working",
                document.formatted("/bin/sleep infinity\\nRestart=always")));
        assertEquals(1, machine.exec("node-agent", "apply", "/srv/broken").exitCode());

        machine.shell("node-agent apply /srv/working && systemctl kill --signal=KILL app");
        machine.await(
                "node-agent status; echo $?",
                output -> output.contains("restarted after a failure") && output.endsWith("3"));

        machine.shell("systemctl disable app");
        assertStatus(machine, 1, "app.service is not enabled");
    }

    private static void scriptsRunInOrderAndKeysAreImported(Container machine) {
        machine.write(Map.of(
                "/srv/keys", "HTTP/1.0 200 OK\r\n\r\n[{\"key\": \"ssh-rsa AAAA imported\"}]", "/srv/message", """
                Content-Type: multipart/mixed; boundary=cut

                --cut
                Content-Type: text/cloud-config

                users: [{name: ops, groups: [sudo], coreos-ssh-import-url: "http://127.0.0.1:8000/"}]
                --cut
                Content-Type: text/x-shellscript

                #!/bin/sh
                sleep 1; echo one >>/run/order
                --cut
                Content-Type: text/x-shellscript

                #!/bin/sh
                echo two >>/run/order; exit 1
                --cut--
                """));
        machine.shell(
                "systemd-run systemd-socket-activate --listen=127.0.0.1:8000 --accept --inetd sh -c 'sed -n /^.$/q; cat /srv/keys'");

        machine.shell("node-agent apply /srv/message");

        assertStatus(machine, 1, ".service has failed");
        assertEquals("one\ntwo", machine.shell("cat /run/order"));
        assertEquals("ssh-rsa AAAA imported", machine.shell("cat /home/ops/.ssh/authorized_keys"));
        assertEquals("root", machine.shell("runuser -u ops -- sudo -n whoami"));
    }

    private static String oneshot(String name, String dependencies, String script) {
        return """
                    - name: %s.service
                      command: start
                      content: "[Unit]\\n%s\\n[Service]\\nType=oneshot\\nExecStart=/bin/sh -c '%s'"
                """.formatted(name, dependencies, script);
    }

    private static void assertStatus(Container machine, int exitCode, String text) {
        assertStatus(machine, exitCode, text, 180);
    }

    private static void assertStatus(Container machine, int exitCode, String text, int timeoutSeconds) {
        Command status = machine.exec("node-agent", "status", "--wait", "--timeout=" + timeoutSeconds);
        assertEquals(exitCode, status.exitCode(), () -> status + machine.journal());
        assertTrue(status.output().contains(text), status::output);
    }
}
