package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.util.List;

/// Types the introductory CoreOS guides as `core`, over SSH, on the first of three machines. Expected lines are literal
/// or regular expressions.
final class Guides {
    /// The default timeouts of etcdctl (1 s) and fleetctl (3 s) are too short on a busy host.
    private static final String TIMEOUTS =
            "export FLEETCTL_REQUEST_TIMEOUT=20\netcdctl() { command " + RebootCheck.ETCDCTL + " \"$@\"; }\n";

    private static final String PROLOGUE = "exec 2>&1\n" + TIMEOUTS;

    private final Container workstation;
    private final String ssh;

    Guides(SystemdMachines machines) {
        workstation = machines.discovery();
        workstation.shell("ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519");
        ssh = "ssh-add -q && ssh -A -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o LogLevel=error core@"
                + machines.address(1);
    }

    String publicKey() {
        return workstation.shell("cat /root/.ssh/id_ed25519.pub");
    }

    void followEtcd() {
        type("pwd; sudo -n id -un", "/home/core\nroot");
        type(
                "grep DISCOVERY /run/systemd/system/etcd2.service.d/20-cloudinit.conf",
                "Environment=\"ETCD_DISCOVERY=http.*\"");
        type("journalctl -u etcd2 | grep -o -m1 'published {Name'", "published {Name");
        await("etcdctl ls / | grep coreos", "/coreos.com");
        type("""
                etcdctl get /coreos.com
                etcdctl set /testdir/testkey "Hello world"
                etcdctl get testkey2
                etcdctl mk /testdir/testkey again
                etcdctl rmdir /testdir
                etcdctl update /testdir/testkey Hello
                curl -sL 'http://127.0.0.1:4001/v2/keys/testdir/testkey?quorum=true'
                etcdctl rm /testdir/testkey
                etcdctl watch --recursive --after-index 1 /testdir
                etcdctl mk --in-order /queue s1 && etcdctl ls --sort /queue
                etcdctl member list | grep -c isLeader=
                etcdctl cluster-health | tail -n 1
                curl -sL http://127.0.0.1:4001/version""", """
                /coreos.com: is a directory
                Hello world
                Error:  100: Key not found \\(/testkey2\\) .*
                Error:  105: Key already exists \\(/testdir/testkey\\) .*
                Error:  108: Directory not empty \\(/testdir\\) .*
                Hello
                \\{"action":"get","node":\\{"key":"/testdir/testkey","value":"Hello",.*
                PrevNode.Value: Hello
                [set] /testdir/testkey
                Hello world
                s1
                /queue/[0-9]{20}
                3
                cluster is healthy
                \\{"etcdserver":.*""");
    }

    /// The units require `etcd.service`, as in old guides, on machines that run `etcd2.service`.
    void followFleet() {
        await("fleetctl list-machines --no-legend | wc -l", "3");
        type("""
                cat >greeter@.service <<'END'
                [Unit]
                Requires=etcd.service
                After=etcd.service
                [Service]
                ExecStart=/bin/sh -c 'etcdctl --timeout=30s --total-timeout=60s get /greeting; exec sleep infinity'
                [X-Fleet]
                Conflicts=greeter@*
                END
                fleetctl load greeter@{1..3} 2>&1 | grep -c ' loaded on '
                fleetctl start greeter@{1..3} 2>&1 | grep -c ' launched on '""", "3\n3");
        Concurrently.forEach(List.of(1, 2, 3), unit -> {
            String remote = "fleetctl --strict-host-key-checking=false %s greeter@" + unit + " 2>&1";
            await(remote.formatted("journal") + " | grep -c ': hello'", "1");
            type(remote.formatted("status") + " | grep -c 'active (running)'", "1");
        });
        type("fleetctl destroy --block-attempts=60 greeter@3", "Destroyed greeter@3.service");
    }

    void followLocksmith() {
        type("""
                locksmithctl lock && locksmithctl status | grep Available
                locksmithctl unlock && locksmithctl status | grep Available
                etcdctl get --quorum /coreos.com/updateengine/rebootlock/semaphore""", """
                Available: 0
                Available: 1
                \\{"semaphore":1,"max":1,"holders":.*""");
    }

    void checkAfterReboot() {
        await("sudo -n etcdctl get /greeting", "hello");
        await("fleetctl list-units | grep -c 'greeter.*running'", "2");
    }

    private void type(String commands, String expected) {
        assertLinesMatch(expected.lines(), run(commands).lines(), commands);
    }

    private void await(String command, String expected) {
        SlowPoll.await(command, () -> run(command), expected::equals);
    }

    private String run(String commands) {
        Command done = workstation.exec("ssh-agent", "sh", "-c", ssh + " \"$0\"", PROLOGUE + commands);
        return (done.output() + done.errors()).strip();
    }
}
