package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Reboots each machine of a cluster, then all at once, and expects the same cluster, keys and files each time.
final class RebootCheck {
    /// With timeouts that outlast an election on a busy host.
    static final String ETCDCTL = "etcdctl --timeout=30s --total-timeout=60s";

    private static final String CLUSTER_ID = LocalCurl.of("-sfi", "/v2/keys/") + " | grep -i '^x-etcd-cluster-id'";
    private static final String MEMBERS = ETCDCTL + " member list | sed 's/ isLeader=.*//' | sort";

    /// Docker rewrites these three at every start, so only their contents count. systemd recreates /etc/mtab.
    private static final String FILES = """
            find /etc /home /root /srv /opt /usr/local /var/lib/coreos-cloudinit ! -type d ! -name boot-report.json \
            ! -path /etc/mtab ! -path /etc/hosts ! -path /etc/hostname ! -path /etc/resolv.conf -printf '%p %m %u:%g %T@ %s %l\\n'
            grep '' /etc/hosts /etc/hostname /etc/resolv.conf""";

    private RebootCheck() {}

    /// @param members all machines of the cluster
    static void run(SystemdMachines machines, List<Container> members) {
        run(machines, members, 0);
    }

    /// Runs only the last round, in which all machines reboot at once.
    static void runAllAtOnce(SystemdMachines machines, List<Container> members) {
        run(machines, members, members.size());
    }

    private static void run(SystemdMachines machines, List<Container> members, int firstRound) {
        awaitCluster(members);
        String cluster = identity(members.getFirst());
        List<Set<String>> before = Concurrently.map(members, RebootCheck::files);
        for (int round = firstRound; round <= members.size(); round++) {
            List<Container> rebooted = round < members.size() ? List.of(members.get(round)) : members;
            rebooted.getFirst().await("etcdctl set /reboots/%d %<d".formatted(round), String.valueOf(round)::equals);

            machines.reboot(rebooted);

            awaitCluster(members);
            int lastKey = round;
            Concurrently.forEach(rebooted, machine -> {
                assertEquals(cluster, identity(machine), machine.name());
                for (int key = firstRound; key <= lastKey; key++) {
                    assertEquals(String.valueOf(key), machine.shell(ETCDCTL + " get --quorum /reboots/" + key));
                }
                assertEquals(
                        Set.of(), difference(before.get(members.indexOf(machine)), files(machine)), machine.name());
            });
        }
    }

    /// The sorted members. Waits for a leader, because `member list` prints nothing during an election.
    static String memberList(Container machine) {
        return machine.await("the list of members", () -> machine.shell(MEMBERS), list -> !list.isEmpty());
    }

    private static String identity(Container machine) {
        return machine.shell(CLUSTER_ID) + "\n" + memberList(machine);
    }

    /// Waits until every machine has finished its boot, sees all members healthy and is in the requested state.
    static void awaitCluster(List<Container> members) {
        awaitHealthy(members);
        Concurrently.forEach(members, machine -> {
            Command status = machine.exec("node-agent", "status", "--wait", "--timeout=240");
            assertEquals(0, status.exitCode(), () -> status + machine.journal());
        });
    }

    /// Waits until every machine has finished its boot and sees all members healthy.
    static void awaitHealthy(List<Container> members) {
        // first the probes that start no JVM
        members.forEach(Container::awaitBoot);
        members.forEach(machine -> machine.await("systemctl is-active etcd2", "active"::equals));
        Concurrently.forEach(
                members,
                machine -> machine.await(
                        "etcdctl cluster-health | grep -c '^member .* is healthy'",
                        String.valueOf(members.size())::equals));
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
