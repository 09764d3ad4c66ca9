package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Machines with a real systemd boot from config drives and become a cluster, which they stay.
@Tag("system")
@Tag("machines")
class MachineClusterIT extends OnSystemdMachines {
    private static final int SIZE = 3;
    private static final String AGENT = "/opt/muster/bin/node-agent";

    private static final String ETCDCTL = RebootCheck.ETCDCTL;

    /// The drop-ins of this boot, its services and when they were started.
    private static final String STATE = "find /run/systemd/system -type f -printf '%p %T@\\n' | sort;"
            + " systemctl show -P MainPID -P ActiveEnterTimestampMonotonic etcd2.service hello.service";

    /// What the document names, directly or through its accounts and placeholders, and two files of systemd.
    private static final String NAMED =
            "/etc/(machine-id|environment|mtab|muster/secret|coreos/update.conf|sudoers.d/muster-core"
                    + "|(passwd|group|shadow|gshadow|subuid|subgid)-?|systemd/system/.*(hello|etcd2).service)"
                    + "|/etc/systemd/system/etcd2.service.d/restart.conf"
                    + "|/home/(joe|core/.ssh)/.*";

    private static final String USER_DATA = """
            #cloud-config
            ssh_authorized_keys:
              - %s
            write_files:
              - path: /etc/muster/secret
                permissions: "0600"
                owner: etcd:etcd
                content: hush
            users:
              - name: joe
                groups: [systemd-journal]
                passwd: $6$salt$hash
            coreos:
              etcd2:
                discovery: %s
                initial-advertise-peer-urls: http://$private_ipv4:2380
                advertise-client-urls: http://$private_ipv4:2379
                listen-client-urls: http://0.0.0.0:2379,http://0.0.0.0:4001
                listen-peer-urls: http://$private_ipv4:2380
              fleet:
                public-ip: $private_ipv4
              update:
                reboot-strategy: etcd-lock
              units:
                - name: hello.service
                  enable: true
                  content: |
                    [Service]
                    Type=oneshot
                    RemainAfterExit=yes
                    ExecStart=/bin/true
                    [Install]
                    WantedBy=multi-user.target
                - name: hello.service
                  command: start
                - name: etcd2.service
                  enable: true
                  command: start
                  drop-ins:
                    - name: restart.conf
                      content: |
                        [Service]
                        RestartSec=3
                - name: fleet.service
                  command: start
            """;

    @Test
    void machinesBecomeAClusterAndStayIt() {
        String base = machines.startDiscovery();
        String token = machines.newToken(base, SIZE);
        Guides guides = new Guides(machines);
        String userData = USER_DATA.formatted(guides.publicKey(), token);
        List<Container> members = bootWhileDiscoveryIsAway(userData);
        RebootCheck.awaitHealthy(members);
        Container first = members.getFirst();
        Container last = members.getLast();
        assertEquals("hello", first.shell(ETCDCTL + " set /greeting hello"));
        assertEquals("hello", last.shell(ETCDCTL + " get --quorum /greeting"));

        Concurrently.forEach(members, MachineClusterIT::onlyNamedFilesDifferFromTheImage);
        guides.followEtcd();
        // After a boot, locksmithd retries until it has released this machine's lock, even one taken by hand.
        first.shell("systemctl stop locksmithd");
        // Not in parallel: locksmithctl's timeout of 2 seconds is fixed, and fleet's guide starts many JVMs at once.
        guides.followLocksmith();
        first.shell("systemctl start locksmithd");
        guides.followFleet();

        // After the guides, because the status stays open for 30 seconds after the members' failed starts.
        RebootCheck.awaitCluster(members);
        theMachineIsWhatItsFileSays(first, guides.publicKey());
        everyBootIsToldOnThePage(token);
        aSecondRunChangesNothing(first);
        aFileIsAppliedByItsUnit(first);
        RebootCheck.run(machines, members);
        guides.checkAfterReboot();
        aMachineThatLostItsDataBeginsNoSecondCluster(first, last);
        aMachineTooManyStandsInFrontOfTheOthers(userData, last);
    }

    /// Their members give up, and are started again until the discovery service is there.
    private List<Container> bootWhileDiscoveryIsAway(String userData) {
        machines.discovery().pause();
        List<Container> members = SystemdMachines.bootAll(SIZE, number -> machines.boot(number, userData));
        members.forEach(Container::awaitSystemd);
        awaitFailedStart(members.getFirst());
        machines.discovery().unpause();
        return members;
    }

    /// A member exits if its first request gets no response. On a busy host the connection may time out first, and then
    /// the member retries forever, so it is killed instead.
    private static void awaitFailedStart(Container machine) {
        String journal = machine.await(
                "the first discovery request to fail",
                () -> machine.shell("journalctl --no-pager -u etcd2"),
                lines -> lines.contains("context deadline exceeded") || lines.contains("retrying in"));
        if (journal.contains("retrying in")) {
            machine.shell("systemctl kill --signal=KILL etcd2.service");
        }
        awaitRestart(machine);
    }

    private static void awaitRestart(Container machine) {
        machine.await("systemctl show -P NRestarts etcd2.service", times -> times.matches("[1-9][0-9]*"));
    }

    private static void onlyNamedFilesDifferFromTheImage(Container machine) {
        String changed = machine.changedPaths().stream()
                .filter(path -> path.matches("/(etc|home|opt|root|srv|usr)/.*") && !path.matches(NAMED))
                .collect(Collectors.joining(" "));
        assertEquals("", machine.shell("for path in " + changed + "; do [ -d $path ] || echo $path; done"));
    }

    private static void theMachineIsWhatItsFileSays(Container machine, String key) {
        String status = machine.shell(AGENT + " status");
        assertTrue(status.startsWith("applied    from config drive /media/configdrive"), status);
        assertEquals("600 etcd etcd", machine.shell("stat -c '%a %U %G' /etc/muster/secret"));
        assertEquals(key + "\nssh-ed25519 BBBB meta@drive", machine.shell("cat /home/core/.ssh/authorized_keys"));
        assertEquals("active", machine.shell("systemctl is-active hello.service"));
        assertEquals("enabled", machine.shell("systemctl is-enabled hello.service"));
        assertEquals("active", machine.shell("systemctl is-active etcd2.service"));
        assertTrue(machine.shell("id joe").contains("systemd-journal"));
        assertTrue(machine.shell("journalctl --no-pager -u muster-boot")
                .contains("start etcd2.service  # coreos.units[2]"));
        Command verified = machine.exec(
                "sh",
                "-c",
                "systemd-analyze verify --man=no $(dpkg --listfiles muster | grep /systemd/system/ | grep -vF .wants)");
        assertEquals("", verified.output() + verified.errors());
    }

    private void everyBootIsToldOnThePage(String token) {
        Container discovery = machines.discovery();
        discovery.await(
                "the reports on the page of the token",
                () -> discovery.fetch(token, "text/html"),
                html -> html.split("applied +20[-0-9]+T", -1).length == SIZE + 1 && !html.contains("etcd2.service"));
    }

    private static void aSecondRunChangesNothing(Container machine) {
        String before = machine.shell(STATE);
        Set<String> files = RebootCheck.files(machine);

        String plan = machine.shell(AGENT + " plan --from-configdrive /media/configdrive");
        assertFalse(plan.contains("change "), plan);
        String again = machine.shell(AGENT + " apply --from-configdrive /media/configdrive");

        assertFalse(again.contains("done "), again);
        assertEquals(before, machine.shell(STATE));
        assertEquals(files, RebootCheck.files(machine));
    }

    /// Under the name that CoreOS machines know it by.
    private static void aFileIsAppliedByItsUnit(Container machine) {
        machine.shell("printf '#cloud-config\\nwrite_files: [{path: /run/late, content: there}]\\n' > /run/data");

        machine.shell("systemctl start user-cloudinit@run-data.service");

        assertEquals("there", machine.shell("cat /run/late"));
    }

    /// It is started again and again, to no effect but the original's advice.
    private static void aMachineThatLostItsDataBeginsNoSecondCluster(Container machine, Container other) {
        String known = RebootCheck.memberList(other);
        machine.shell("systemctl stop etcd2.service && mv /var/lib/etcd2 /var/lib/lost"
                + " && systemctl --no-block start etcd2.service");

        awaitRestart(machine);

        String journal = machine.shell("journalctl --no-pager -u etcd2");
        assertTrue(journal.contains("has previously registered with discovery service token"), journal);
        assertEquals(known, RebootCheck.memberList(other));
        machine.shell("systemctl stop etcd2.service && rm -r /var/lib/etcd2 && mv /var/lib/lost /var/lib/etcd2"
                + " && systemctl start etcd2.service");
        machine.await(ETCDCTL + " get --quorum /greeting", "hello"::equals);
    }

    private void aMachineTooManyStandsInFrontOfTheOthers(String userData, Container other) {
        String known = RebootCheck.memberList(other);
        // this one learns its address as on CoreOS
        Map<String, String> files = new HashMap<>(SystemdMachines.configDrive(SIZE + 1, userData));
        files.put("/etc/environment", "COREOS_PRIVATE_IPV4=" + machines.address(SIZE + 1) + "\n");
        Container machine = machines.boot(SIZE + 1, files);

        machine.await(ETCDCTL + " get /greeting", "hello"::equals);

        assertEquals(known, RebootCheck.memberList(other));
    }
}
