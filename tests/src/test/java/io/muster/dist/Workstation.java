package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// An operator's computer beside a cluster with a secret. It also runs the discovery server.
final class Workstation {

    static final String SECRET_FILE = "/root/secret";
    static final String WRITER = "/root/writer";

    private static final String SERVICE = "http://10.0.0.9:8087";

    private static final String WRITES = """
            n=0
            until [ -e /tmp/enough ]; do
                for host in %s; do
                    n=$((n + 1))
                    %s --connect-timeout 1 -m 5 -XPUT https://$host:2379/v2/keys/written/$n -d value=$n &&
                        echo /written/$n >>/tmp/acknowledged
                    sleep 0.2
                done
            done
            touch /tmp/stopped""";

    final Container host;
    final String secret;

    private final SystemdMachines machines;
    private final String token;

    /// Gets a token for three machines and a secret.
    Workstation(SystemdMachines machines) {
        this.machines = machines;
        this.token = machines.newToken(machines.startDiscovery(), 3);
        this.host = machines.discovery();
        this.secret = host.shell("etcdctl secret new | tee " + SECRET_FILE);
    }

    private Workstation(SystemdMachines machines, String token, String secret) {
        this.machines = machines;
        this.token = token;
        this.host = machines.discovery();
        this.secret = secret;
        host.write(Map.of(SECRET_FILE, secret + "\n"));
    }

    /// Runs commands of the manual that print a token and then a secret.
    static Workstation running(SystemdMachines machines, String commands) {
        String service = machines.startDiscovery();
        String output = machines.discovery().shell("set -e\n" + commands.replace(SERVICE, service));
        List<String> lines = output.lines().toList();
        assertEquals(2, lines.size(), output);
        return new Workstation(machines, lines.getFirst(), lines.getLast());
    }

    /// curl with the certificate in a directory.
    static String curl(String directory) {
        return "curl -fsS --cacert %s/ca.pem --cert %<s/cert.pem --key %<s/key.pem".formatted(directory);
    }

    /// Fills in the user-data of the manual.
    String complete(String userData) {
        return userData.replace(SERVICE + "/<token>", token).replace("<secret>", secret);
    }

    /// Runs etcdctl with the secret against the first machine. It is repeated, because a busy host causes elections.
    void etcdctl(String arguments) {
        String line = "etcdctl --cluster-secret-file %s --endpoints https://%s:2379 %s"
                .formatted(SECRET_FILE, machines.address(1), arguments);
        host.await(line, () -> host.exec("sh", "-c", line), done -> done.exitCode() == 0);
    }

    /// Keeps writing to the machines from 1 to `count`, whether they exist or not.
    void startWrites(int count) {
        etcdctl("cert issue writer --out " + WRITER);
        host.spawn(WRITES.formatted(
                IntStream.rangeClosed(1, count).mapToObj(machines::address).collect(Collectors.joining(" ")),
                curl(WRITER)));
    }

    /// Ends the writes after a further one has succeeded, and looks for all acknowledged ones.
    void assertNoWriteIsLost(Container member) {
        String before = host.shell("wc -l /tmp/acknowledged");
        host.await("wc -l /tmp/acknowledged", count -> !count.equals(before));
        host.shell("touch /tmp/enough");
        host.await("ls /tmp/stopped", "/tmp/stopped"::equals);
        String keys = member.shell(LocalCurl.of("-fsS --retry 9", "/v2/keys/written?quorum=true"));

        assertEquals(
                List.of(),
                host.shell("cat /tmp/acknowledged")
                        .lines()
                        .filter(key -> !keys.contains('"' + key + '"'))
                        .toList());
    }
}
