package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.SecretRing;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.testing.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The third initial member starts for the first time after the second one is lost, and the first one has restarted.
@Tag("integration")
class ConfirmNewTest {
    private static final Pattern REMEDY = Pattern.compile("etcdctl --endpoints \\S+ confirm-new (\\w+) --yes");

    private final Path root;

    ConfirmNewTest(@TempDir Path root) {
        this.root = root;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesResumeAfterTheCommandThatDoctorPrints(boolean auth) throws Exception {
        var ring = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
        try (var cluster = new SecureMembers(root, ring, 3)) {
            Place first = cluster.members.get(0);
            Place late = cluster.members.get(2);
            cluster.start(first);
            cluster.start(cluster.members.get(1));
            Eventually.await("a write", () -> cluster.run("put k acknowledged").exitCode() == 0);
            if (auth) {
                cluster.ok("user add root:secret");
                cluster.ok("user grant-role root root");
                cluster.ok("auth enable");
            }
            cluster.stop(cluster.members.get(1));
            cluster.stop(first);
            cluster.start(first);
            cluster.start(late);

            Matcher remedy = Eventually.await(
                    "the remedy",
                    Duration.ofMinutes(1),
                    () -> REMEDY.matcher(cluster.run("doctor").out()),
                    Matcher::find);
            String command = "confirm-new " + remedy.group(1);
            String user = auth ? " --user=root:secret" : "";
            assertRefused(cluster.run(command + user), "acknowledged writes can be lost");
            assertRefused(cluster.run("confirm-new abc --yes" + user), "has no member abc");
            assertRefused(at(late, cluster, command + " --yes" + user), "does not have the cluster's data");
            if (auth) {
                assertRefused(cluster.run(command + " --yes --user=root:wrong"), "insufficient credentials");
            }
            assertEquals(0, Files.size(late.dataDir().resolve("member/lacking")));

            assertTrue(cluster.ok(command + " --yes" + user).contains("The cluster has a quorum"));
            assertEquals("acknowledged\n", cluster.ok("get k --print-value-only" + user));
            cluster.ok("put k later" + user);
            assertFalse(cluster.run("doctor").out().contains("confirm-new"));
            assertEquals(1, cluster.run(command + " --yes" + user).exitCode());
        }
    }

    @Test
    void takesOneMemberId() {
        for (String api : List.of("2", "3")) {
            assertRefused(
                    CommandLine.run(Map.of("ETCDCTL_API", api), "", List.of("confirm-new", "m3", "--yes")),
                    "one member ID in hexadecimal, not [m3]");
        }
    }

    private static CommandLine at(Place member, SecureMembers cluster, String line) {
        Map<String, String> env = cluster.env();
        env.put("ETCDCTL_ENDPOINTS", member.url());
        return CommandLine.run(env, "", List.of(line.split(" ", -1)));
    }

    private static void assertRefused(CommandLine result, String reason) {
        assertEquals(1, result.exitCode(), result.toString());
        assertTrue(result.err().contains(reason), result.err());
    }
}
