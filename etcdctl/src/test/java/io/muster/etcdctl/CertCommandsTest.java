package io.muster.etcdctl;

import static io.muster.etcdctl.SecretOptionTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.Rotation;
import io.muster.common.secret.RotationFile;
import io.muster.common.secret.SecretFile;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.Pem;
import io.muster.common.tls.UnusableTls;
import io.muster.etcdctl.SecureMembers.Place;
import io.muster.etcdctl.cert.CertDirectory;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.member.cluster.CertificateProtocol;
import io.muster.member.cluster.JoinProtocol;
import io.muster.offline.Backup;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class CertCommandsTest {

    @TempDir
    Path root;

    @Test
    void badArgumentsWriteNothing() {
        Path out = root.resolve("app");
        for (String api : List.of("", "2", "3")) {
            Map<String, String> env =
                    Map.of("ETCDCTL_API", api, "ETCDCTL_ENDPOINTS", "https://127.0.0.1:" + Ports.free());
            assertFails("give --out", run(env, "", "cert issue app"));
            assertFails("invalid --ttl \"90\"", run(env, "", "cert issue app --ttl 90 --out " + out));
            assertFails("invalid name", run(env, "", "cert revoke " + "a".repeat(65)));
            assertFails("cannot be named root", run(env, "", "cert issue root --no-cn --out " + out));
            assertFails("for a holder", run(env, "", "cert issue root\uff0cOU=muster-secret-holder --out " + out));
            assertFails("name a directory of cert issue", run(env, "", "cert renew " + out));
            assertFails("omit --cacert", run(env, "", "cert renew --cacert=other " + out));
        }
        assertFalse(Files.exists(out));
    }

    @Test
    void renewalKeepsNameLifetimeAndModeAndRepairsACrash() throws Exception {
        try (var cluster = new SecureMembers(root, 1, "--enable-v2=false")) {
            Place member = cluster.members.getFirst();
            Path app = root.resolve("app");
            cluster.ok("cert issue app --ttl 2h --out " + app);
            Path key = app.resolve("key.pem");
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--r-----"));
            X509Certificate first = certificate(app);

            cluster.ok("cert renew " + app);
            Files.move(app.resolve("cert.pem"), app.resolve("cert.pem.new"));
            Files.writeString(app.resolve("cert.pem"), Pem.text(first));
            assertSucceeds(run(Map.of("ETCDCTL_API", "2"), "", "--endpoints=" + member.url() + " cert renew " + app));

            X509Certificate renewed = certificate(app);
            assertNotEquals(first.getPublicKey(), renewed.getPublicKey());
            assertEquals(CertifiedClient.of(first), CertifiedClient.of(renewed));
            assertEquals(
                    Duration.ofHours(26),
                    Duration.between(
                            renewed.getNotBefore().toInstant(),
                            renewed.getNotAfter().toInstant()));
            assertEquals("r--r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
            assertEquals(
                    Set.of("ca.pem", "cert.pem", "key.pem"), Set.of(app.toFile().list()));
            assertSucceeds(run(env(app, member), "", "put a 1"));

            assertFails("not issued for other", cluster.run("cert issue other --out " + app));
            assertFails(
                    "use an https URL",
                    cluster.run(
                            "cert renew " + app + " --endpoints=" + member.url().replace("https", "http")));
            cluster.ok("cert revoke app");
            assertFails("etcdctl cert issue", cluster.run("cert renew " + app));
            assertEquals(renewed, certificate(app));

            Path snapshot = root.resolve("snapshot");
            Path restored = root.resolve("restored");
            cluster.ok("snapshot save " + snapshot);
            assertTrue(cluster.run("snapshot restore " + snapshot + " --data-dir=" + restored)
                    .err()
                    .contains("repeat etcdctl cert revoke"));
            assertEquals(
                    Set.of("app"),
                    Backup.of(restored, null, root)
                            .image()
                            .cluster()
                            .revocations()
                            .generations()
                            .keySet());
        }
    }

    @Test
    void auditLogNamesCertificatesDirectoriesAndReasons() throws Exception {
        Path log = root.resolve("audit.log");
        try (var cluster = new SecureMembers(root, 1, "--audit-log=" + log)) {
            cluster.ok("cert issue billing --out " + root.resolve("app"));
            cluster.ok("reserved close");
            assertFails("not a reserved directory", cluster.run("reserved open /other"));
        }

        List<String> lines = Files.readAllLines(log);
        for (String expected : List.of(
                ".*/muster/cert/record.*billing.*",
                ".*/muster/reserved.*/_coreos.com/fleet.*",
                ".*/muster/reserved.*not a reserved directory.*")) {
            assertTrue(lines.stream().anyMatch(line -> line.matches(expected)), () -> expected + " in " + lines);
        }
    }

    @Test
    void revocationEndsAGrpcWatchOnAnotherMemberAndNamesAStoppedOne() throws Exception {
        try (var cluster = new SecureMembers(root, 3)) {
            Place second = cluster.members.get(1);
            Path app = root.resolve("app");
            cluster.ok("cert issue app --out " + app + " --endpoints=" + second.url());
            cluster.ok("put a before");
            try (var watch = new BackgroundCommand(env(app, second), "watch a --rev=1")) {
                watch.awaitOutput("before");

                assertTrue(cluster.ok("cert revoke app").contains("3 of 3"));

                Path again = root.resolve("again");
                cluster.ok("cert issue app --out " + again);
                try (var permitted = new BackgroundCommand(env(again, second), "watch a --rev=1")) {
                    permitted.awaitOutput("before");
                    cluster.ok("put a after");
                    permitted.awaitOutput("after");
                }
                assertFalse(watch.terminate().out().contains("after"));
            }

            cluster.stop(second);
            CommandLine partial = cluster.run("cert revoke app");
            assertSucceeds(partial);
            assertTrue(
                    partial.out().contains("2 of 3") && partial.err().contains("(m1) has not confirmed"),
                    partial.toString());
        }
    }

    @Test
    void onlyAnIssueCrossesARotation() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            Place member = cluster.members.getFirst();
            Path old = root.resolve("old");
            cluster.ok("cert issue old --out " + old);
            ClusterSecret secret = ClusterSecret.generate(new SecureRandom());
            var added = new Rotation(
                    Rotation.Stage.ADDED, cluster.ring.toString(), new SecretRing(List.of(secret)).toString());
            Path both = Files.writeString(root.resolve("both"), cluster.ring.reveal() + secret.reveal());
            Map<String, String> ahead = cluster.env();
            ahead.put("ETCDCTL_CLUSTER_SECRET_FILE", both.toString());
            assertTrue(run(ahead, "", "cert issue old --out " + old).err().contains("a member has only"));
            var file = new RotationFile(new SecretFile(member.secretFile()));
            file.advance(added, Optional.of(secret));

            assertTrue(cluster.run("cert renew " + old).err().contains("old cluster secret"));
            assertFails("lacks the one with fingerprint " + added.to(), cluster.run("cert issue old --out " + old));
            Files.writeString(cluster.secretFile, Files.readString(member.secretFile()));
            List<Path> issued = new ArrayList<>();
            for (var next : List.of(Rotation.Stage.SWAPPED, Rotation.Stage.FINISHED)) {
                issued.add(root.resolve("before-" + next));
                cluster.ok("cert issue app --out " + issued.getLast());
                cluster.ok("cert renew " + issued.getLast());
                cluster.ok("cert renew " + old);
                file.advance(added.at(next), Optional.empty());
            }

            assertFails("etcdctl cert issue", cluster.run("cert renew " + old));
            for (Path app : issued) {
                cluster.ok("cert renew " + app);
                assertEquals(1, Pem.certificates(app.resolve("ca.pem")).size());
            }
            Files.writeString(cluster.secretFile, secret.reveal());
            cluster.ok("cert issue old --out " + old);

            var foreign = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())))
                    .issue(new CertifiedClient.User("old", 0), Instant.now(), Duration.ofDays(1));
            try (var directory = CertDirectory.open(old)) {
                directory.write(foreign);
            }
            assertFails("delete the PEM files", cluster.run("cert issue old --out " + old));
            assertEquals(foreign.certificate(), certificate(old));
        }
    }

    @Test
    void listShowsEachStateAndRevokeDoubtsAnUnknownName() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            Eventually.await(
                    "the cluster version", () -> cluster.run("cert list").exitCode() == 0);
            for (String name : List.of("app", "gone")) {
                assertEquals(
                        "",
                        cluster.run("cert issue " + name + " --out " + root.resolve(name))
                                .err());
            }
            var other = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())));
            Instant now = Instant.now();
            record(cluster, cluster.ring, "past", now.minus(Duration.ofDays(91)));
            record(cluster, other, "former", now);
            // As from etcdctl 0.3.0.
            for (String name : List.of("renewed", "used")) {
                try (var directory = CertDirectory.open(Files.createDirectory(root.resolve(name)))) {
                    directory.write(cluster.ring.issue(
                            new CertifiedClient.User(name, 0), now.minus(Duration.ofDays(85)), Duration.ofDays(90)));
                }
            }
            cluster.ok("cert renew " + root.resolve("renewed"));
            assertSucceeds(run(env(root.resolve("used"), cluster.members.getFirst()), "", "put a 1"));

            // As after an aborted rotation.
            record(cluster, other, "used", now);

            assertEquals("", cluster.run("cert revoke gone").err());
            CommandLine typo = cluster.run("cert revoke App");
            assertSucceeds(typo);
            assertTrue(typo.err().contains("no certificate for \"App\"; did you mean \"app\"?"), typo.err());

            assertEquals(
                    List.of(
                            "App: revoked",
                            "app: valid",
                            "former: from a dropped secret",
                            "gone: revoked",
                            "past: expired",
                            "renewed: valid",
                            "used: expires soon"),
                    cluster.ok("cert list")
                            .lines()
                            .map(line -> line.replaceFirst(",.*,", ":"))
                            .toList());
            Instant end = certificate(root.resolve("app")).getNotAfter().toInstant();
            String json = cluster.ok("cert list -w json");
            assertTrue(
                    json.contains(
                            "{\"name\":\"app\",\"secret\":\"%s\",\"issued\":\"%s\",\"expires\":\"%s\",\"state\":\"valid\"}"
                                    .formatted(cluster.ring, end.minus(Duration.ofDays(90)), end)),
                    json);
        }
    }

    @Test
    void certificateWithoutCnSelectsNoUserAndIsRenewedAndRevoked() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            Place member = cluster.members.getFirst();
            Eventually.await(
                    "the cluster version", () -> cluster.run("cert list").exitCode() == 0);
            Path shared = root.resolve("shared");
            Path named = root.resolve("named");
            cluster.ok("cert issue app --no-cn --out " + shared);
            cluster.ok("cert issue app --out " + named);
            cluster.ok("cert renew " + shared);
            assertEquals(
                    Optional.of(new CertifiedClient.User("app", 0, false)), CertifiedClient.of(certificate(shared)));
            for (String line :
                    List.of("user add root:pw", "user add app:pw", "user grant-role app root", "auth enable")) {
                cluster.ok(line);
            }

            assertSucceeds(run(env(named, member), "", "put a 1"));
            assertFails("user name is empty", run(env(shared, member), "", "put a 1"));
            assertSucceeds(run(env(shared, member), "", "put a 1 --user=app:pw"));

            cluster.ok("cert revoke app");
            assertFails("etcdctl cert issue", cluster.run("cert renew " + shared));
        }
    }

    private static void record(SecureMembers cluster, SecretRing issuer, String name, Instant issued) throws Exception {
        var certificate = issuer.issue(new CertifiedClient.User(name, 0), issued, Duration.ofDays(90))
                .certificate();
        String body = JoinProtocol.write(new CertificateProtocol.NewCertificate(Pem.text(certificate)));
        URI url = URI.create(cluster.members.getFirst().url() + CertificateProtocol.RECORD);
        try (WebClient http = SecretRotateTest.holder(cluster)) {
            assertEquals(
                    200,
                    http.send(WebRequest.of("POST", url, "application/json", body))
                            .status());
        }
    }

    @Test
    void issueWritesPkcs12AndWarnsWhileFleetIsOpen() throws Exception {
        try (var cluster = new SecureMembers(root, 1, "--max-cluster-version=3")) {
            Path out = root.resolve("alice");
            String issue = "cert issue alice --pkcs12 --out " + out;
            Map<String, String> v2 = cluster.env();
            v2.put("ETCDCTL_API", "2");
            assertFails("needs a password", run(v2, "", issue));
            assertEquals(List.of(), warningsButForTheList(run(v2, "pw\n", issue)));
            assertTrue(KeyStore.getInstance(out.resolve("client.p12").toFile(), "pw".toCharArray())
                    .isKeyEntry("alice"));
            assertEquals(Set.of("ca.pem", "client.p12"), Set.of(out.toFile().list()));

            for (String line :
                    List.of("set /_coreos.com/fleet/machines/a/object {}", "user add root:pw", "auth enable")) {
                assertSucceeds(run(v2, "", line));
                assertTrue(run(v2, "pw\n", issue).err().contains("fleet units as root"), line);
            }
            assertSucceeds(run(v2, "", "role remove guest"));
            assertEquals(List.of(), warningsButForTheList(run(v2, "pw\n", issue)));

            assertFails("needs cluster version 4", run(v2, "", "cert revoke alice"));
            assertFails("from cluster version 5", run(v2, "", "cert list"));
            assertFails("cannot use --no-cn", run(v2, "", "cert issue shared --no-cn --out " + root.resolve("shared")));
            assertFalse(Files.exists(root.resolve("shared")));
        }
    }

    private static List<String> warningsButForTheList(CommandLine issued) {
        assertSucceeds(issued);
        assertTrue(issued.err().contains("cert list may not show it"), issued.err());
        return issued.err().lines().filter(line -> !line.contains("cert list")).toList();
    }

    private static Map<String, String> env(Path files, Place member) {
        return Map.of(
                "ETCDCTL_API",
                "3",
                "ETCDCTL_ENDPOINTS",
                member.url(),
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

    private static X509Certificate certificate(Path files) throws UnusableTls {
        return Pem.certificates(files.resolve("cert.pem")).getFirst();
    }

    private static CommandLine run(Map<String, String> env, String input, String line) {
        return CommandLine.run(env, input, List.of(line.split(" ", -1)));
    }

    private static void assertSucceeds(CommandLine result) {
        assertEquals(0, result.exitCode(), result.err());
    }
}
