package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.os.DurableFile;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.DerivedCa;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.Rotation.Stage;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SecretSettings;
import io.muster.common.secret.SecretTls;
import io.muster.common.tls.Pem;
import io.muster.common.tls.UnusableTls;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.host.process.StartFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.fixture.CapturedErrors;
import io.muster.member.cluster.BootstrapHttp;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.RotationProtocol;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class SecretRotateTest {
    private final Path root;

    SecretRotateTest(@TempDir Path root) {
        this.root = root;
    }

    @Test
    void rotatesUnderWritesThroughAProxyAndAcrossARestart() throws Exception {
        try (var log = new CapturedErrors();
                var cluster = new SecureMembers(root, 3, "--election-timeout=3000")) {
            Place proxy = cluster.startProxy();
            Place last = cluster.members.getLast();
            String output = Eventually.await(
                    "the proxy",
                    Duration.ofMinutes(1),
                    () -> cluster.ok("secret rotate --endpoints=" + proxy.url()),
                    text -> text.contains("proxy " + proxy.name() + " at 127.0.0.1"));
            String secret = Files.readString(Path.of(cluster.secretFile + ".new"));

            assertEquals(cluster.ring.reveal() + secret, Files.readString(proxy.secretFile()));
            assertTrue(cluster.run("doctor").out().contains("a rotation is unfinished"));
            // The certificate comes from the new secret, and the proxy's from the old one.
            cluster.ok("cert issue app --out " + root.resolve("app"));
            cluster.ok("cert renew " + root.resolve("app") + " --endpoints=" + proxy.url());

            cluster.stop(last);
            Eventually.await(
                    "the remedy",
                    () -> cluster.run("secret rotate --finish").err().contains("Start member m2"));
            assertEquals(
                    Stage.ADDED,
                    file(cluster.members.getFirst().secretFile()).state().stage());
            // Like a machine that has joined with the old user-data.
            Files.writeString(last.secretFile(), cluster.ring.reveal());
            Files.delete(Path.of(last.secretFile() + ".rotation"));
            cluster.start(last, "--election-timeout=3000");
            Eventually.await(
                    "the restart",
                    () -> cluster.run("put k v --endpoints=" + last.url()).exitCode() == 0);

            Eventually.await("the new secret", () -> Files.mismatch(last.secretFile(), cluster.secretFile) < 0);

            // The restarted member may have been the only one that has seen this client.
            cluster.ok("cert renew " + root.resolve("app") + " --endpoints="
                    + cluster.members.getFirst().url());
            var done = new AtomicBoolean();
            var writes = new FutureTask<>(() -> count(cluster, proxy, done));
            Thread.ofPlatform().start(writes);
            try {
                output += cluster.ok("secret rotate --finish");
            } finally {
                done.set(true);
            }
            assertTrue(writes.get() > 1);

            assertEquals(secret, Files.readString(cluster.secretFile));
            Path old = Files.writeString(root.resolve("old"), cluster.ring.reveal() + secret);
            for (Place server :
                    Stream.concat(cluster.members.stream(), Stream.of(proxy)).toList()) {
                assertEquals(secret, Files.readString(server.secretFile()));
                assertEquals(
                        writes.get() + "\n",
                        v2(server, cluster.secretFile, "get --quorum /count").out());
                assertNotEquals(0, v2(server, old, "get /count").exitCode());
                assertNowhereIn(server.dataDir(), ClusterSecret.parse(secret));
            }
            assertFalse(cluster.run("doctor").out().contains("cluster secret"));
            assertTrue(log.text().contains("handing out the new cluster secret"));
            assertFalse((output + log.text()).contains(ClusterSecret.PREFIX));
        }
    }

    @Test
    void resumesAStepThatReachedOnlyOneMember() throws Exception {
        try (var cluster = new SecureMembers(root, 2)) {
            RotationFile first = file(cluster.members.getFirst().secretFile());
            Place other = cluster.members.getLast();
            RotationFile second = file(other.secretFile());
            assertFails(cluster.run("secret rotate --finish"), "no rotation is under way");
            cluster.ok("secret rotate");
            first.catchUp(first.state().at(Stage.ABORTED));
            assertFails(cluster.run("secret rotate --finish"), "partly aborted");
            cluster.ok("secret rotate --abort");
            assertEquals(cluster.ring, second.file().current());
            assertEquals(cluster.ring.reveal(), Files.readString(cluster.secretFile));

            // Another operator has started, so this one has to fetch the secret.
            ClusterSecret next = ClusterSecret.generate(new SecureRandom());
            var ring = new SecretRing(List.of(next));
            var added = new Rotation(
                    Stage.ADDED, first.state().from(), ring.fingerprints().getFirst());
            first.advance(added, Optional.of(next));
            assertFails(v2(other, cluster.secretFile, "cert issue app --out " + root.resolve("app")), "lacks the one");
            CommandLine issue = v2(other, first.file().path(), "cert issue app --out " + root.resolve("app"));
            assertEquals(0, issue.exitCode(), issue.err());
            assertTrue(ring.cas(DerivedCa.Port.CLIENT)
                    .getFirst()
                    .isIssuerOf(Pem.certificates(root.resolve("app/cert.pem")).getFirst()));
            cluster.ok("secret rotate");
            assertEquals(added, second.state());
            Path copy = Path.of(cluster.secretFile + ".new");
            assertEquals(ring.reveal(), Files.readString(copy));
            assertEquals(copy, file(copy).saveCopy(next));
            assertFalse(Files.exists(Path.of(copy + ".new")));

            first.catchUp(added.at(Stage.SWAPPED));
            assertFails(cluster.run("secret rotate --abort"), "too late");
            // On a machine, the operator's file is the member's.
            CommandLine finish = v2(other, other.secretFile(), "secret rotate --finish");
            assertEquals(0, finish.exitCode(), finish.err());
            assertEquals(ring, first.file().current());
            assertEquals(ring, second.file().current());

            // As if interrupted before the last change of the operator's file.
            file(cluster.secretFile).catchUp(added.at(Stage.SWAPPED));
            cluster.ok("secret rotate --finish");
            assertEquals(ring.reveal(), Files.readString(cluster.secretFile));
            assertTrue(cluster.ok("secret rotate --finish").contains("already finished"));
        }
    }

    @Test
    void forcedStartNeedsTheRightSecretAndARotationNamesTheMembersLeftBehind() throws Exception {
        try (var cluster = new SecureMembers(root, 2)) {
            Place survivor = cluster.members.getFirst();
            Place lost = cluster.members.getLast();
            cluster.stop(survivor);
            Files.writeString(survivor.secretFile(), cluster.ok("secret new"));
            var refusal = assertThrows(StartFailure.class, () -> cluster.start(survivor, "--force-new-cluster"));
            assertTrue(refusal.toString().contains("different cluster secret"), refusal::toString);

            cluster.stop(lost);
            Files.writeString(survivor.secretFile(), cluster.ring.reveal());
            cluster.start(survivor, "--force-new-cluster");
            cluster.ok("put a 1");
            CommandLine begun = cluster.run("secret rotate");
            assertTrue(begun.exitCode() == 0 && begun.err().contains(lost.peerUrl() + " behind"), begun::toString);
        }
    }

    @Test
    void leavesARotationByHandAlone() throws Exception {
        try (var cluster = new SecureMembers(root, 2)) {
            Place member = cluster.members.getFirst();
            Path other = cluster.members.getLast().secretFile();
            String old = cluster.ring.reveal();
            String next = cluster.ok("secret new");
            Files.delete(other);
            assertFails(
                    cluster.run("secret rotate"), "member m1 cannot write its secret file: " + other + " is missing");
            Files.writeString(other, old + next);
            assertFails(cluster.run("secret rotate"), "second line that secret rotate did not install");
            assertEquals(old, Files.readString(member.secretFile()));
            try (WebClient http = holder(cluster)) {
                String pull = JoinProtocol.write(file(other).state().at(Stage.ADDED));
                URI url = URI.create(cluster.members.getLast().url() + RotationProtocol.PULL);
                assertEquals(
                        409,
                        http.send(WebRequest.of("POST", url, "application/json", pull))
                                .status());
            }

            for (String lines : List.of(old + next, next + old, next)) {
                for (Path file : List.of(member.secretFile(), other, cluster.secretFile)) {
                    DurableFile.write(file, lines, DurableFile.OWNER_ONLY);
                }
                Eventually.await("a write", () -> cluster.run("put k v").exitCode() == 0);
            }
            assertNotEquals(
                    0,
                    v2(member, Files.writeString(root.resolve("old"), old + next), "ls")
                            .exitCode());
        }
    }

    @Test
    void membersAndProxiesRefuseTheSecretThatWasReplacedInOneStep() throws Exception {
        try (var cluster = new SecureMembers(root, 2)) {
            Place proxy = cluster.startProxy();
            List<Place> servers = List.of(cluster.members.getFirst(), cluster.members.getLast(), proxy);
            awaitInHistory(servers, "settled=" + cluster.ring);
            String next = cluster.ok("secret new");
            Files.writeString(cluster.secretFile, next);
            for (Place server : servers) {
                DurableFile.write(server.secretFile(), next, DurableFile.OWNER_ONLY);
            }
            awaitInHistory(servers, "dropped=" + cluster.ring);

            Path old = Files.writeString(root.resolve("old"), cluster.ring.reveal() + next);
            for (Place server : servers) {
                DurableFile.write(server.secretFile(), cluster.ring.reveal(), DurableFile.OWNER_ONLY);
            }
            cluster.stop(cluster.members.getLast());
            cluster.start(cluster.members.getLast());

            for (Place server : servers) {
                Eventually.await(
                        "a write",
                        () -> v2(server, cluster.secretFile, "set /k v").exitCode() == 0);
                assertNotEquals(0, v2(server, old, "get /k").exitCode());
                assertNowhereIn(server.dataDir(), ClusterSecret.parse(next));
            }
            String report = cluster.run("doctor --endpoints=" + proxy.url()).out();
            assertTrue(report.contains("a rotation has dropped"), report);
        }
    }

    private static void awaitInHistory(List<Place> servers, String line) {
        for (Place server : servers) {
            Path history = server.dataDir().resolve("secret-history");
            Eventually.await(
                    line,
                    () -> Files.exists(history) && Files.readAllLines(history).contains(line));
        }
    }

    @Test
    void goesOnWithoutADeadProxyWhichFollowsLaterAndAdmitsMembersWithEitherSecret() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            Place proxy = cluster.startProxy();
            Eventually.await("the proxy", () -> cluster.ok("secret rotate").contains(proxy.name()));
            cluster.stop(proxy);
            CommandLine abort = cluster.run("secret rotate --abort");
            assertEquals(0, abort.exitCode(), abort.err());
            assertTrue(abort.err().contains("has been silent"), abort.err());

            cluster.ok("secret rotate");
            cluster.start(proxy, "--proxy=on");
            Eventually.await("the second rotation", () -> Files.mismatch(proxy.secretFile(), cluster.secretFile) < 0);

            Place early = cluster.join("early", cluster.ring.reveal());
            Eventually.await("the new secret", () -> Files.mismatch(early.secretFile(), cluster.secretFile) < 0);

            // The stopped proxy holds the command at step 2 while the next machine joins.
            String secret = Files.readString(Path.of(cluster.secretFile + ".new"));
            cluster.stop(proxy);
            var finish = new FutureTask<>(() -> cluster.ok("secret rotate --finish"));
            Thread.ofPlatform().start(finish);
            Eventually.await(
                    "step 2", () -> Files.readString(early.secretFile()).startsWith(secret));
            cluster.join("late", secret);
            assertTrue(finish.get().contains("The rotation is finished"));
            assertEquals(secret, Files.readString(cluster.secretFile));
        }
    }

    @Test
    void rotatesAFileThatAllShare() throws Exception {
        try (var cluster = new SecureMembers(root, 2)) {
            for (Place member : cluster.members) {
                Files.move(
                        Files.createSymbolicLink(root.resolve("link"), cluster.secretFile),
                        member.secretFile(),
                        StandardCopyOption.ATOMIC_MOVE);
            }
            cluster.ok("secret rotate");
            String secret = Files.readString(Path.of(cluster.secretFile + ".new"));
            cluster.ok("secret rotate --finish");
            assertEquals(secret, Files.readString(cluster.secretFile));
            cluster.ok("put k v");
        }
    }

    // Each write depends on the one before, and none may fail.
    private static int count(SecureMembers cluster, Place server, AtomicBoolean done) throws Exception {
        int count = 0;
        try (WebClient http = holder(cluster)) {
            while (!done.get()) {
                String form = (count == 0 ? "" : "prevValue=" + count + "&") + "value=" + (count + 1);
                var response = http.send(WebRequest.of(
                        "PUT", URI.create(server.url() + "/v2/keys/count"), "application/x-www-form-urlencoded", form));
                assertEquals(2, response.status() / 100, new String(response.body(), StandardCharsets.UTF_8));
                count++;
            }
        }
        return count;
    }

    static WebClient holder(SecureMembers cluster) throws UnusableTls {
        return BootstrapHttp.toPeers(ClientTls.of(
                SecretTls.ofClient(new SecretSettings(cluster.secretFile, false), new CertifiedClient.Holder())));
    }

    private static CommandLine v2(Place server, Path secret, String command) {
        String line = "--no-sync --timeout=20s --total-timeout=60s --endpoints=" + server.url()
                + " --cluster-secret-file=" + secret + " " + command;
        return CommandLine.run(Map.of("ETCDCTL_API", "2"), "", List.of(line.split(" ", -1)));
    }

    private static RotationFile file(Path path) {
        return new RotationFile(new SecretFile(path));
    }

    private static void assertFails(CommandLine result, String message) {
        assertEquals(1, result.exitCode(), result.out());
        assertTrue(result.err().contains(message), result.err());
    }

    private static void assertNowhereIn(Path directory, ClusterSecret secret) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertFalse(
                        content.contains(ClusterSecret.PREFIX)
                                || content.contains(new String(secret.key(), StandardCharsets.ISO_8859_1)),
                        file.toString());
            }
        }
    }
}
