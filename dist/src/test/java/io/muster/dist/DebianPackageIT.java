package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.muster.bench.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/// The Debian package on a small Debian with systemd.
@TestInstance(Lifecycle.PER_CLASS)
class DebianPackageIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String DEBIAN = "muster-package-debian";
    private static final String MACHINE = "muster-package-machine";
    private static final String MEMBER = "http://127.0.0.1:2379/health";

    /// All that there is, but for what a running system keeps for itself, and for /opt, which dpkg takes along when
    /// nothing else is there. Accounts stay, for files may belong to them, and the home of `etcd`.
    private static final String FILES = "find / -xdev \\( -path /proc -o -path /sys -o -path /run -o -path /tmp"
            + " -o -path /var/tmp -o -path /var/log -o -path /var/lib/dpkg -o -path /var/lib/systemd"
            + " -o -path /var/cache \\) -prune -o ! -name '*-' ! -path /etc/.pwd.lock ! -path /opt"
            + " ! -path /var/lib/etcd -print"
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

    private Path directory;
    private DockerEngine docker;
    private Container machine;

    @BeforeAll
    void prepare() throws IOException {
        // sockets have short names, so not below the build directory
        directory = Files.createTempDirectory("muster-docker-");
        docker = DockerEngine.start(directory);
        docker.run("import", DebianRootFs.SERVER.tar().toString(), DEBIAN);
    }

    @AfterAll
    void removeAll() {
        if (docker != null) {
            docker.attempt(List.of("image", "rm", "--force", DEBIAN));
            docker.close();
        }
        Command.run(Path.of("/"), "rm", "-rf", "--one-file-system", directory.toString());
    }

    @BeforeEach
    void boot() throws IOException {
        machine = start(docker);
        docker.run("cp", Packed.once().debian().toString(), machine.name() + ":/tmp/muster.deb");
    }

    @AfterEach
    void remove() {
        docker.attempt(List.of("rm", "--force", "--volumes", MACHINE));
    }

    /// Boots three times into a member that keeps what was written, and goes without a trace.
    @Test
    void thePackageIsInstalledBootedThreeTimesAndPurged() throws IOException {
        String before = machine.shell(FILES);
        machine.shell("mkdir /var/lib/coreos-install && dpkg --install /tmp/muster.deb >/dev/null");
        assertEquals(
                "",
                machine.exec("systemd-analyze", "verify", "etcd.service", "etcd2.service", "discovery-server.socket")
                        .errors());
        Path userData = Files.writeString(directory.resolve("user-data"), USER_DATA);
        docker.run("cp", userData.toString(), machine.name() + ":/tmp/user-data");
        // where a tool puts it on a machine that runs already
        machine.shell("mv /tmp/user-data /var/lib/coreos-install/user_data");
        etcdctl("set /booted 0", "0");

        for (int boot = 1; boot <= 3; boot++) {
            docker.run("restart", machine.name());
            etcdctl("get /booted", String.valueOf(boot - 1));
            etcdctl("set /booted " + boot, String.valueOf(boot));
            assertEquals("applied", machine.shell("node-agent status | cut -d' ' -f1 | head -n 1"));
        }
        assertEquals("active", machine.shell("systemctl is-active node-agent.service"));
        assertEquals("etcd", machine.shell("stat -c %U /var/lib/etcd2"));
        assertEquals("3", machine.shell("cp /opt/muster/bin/etcdctl /tmp/copied && /tmp/copied get /booted"));
        machine.shell("systemctl start discovery-server.socket");
        awaitHealth("http://127.0.0.1:8087/health");

        machine.shell("dpkg --purge muster && rm -r /var/lib/coreos-install");
        assertEquals(before, machine.shell(FILES));
        assertEquals("0", machine.shell("readlink /proc/[0-9]*/exe | grep -c /opt/muster || true"));
    }

    /// Each takes the other's place, and what is left of the other is purged later.
    @Test
    void debiansEtcdAndThePackageKeepTheirHandsOffEachOther() throws IOException {
        docker.run("cp", debiansEtcd().toString(), machine.name() + ":/tmp/etcd-server.deb");
        machine.shell("dpkg --install /tmp/etcd-server.deb");
        awaitHealth(MEMBER);

        machine.shell("dpkg --remove etcd-server");
        String theirs = machine.shell("cd /var/lib/etcd && find default -type f | sort");
        machine.shell("dpkg --install /tmp/muster.deb");
        assertEquals("inactive", machine.shell("systemctl is-active etcd.service || true"));
        machine.shell("systemctl start etcd.service");
        etcdctl("set /kept 1", "1");
        // where older packages kept it
        machine.shell("systemctl stop etcd.service && mv /var/lib/muster-etcd/* /var/lib/etcd/"
                + " && systemctl start etcd.service");
        etcdctl("get /kept", "1");
        assertEquals(theirs, machine.shell("cd /var/lib/etcd && find * -type f | sort"));

        machine.shell("dpkg --purge etcd-server");
        assertEquals("etcd", machine.shell("id -nu etcd"));
        machine.shell("systemctl stop etcd.service && deluser --system etcd && systemctl start etcd.service");
        etcdctl("get /kept", "1");
        assertEquals("etcd", machine.shell("stat -c %U /var/lib/muster-etcd"));

        machine.shell("dpkg --remove muster && dpkg --install /tmp/etcd-server.deb");
        awaitHealth(MEMBER);
        machine.shell("dpkg --purge muster && systemctl restart etcd.service");
        awaitHealth(MEMBER);
        assertEquals("etcd", machine.shell("stat -c %U /var/lib/etcd/default/member"));
        assertEquals("enabled", machine.shell("systemctl is-enabled etcd.service"));
    }

    @Test
    void anUpgradeLeavesAloneWhatTheAdministratorDecided() {
        String units = "systemctl is-enabled muster-boot.service muster-report.service muster-boot-late.path | xargs";
        String pid = "systemctl show --property=MainPID etcd2.service";
        machine.shell("useradd --home-dir /srv/core core && mkdir /var/lib/coreos-cloudinit");
        machine.shell("dpkg --install /tmp/muster.deb && systemctl start etcd2.service");
        assertEquals("enabled enabled enabled", machine.shell(units));
        String before = machine.shell(pid);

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

    /// Debian's own package, as apt has it.
    private Path debiansEtcd() throws IOException {
        Command loaded = Command.run(directory, "apt-get", "download", "etcd-server");
        if (loaded.exitCode() != 0) {
            throw Tool.leaveOut("left out: apt-get cannot download etcd-server: " + loaded.errors());
        }
        return Packed.only(directory, ".deb");
    }

    private static Container start(DockerEngine docker) {
        List<String> line = new ArrayList<>(List.of("run", "--detach", "--name", MACHINE, "--hostname", "packaged"));
        line.addAll(SystemdMachines.SYSTEMD);
        line.addAll(List.of(DEBIAN, "/lib/systemd/systemd"));
        docker.attempt(List.of("rm", "--force", "--volumes", MACHINE));
        docker.run(line.toArray(String[]::new));
        Container machine = new Container(docker, MACHINE);
        await(
                machine,
                "systemd",
                () -> machine.exec("systemctl", "is-system-running").output().strip(),
                state -> state.equals("running") || state.equals("degraded"));
        return machine;
    }

    /// Waits until `etcdctl` on the machine says so.
    private void etcdctl(String command, String wanted) {
        await(
                machine,
                "etcdctl " + command,
                () -> machine.exec("sh", "-c", "etcdctl " + command).output().strip(),
                wanted::equals);
    }

    private void awaitHealth(String url) {
        await(machine, url, () -> machine.fetch(url, "*/*"), answer -> answer.matches("(?s)HTTP/1.. 200 .*"));
    }

    private static void await(Container machine, String what, Callable<String> question, Predicate<String> wanted) {
        try {
            Eventually.await(what, LIMIT, question, wanted);
        } catch (IllegalStateException e) {
            throw new AssertionError(e.getMessage() + "\n" + machine.journal(), e);
        }
    }
}
