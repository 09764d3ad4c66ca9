package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.SecretRing;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.TcpRelay;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands that visit each member, when every member also advertises a load balancer that leads to the first.
@Tag("integration")
class SharedClientUrlTest {
    @Test
    void onlyTheMemberItselfCounts(@TempDir Path root) throws Exception {
        var ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
        try (var cluster = new SecureMembers(root, ring, 3);
                var balancer = new TcpRelay(Ports.free(), port(cluster.members.getFirst()))) {
            String shared = "https://127.0.0.1:" + balancer.port();
            for (Place member : cluster.members) {
                // This name sorts after the balancer's.
                cluster.start(member, "--advertise-client-urls=" + shared + ",https://localhost:" + port(member));
            }
            Eventually.await("three healthy members", () -> healthy(clusterHealth(cluster)) == 3);
            assertEquals(3, healthy(cluster.ok("endpoint health --cluster")));
            assertTrue(cluster.run("doctor").out().contains("several members advertise the client URL " + shared));
            cluster.ok("secret rotate");

            Place last = cluster.members.getLast();
            cluster.stop(last);
            Eventually.await("two healthy members", () -> healthy(clusterHealth(cluster)) == 2);

            try (var _ = new TcpRelay(port(last), port(cluster.members.getFirst()))) {
                // The v2 command gives up on an endpoint after a second.
                Eventually.await("the other member's response", () -> clusterHealth(cluster)
                        .contains("responds there instead of member"));
                for (String command : List.of("endpoint health", "endpoint status")) {
                    CommandLine result = cluster.run(command + " --cluster");
                    assertEquals(1, result.exitCode(), result.out());
                    assertTrue(result.err().contains("responds there instead of member"), result.err());
                    assertFalse(result.out().contains(":" + port(last)), result.out());
                }
            }
        }
    }

    @Test
    void holdersReachEveryMemberThroughTheBalancerAlone(@TempDir Path root) throws Exception {
        var ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
        try (var cluster = new SecureMembers(root, ring, 3);
                var balancer = new TcpRelay(
                        Ports.free(),
                        cluster.members.stream()
                                .mapToInt(SharedClientUrlTest::port)
                                .toArray())) {
            String shared = "https://127.0.0.1:" + balancer.port();
            for (Place member : cluster.members) {
                // Nothing listens at the member's own URL, as for an operator outside its network.
                cluster.start(member, "--advertise-client-urls=" + shared + ",https://127.0.0.1:" + Ports.free());
            }
            Eventually.await(
                    "a rotation",
                    Duration.ofMinutes(2),
                    () -> cluster.run("secret rotate"),
                    result -> result.exitCode() == 0);
            for (Place member : cluster.members) {
                assertEquals(Files.readString(cluster.secretFile), Files.readString(member.secretFile()));
            }
            Eventually.await(
                    "three confirmations",
                    () -> cluster.run("cert revoke app").out().contains("3 of 3 members"));
        }
    }

    private static String clusterHealth(SecureMembers cluster) {
        Map<String, String> variables = cluster.env();
        variables.put("ETCDCTL_API", "2");
        return CommandLine.run(variables, "", List.of("cluster-health")).out();
    }

    private static long healthy(String output) {
        return output.lines().filter(line -> line.contains(" is healthy: ")).count();
    }

    private static int port(Place member) {
        return URI.create(member.url()).getPort();
    }
}
