package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Debian package on a small Debian with systemd.
@Tag("system")
@Tag("machines")
class DebianPackageIT extends OnSystemdMachines {
    private static final String MEMBER = "http://127.0.0.1:2379/health";

    /// All that there is, but for what a running system keeps for itself, and for /opt, which dpkg takes along when
    /// nothing else is there. Accounts stay, for files may belong to them, and the homes of `etcd` and `core`.
    private static final String FILES = "find / -xdev \\( -path /proc -o -path /sys -o -path /run -o -path /tmp"
            + " -o -path /var/tmp -o -path /var/log -o -path /var/lib/dpkg -o -path /var/lib/systemd"
            + " -o -path /var/cache \\) -prune -o ! -name '*-' ! -path /etc/.pwd.lock ! -path /opt"
            + " ! -path /var/lib/etcd ! -path /home/core -print"
            + " | sort; systemctl list-unit-files --no-legend | sort";
    private static final String USER_DATA = """
            #cloud-config
            coreos:
              etcd2:
                name: alone
                advertise-client-urls: http://127.0.0.1:2379
                listen-client-urls: http://127.0.0.1:2379
              units:
                - name: etcd2.service
                  command: start
            """;

    /// As in the tutorials of 2014. Docker mounts /etc/hostname, /etc/hosts and /etc/resolv.conf.
    private static final String TUTORIAL = """
            #cloud-config
            hostname: coreos0
            manage_etc_hosts: localhost
            write_files:
              - path: /etc/resolv.conf
                content: nameserver 127.0.0.1
            coreos:
              etcd:
                name: coreos0
                addr: 127.0.0.1:4001
                bind-addr: 0.0.0.0
                peer-addr: 127.0.0.1:7001
              units:
                - name: etcd.service
                  command: start
                - name: fleet.service
                  command: start
                  content: |
                    [Service]
                    ExecStart=/usr/bin/fleet
            """;

    private Container machine;

    @BeforeEach
    void boot() {
        Path muster = Packed.once().debian();
        machine = machines.bootStock();
        machine.copy(muster, "/tmp/muster.deb");
    }

    /// Boots three times into a member that keeps what was written, and goes without a trace.
    @Test
    void thePackageIsInstalledBootedThreeTimesAndPurged() {
        String before = machine.shell(FILES);
        // The training for the AOT cache has time limits, and the machines of other tests compete for the cores.
        machine.weighCpu(4);
        String installation = machine.shell("MUSTER_AOT_CACHE= dpkg --install /tmp/muster.deb 2>&1");
        machine.weighCpu(1);
        assertEquals(
                0, machine.exec("sh", "-c", "ls /opt/muster/cds/member-*.aot").exitCode(), installation);
        assertEquals(
                "",
                machine.exec("systemd-analyze", "verify", "etcd.service", "etcd2.service", "discovery-server.socket")
                        .errors());
        machine.write(Map.of("/tmp/user-data", USER_DATA));
        // where a tool puts it on a machine that runs already
        machine.shell("mv /tmp/user-data /var/lib/coreos-install/user_data");
        awaitHealth(MEMBER);
        etcdctl("set /booted 0", "0");
        GatewayCheck.put(machine);

        for (int boot = 1; boot <= 3; boot++) {
            machines.reboot(List.of(machine));
            awaitHealth(MEMBER);
            etcdctl("get /booted", String.valueOf(boot - 1));
            GatewayCheck.get(machine);
            etcdctl("set /booted " + boot, String.valueOf(boot));
            assertEquals("applied", machine.shell("node-agent status --wait | cut -d' ' -f1 | head -n 1"));
        }
        assertEquals("active", machine.shell("systemctl is-active node-agent.service"));
        assertEquals("etcd", machine.shell("stat -c %U /var/lib/etcd2"));
        machine.shell(
                "grep -q '/opt/muster/cds/member-.*\\.aot' /proc/$(systemctl show -P MainPID etcd2.service)/cmdline");
        machine.shell("cp /opt/muster/bin/etcdctl /tmp/copied");
        assertEquals("3", machine.shell("/tmp/copied --timeout=30s --total-timeout=60s get /booted"));
        machine.shell("systemctl start discovery-server.socket");
        awaitHealth("http://127.0.0.1:8087/health");

        machine.shell("rm /var/lib/coreos-install/user_data && dpkg --purge muster");
        assertEquals(before, machine.shell(FILES));
        assertEquals("0", machine.shell("readlink /proc/[0-9]*/exe | grep -c /opt/muster || true"));
    }

    @Test
    void tutorialMachineKeepsRunningThroughUpgradeAndReinstallation() {
        String fleetctl = "fleetctl --request-timeout=60 ";
        String pid = "systemctl show -P MainPID ";
        machine.write(Map.of("/root/user-data", TUTORIAL, "/root/hello.service", "[Service]\nExecStart=sleep 1d\n"));
        machine.shell("dpkg --install /tmp/muster.deb");
        machine.shell("install -m 600 /root/user-data /var/lib/coreos-install/user_data");
        machine.await(fleetctl + "list-machines --no-legend | wc -l", "1"::equals);
        machine.shell("node-agent status --wait");
        assertEquals(
                "coreos0\ncoreos0\nnameserver 127.0.0.1",
                machine.shell("uname -n; cat /etc/hostname /etc/resolv.conf"));
        machine.shell("grep '^127.*coreos0' /etc/hosts");
        machine.shell("curl -fsS -X PUT -d '{\"activeSize\":5}' http://127.0.0.1:7001/v2/admin/config");

        machine.shell("touch /etc/fixed && mount --bind -o ro /etc/fixed /etc/fixed");
        machine.write(Map.of(
                "/root/files", "#cloud-config\nwrite_files: [{path: /etc/fixed, content: a}, {path: /etc/later}]"));
        String report = machine.shell("! node-agent apply /root/files 2>&1 && ls /etc/later");
        assertTrue(report.contains("/etc/fixed: is a mount point"), report);

        machine.shell(fleetctl + "start /root/hello.service");
        machine.await(pid + "hello.service", number -> number.matches("[1-9][0-9]*"));
        String hello = machine.shell(pid + "hello.service");
        String fleetd = machine.shell(pid + "fleet.service");
        machine.shell("dpkg --install /tmp/muster.deb && systemctl is-active fleet.service");
        assertNotEquals(fleetd, machine.shell(pid + "fleet.service"));
        machine.shell(fleetctl + "list-units");
        assertEquals(hello, machine.shell(pid + "hello.service"));

        machine.shell("systemctl enable muster-backup.timer && dpkg --remove muster && dpkg --install /tmp/muster.deb");
        machine.await("systemctl is-active etcd fleet hello | xargs", "active active active"::equals);
        assertEquals("enabled", machine.shell("systemctl is-enabled muster-backup.timer"));

        machine.shell("dpkg --remove muster");
        machines.reboot(List.of(machine));
        machine.copy(Packed.once().debian(), "/root/muster.deb");
        machine.shell("dpkg --install /root/muster.deb");
        machine.await("systemctl is-active etcd fleet hello | xargs", "active active active"::equals);
    }

    /// Each takes the other's place and data, and what is left of the other is purged later.
    @Test
    void replacesDebiansEtcdAndIsReplacedByIt(@TempDir Path directory) throws IOException {
        String write = "curl -sf -X PUT http://127.0.0.1:2379/v2/keys/kept -d value=theirs";
        machine.copy(Packed.download("etcd-server", directory), "/root/etcd-server.deb");
        machine.shell("dpkg --install /root/etcd-server.deb");
        machine.shell(
                "echo 'DAEMON_ARGS=\"--enable-v2 --listen-metrics-urls http://127.0.0.1:2381\"' >>/etc/default/etcd"
                        + " && systemctl restart etcd.service");
        machine.await(write, response -> response.contains("theirs"));
        String settings = machine.shell("cat /etc/default/etcd");

        machine.shell("dpkg --remove etcd-server && dpkg --install /tmp/muster.deb </dev/null");
        etcdctl("get /kept", "theirs");
        etcdctl("set /added ours", "ours");
        awaitHealth("http://127.0.0.1:2381/health");
        etcdctl("member list | grep -c \"name=$(uname -n) \"", "1");

        machine.shell("dpkg --purge etcd-server && dpkg --install /tmp/muster.deb </dev/null");
        assertEquals(settings, machine.shell("cat /etc/default/etcd"));
        // the account comes back with another ID
        machine.shell("systemctl stop etcd.service && id=$(id -u etcd) && deluser --system etcd"
                + " && useradd --system --uid $id other");
        machines.reboot(List.of(machine));
        etcdctl("get /added", "ours");

        machine.shell("dpkg --remove muster && dpkg --force-confold --install /root/etcd-server.deb");
        machine.await("curl -s http://127.0.0.1:2379/v2/keys/kept", response -> response.contains("theirs"));
        machine.shell("dpkg --purge muster && systemctl restart etcd.service");
        awaitHealth(MEMBER);
        assertEquals("etcd", machine.shell("stat -c %U /var/lib/etcd/default/member"));
        assertEquals("enabled", machine.shell("systemctl is-enabled etcd.service"));
        assertEquals(settings, machine.shell("cat /etc/default/etcd"));
    }

    @Test
    void anUpgradeLeavesAloneWhatTheAdministratorDecided() {
        String units = "systemctl is-enabled muster-boot.service muster-report.service muster-boot-late.path | xargs";
        String pid = "systemctl show --property=MainPID etcd2.service";
        machine.shell("useradd --home-dir /srv/core core && mkdir /var/lib/coreos-cloudinit");
        machine.shell("dpkg --install /tmp/muster.deb && systemctl start etcd2.service");
        assertEquals("enabled enabled enabled", machine.shell(units));
        String before = machine.shell(pid);

        assertEquals("disabled", machine.shell("systemctl is-enabled muster-backup.timer || true"));
        etcdctl("set /saved 1", "1");
        machine.shell(
                "echo ETCDCTL_DIAL_TIMEOUT=60s >/etc/default/muster-backup && systemctl start muster-backup.timer muster-backup.service");
        assertEquals("etcd 600", machine.shell("stat -c '%U %a' /var/lib/muster-backup/muster-*.db | sort -u"));

        machine.shell("systemctl mask muster-boot.service && systemctl disable muster-report.service");
        // older packages took no such notes
        machine.shell("rm /var/lib/systemd/deb-systemd-helper-enabled/muster-*.dsh-also");
        machine.shell("printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d");
        machine.shell("dpkg --install /tmp/muster.deb");
        assertEquals("masked disabled enabled", machine.shell(units));
        assertEquals(before, machine.shell(pid));

        machine.shell("rm /usr/sbin/policy-rc.d && dpkg --install /tmp/muster.deb");
        assertEquals("masked disabled enabled", machine.shell(units));
        assertNotEquals(before, machine.shell(pid));

        machine.shell("dpkg --purge muster");
        assertEquals("/srv/core", machine.shell("getent passwd core | cut -d: -f6"));
        assertEquals(
                "/var/lib/coreos-cloudinit", machine.shell("ls -d /var/lib/coreos-cloudinit /var/lib/etcd2 || true"));
    }

    @Test
    void installationKeepsEarlierSettingsAndGrantsNoSudo() {
        String settings = machine.shell("dpkg-deb --info /tmp/muster.deb conffiles | xargs");
        machine.shell("echo ETCD_NAME=early | tee " + settings + " && chmod 600 /etc/default/etcd2");
        // the account as older packages left it
        machine.shell("useradd --uid 500 --no-create-home core");

        machine.shell("dpkg --install /tmp/muster.deb && dpkg --install /tmp/muster.deb");

        assertEquals("ETCD_NAME=early", machine.shell("sort -u " + settings));
        assertEquals("600", machine.shell("stat -c %a /etc/default/etcd2*"));
        assertEquals("core", machine.shell("stat -c %U /home/core"));
        assertEquals("core fleet muster-tls systemd-journal", machine.shell("id -nG core | xargs -n1 | sort | xargs"));
        assertEquals(1, machine.exec("su", "core", "-c", "sudo -n true").exitCode());

        machine.shell("systemctl start etcd.service");
        etcdctl("set /kept 1", "1");
        // where older packages kept the data
        machine.shell("systemctl stop etcd.service && rm /var/lib/etcd && mv /var/lib/muster-etcd /var/lib/etcd"
                + " && systemctl start etcd.service");
        etcdctl("get /kept", "1");

        machine.shell("chmod 700 /home/core && systemd-tmpfiles --create muster.conf");
        assertEquals("700", machine.shell("stat -c %a /home/core"));
        machine.shell("printf '#cloud-config\\nssh_authorized_keys: [k]' >/root/keys && node-agent apply /root/keys");
        // Not the watched name, which would be applied at once.
        String saved = "/var/lib/coreos-install/user_data.old";
        machine.shell("echo \"cluster-secret: $(etcdctl secret new)\" >" + saved);
        machine.shell("su core -c 'sudo -n touch /etc/sudoers.d/muster-own' && dpkg --purge muster");
        assertEquals("cluster-secret: <secret>", machine.shell("cat " + saved));
        assertEquals("README\nmuster-own", machine.shell("ls /etc/sudoers.d"));
    }

    /// Waits until `etcdctl` on the machine says so.
    private void etcdctl(String command, String wanted) {
        machine.await("etcdctl " + command, wanted::equals);
    }

    private void awaitHealth(String url) {
        machine.await("curl -s -o /dev/null -w '%{http_code}' " + url, "200"::equals);
    }
}
