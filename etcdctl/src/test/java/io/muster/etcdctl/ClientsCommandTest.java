package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.os.DurableFile;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.tls.TlsIdentity;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.keyspace.fixture.CapturedErrors;
import io.muster.testing.Eventually;
import io.muster.traffic.inventory.ClientJson;
import io.muster.traffic.inventory.ClusterClients;
import io.muster.traffic.inventory.SeenClient;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The inventory of running members, as `clients`, `doctor` and `secret rotate` use it.
@Tag("integration")
class ClientsCommandTest {
    private final Path root;

    ClientsCommandTest(@TempDir Path root) {
        this.root = root;
    }

    @Test
    void listsTheClientsOfAllMembersAndProxiesForAdministrators() throws Exception {
        try (var cluster = new SecureMembers(root, 3, "--election-timeout=3000")) {
            Place proxy = cluster.startProxy();
            Place last = cluster.members.getLast();
            for (String name : List.of("v2app", "v3app", "idle")) {
                cluster.ok("cert issue " + name + " --out " + root.resolve(name));
            }
            Eventually.await(
                    "the proxy",
                    () -> run(as("v3app", proxy), "put /shop/cart/1 x").exitCode() == 0);
            try (var v3 = new BackgroundCommand(as("v3app", proxy), "watch --prefix /shop/cart/");
                    var _ = new BackgroundCommand(asV2("v2app", proxy), "--no-sync watch -r -f /mail/in");
                    var idle = (SSLSocket) TlsIdentity.filesIn(root.resolve("idle"))
                            .context(_ -> {})
                            .getSocketFactory()
                            .createSocket("127.0.0.1", URI.create(last.url()).getPort())) {
                idle.startHandshake();

                SeenClient watcher = await(cluster, "v3app", each -> each.watches() == 1);
                assertEquals("127.0.0.1", watcher.via());
                assertEquals(List.of(new SeenClient.Prefix("/shop/cart/", 1)), watcher.prefixes());
                assertEquals(
                        List.of(),
                        ClientJson.read(run(cluster.env(), "clients -o json").out(), ClusterClients.class)
                                .clients()
                                .stream()
                                .filter(each -> each.name().equals("v3app")
                                        && each.via().isEmpty())
                                .toList(),
                        "the proxy's health checks are no client at its own address");
                assertEquals(
                        "127.0.0.1",
                        await(cluster, "v2app", each -> each.watches() == 1).via());
                assertEquals(
                        List.of("m2"),
                        await(cluster, "idle", SeenClient::connected).members());

                cluster.ok("limit set v3app 7");
                Map<String, String> v2Operator = cluster.env();
                v2Operator.putAll(Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", proxy.url()));
                Eventually.await("the limit", () -> run(v2Operator, "clients")
                        .out()
                        .lines()
                        .anyMatch(row -> row.matches(".* v3app .* 7/s .* /shop/cart/ 100% .* "
                                + cluster.ring.fingerprints().getFirst() + " .* connected .*")));
                var _ = v3.terminate();
            }
            await(cluster, "v3app", each -> each.watches() == 0 && !each.connected());
            await(cluster, "idle", each -> !each.connected());

            assertTrue(run(as("v3app", last), "clients").err().contains("certificate of root"));
            for (String line : List.of("user add root:roots", "user grant-role root root", "auth enable")) {
                cluster.ok(line);
            }
            CommandLine denied = run(as("v3app", cluster.members.getFirst()), "clients");
            assertTrue(denied.exitCode() == 1 && denied.err().contains("root role"), denied::toString);
            assertEquals(0, run(as("v3app", last), "put /a 1 --user=root:roots").exitCode());
            await(cluster, "root", each -> each.prefixes().contains(new SeenClient.Prefix("/a", 1)));

            try (var _ = new BackgroundCommand(as("idle", last), "watch /w/1 --user=root:roots")) {
                await(cluster, "root", each -> each.watches() == 1);
            }

            cluster.stop(last);
            try (var watch = new BackgroundCommand(cluster.env(), "clients --watch -o json")) {
                Eventually.await("two reports", () -> watch.out().lines().count() > 2);
                assertFalse(ClientJson.read(watch.out().lines().findFirst().orElseThrow(), ClusterClients.class)
                        .complete());
                assertTrue(watch.terminate().err().contains("Warning: member m2 did not respond"));
            }
        }
    }

    @Test
    void warnsOfAnExpiryUntilTheClientHasMovedEvenToAnotherMember() throws Exception {
        try (var log = new CapturedErrors();
                var cluster = new SecureMembers(root, 2)) {
            cluster.ring
                    .issue(
                            new CertifiedClient.User("billing", 0),
                            Instant.now().minus(Duration.ofDays(80)),
                            Duration.ofDays(90).plusHours(1))
                    .writeTo(Files.createDirectory(root.resolve("billing")), DurableFile.OWNER_ONLY);
            assertEquals(
                    0, run(as("billing", cluster.members.getLast()), "put k v").exitCode());

            Eventually.await("the warning", () -> cluster.run("doctor").out().contains("billing expires in 10 days"));
            Eventually.await("the log", () -> log.text().contains("certificate of billing expires in 10 days"));

            cluster.ok("cert issue billing --out " + root.resolve("billing"));
            assertEquals(
                    0, run(as("billing", cluster.members.getFirst()), "put k v").exitCode());
            Eventually.await("its end", () -> !cluster.run("doctor").out().contains("billing"));
            assertTrue(cluster.ok("clients").contains("replaced"));
        }
    }

    @Test
    void rotationStopsForTheClientsOfTheSecretThatItDrops() throws Exception {
        try (var log = new CapturedErrors();
                var cluster = new SecureMembers(root, 2)) {
            Place first = cluster.members.getFirst();
            Place last = cluster.members.getLast();
            for (String name : List.of("billing", "moved")) {
                cluster.ok("cert issue " + name + " --out " + root.resolve(name));
            }
            assertEquals(0, run(as("moved", last), "put k v").exitCode());
            try (var billing = new BackgroundCommand(as("billing", last), "watch k");
                    var local = new BackgroundCommand(as(first.tlsDir().toString(), first), "watch k")) {
                await(cluster, "billing", each -> each.watches() == 1);
                await(cluster, "root", each -> each.watches() == 1);
                cluster.ok("secret rotate");
                cluster.ok("cert issue moved --out " + root.resolve("moved"));
                assertEquals(0, run(as("moved", first), "put k v").exitCode());
                billing.awaitOutput("PUT");
                local.awaitOutput("PUT");
                String before = Files.readString(first.secretFile());

                assertEquals(
                        List.of("  billing at 127.0.0.1, connected"), named(cluster.run("secret rotate --finish")));
                CommandLine abort = cluster.run("secret rotate --abort");
                assertTrue(named(abort).getFirst().startsWith("  moved at 127.0.0.1"));
                assertFalse(abort.err().contains("cert revoke"), "that would end the previous files too");
                assertEquals(before, Files.readString(first.secretFile()));
                assertTrue(cluster.ok("clients").contains("connected, old secret"));
                String old = cluster.ring.fingerprints().getFirst();
                Eventually.await("doctor", () -> cluster.run("doctor").out().contains(old + ": billing (member m1)"));

                CommandLine forced = cluster.run("secret rotate --finish --force");
                assertTrue(forced.exitCode() == 0 && forced.err().contains("billing at"), forced::toString);
                Eventually.await("the log", () -> log.text().contains("(CN=billing)"));
                assertTrue(cluster.ok("clients").contains("no longer accepted"));
            }
        }
    }

    @Test
    void rotationByHandShowsTheClientsOfTheOldSecretAlsoAfterTheSwap() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            Place member = cluster.members.getFirst();
            cluster.ok("cert issue billing --out " + root.resolve("billing"));
            assertEquals(0, run(as("billing", member), "put k v").exitCode());
            String swapped = cluster.ok("secret new") + cluster.ring.reveal();
            for (Path file : List.of(member.secretFile(), cluster.secretFile)) {
                DurableFile.write(file, swapped, DurableFile.OWNER_ONLY);
            }

            String warning = cluster.ring.fingerprints().getFirst() + ": billing";
            Eventually.await("doctor", () -> cluster.run("doctor").out().contains(warning));
            assertTrue(cluster.ok("clients").lines().anyMatch(row -> row.matches(".* billing .*old secret.*")));
        }
    }

    private static List<String> named(CommandLine stopped) {
        assertEquals(1, stopped.exitCode(), stopped::toString);
        assertFalse(stopped.err().contains("restarted"), stopped::err);
        return stopped.err().lines().filter(line -> line.startsWith("  ")).toList();
    }

    private static SeenClient await(SecureMembers cluster, String name, Predicate<SeenClient> condition) {
        Predicate<SeenClient> wanted = each -> each.name().equals(name) && condition.test(each);
        return Eventually.await(
                        name,
                        Duration.ofMinutes(1),
                        () -> ClientJson.read(cluster.ok("clients -w json"), ClusterClients.class)
                                .clients(),
                        clients -> clients.stream().anyMatch(wanted))
                .stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow();
    }

    private Map<String, String> as(String directory, Place server) {
        Path files = root.resolve(directory);
        return Map.of(
                "ETCDCTL_API",
                "3",
                "ETCDCTL_ENDPOINTS",
                server.url(),
                "ETCDCTL_CACERT",
                files + "/ca.pem",
                "ETCDCTL_CERT",
                files + "/cert.pem",
                "ETCDCTL_KEY",
                files + "/key.pem",
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s",
                "ETCDCTL_DIAL_TIMEOUT",
                "20s");
    }

    private Map<String, String> asV2(String directory, Place server) {
        Path files = root.resolve(directory);
        return Map.of(
                "ETCDCTL_API", "2",
                "ETCDCTL_ENDPOINTS", server.url(),
                "ETCDCTL_CA_FILE", files + "/ca.pem",
                "ETCDCTL_CERT_FILE", files + "/cert.pem",
                "ETCDCTL_KEY_FILE", files + "/key.pem");
    }

    private static CommandLine run(Map<String, String> env, String line) {
        return CommandLine.run(env, "", List.of(line.split(" ", -1)));
    }
}
