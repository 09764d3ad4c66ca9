package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Reboots each machine of a cluster, then all at once, and expects the same cluster, keys and files each time.
final class RebootCheck {
    private static final String CLUSTER = "curl -sfi http://127.0.0.1:2379/v2/keys/ | grep -i '^x-etcd-cluster-id'"
            + " && etcdctl member list | sed 's/ isLeader=.*//' | sort";

    /// Docker rewrites these three at every start, so only their contents count. systemd recreates /etc/mtab.
    private static final String FILES = """
            find /etc /home /root /srv /opt /usr/local /var/lib/coreos-cloudinit ! -type d ! -name boot-report.json \
            ! -path /etc/mtab ! -path /etc/hosts ! -path /etc/hostname ! -path /etc/resolv.conf -printf '%p %m %u:%g %T@ %s %l\\n'
            grep '' /etc/hosts /etc/hostname /etc/resolv.conf""";

    private RebootCheck() {}

    /// @param members all machines of the cluster
    static void run(SystemdMachines machines, List<Container> members) {
        awaitCluster(members);
        String cluster = members.getFirst().shell(CLUSTER);
        List<Set<String>> before = members.stream().map(RebootCheck::files).toList();
        for (int round = 0; round <= members.size(); round++) {
            List<Container> rebooted = round < members.size() ? List.of(members.get(round)) : members;
            rebooted.getFirst().shell("etcdctl set /reboots/%d %<d".formatted(round));

            machines.reboot(rebooted);

            awaitCluster(members);
            for (Container machine : rebooted) {
                assertEquals(cluster, machine.shell(CLUSTER), machine.name());
                for (int key = 0; key <= round; key++) {
                    assertEquals(String.valueOf(key), machine.shell("etcdctl get --quorum /reboots/" + key));
                }
                assertEquals(
                        Set.of(), difference(before.get(members.indexOf(machine)), files(machine)), machine.name());
            }
        }
    }

    /// Waits until every machine has finished its boot, sees all members healthy and is in the requested state.
    static void awaitCluster(List<Container> members) {
        for (Container machine : members) {
            machine.await("systemctl is-system-running", state -> state.matches("running|degraded"));
            machine.await(
                    "etcdctl cluster-health | grep -c '^member .* is healthy'", String.valueOf(members.size())::equals);
            Command status = machine.exec("node-agent", "status", "--wait");
            assertEquals(0, status.exitCode(), () -> status + machine.journal());
        }
    }

    /// A line for each configuration file and each file of a user, starting with its path.
    static Set<String> files(Container machine) {
        return new TreeSet<>(machine.shell(FILES).lines().toList());
    }

    /// The lines that only one of the two has.
    static Set<String> difference(Set<String> before, Set<String> after) {
        Set<String> lines = new TreeSet<>(before);
        lines.addAll(after);
        lines.removeIf(line -> before.contains(line) && after.contains(line));
        return lines;
    }
}
