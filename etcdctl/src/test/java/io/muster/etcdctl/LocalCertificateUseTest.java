package io.muster.etcdctl;

import static io.muster.etcdctl.SecretOptionTest.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.MachineServer;
import io.muster.client.TlsContexts;
import io.muster.client.TlsOptions;
import io.muster.common.etcd.ClusterSecret;
import io.muster.common.secret.CertifiedClient;
import io.muster.common.secret.SecretRing;
import io.muster.common.tls.Pem;
import io.muster.common.tls.TlsIdentity;
import io.muster.testing.Eventually;
import java.io.EOFException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalCertificateUseTest {
    @TempDir
    private Path root;

    @Test
    void withoutTheFilesNoPlainPortIsTried() {
        assertFails("has not yet written a client certificate", run("2", "ls"));
        assertFails("has not yet written a client certificate", run("3", "get a"));
        assertEquals(0, run("2", "completion bash").exitCode());
    }

    @Test
    void changedFilesApplyOnceKeyAndCertificateMatch() throws Exception {
        var contexts = new TlsContexts(new TlsOptions(root + "/cert.pem", root + "/key.pem", root + "/ca.pem"));
        foreign().writeTo(root, "rw-------");
        SSLContext first = contexts.current();
        TlsIdentity next = foreign();
        Files.delete(root.resolve("key.pem"));
        Files.writeString(root.resolve("key.pem"), Pem.text(next.key()) + "\n");
        assertSame(first, contexts.current());
        assertTrue(contexts.explain("EOF", new EOFException()).contains("the changed TLS files are unusable"));
        next.writeTo(root, "rw-------");
        assertNotSame(first, contexts.current());
    }

    @Test
    @Tag("integration")
    void commandsNeedNoSettingAndAUserOverridesTheCertificate() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            ok("2", "set a 1");
            ok("3", "put b 2 --endpoints=" + cluster.members.getFirst().url());
            ok("2", "doctor");
            ok("2", "lock job -- true");
            for (String api : List.of("2", "3")) {
                ok(api, "user add root:pw");
                ok(api, "user add app:pw");
                ok(api, "auth enable");
                ok(api, "user list");
                assertFails(
                        api.equals("2") ? "Insufficient credentials" : "permission denied",
                        run(api, "user list " + (api.equals("2") ? "-u" : "--user") + " app:pw"));
                ok("3", "snapshot save --require-quorum " + root.resolve("keys.db"));
                ok(api, "auth disable");
            }
        }
        ok("3", "snapshot restore " + root.resolve("keys.db") + " --data-dir=" + root.resolve("restored"));
        String readdress = "readdress --data-dir=" + root.resolve("restored");
        assertFails("[https://localhost:2380]", run("3", readdress + " unknown=https://localhost:1"));
        assertTrue(run("2", readdress + " default=http://localhost:1")
                .err()
                .contains("do not connect to http://localhost:1"));
    }

    @Test
    @Tag("integration")
    void failuresNameTheirCause() throws Exception {
        try (var cluster = new SecureMembers(root, 1)) {
            String url = cluster.members.getFirst().url();
            foreign().writeTo(root, "rw-------");
            Path wrong = Files.writeString(
                    root.resolve("wrong"), run("3", "secret new").out());
            cluster.ok("cert issue app --out=" + root + "/app");
            cluster.ok("cert revoke app");
            String ca = root + "/m0.tls/ca.pem";
            Map.of(
                            "--endpoints=" + url.replace("https", "http"),
                            "the port expects TLS",
                            "--cluster-secret-file=" + wrong,
                            "different cluster secret",
                            "--ca-file=" + ca + " --cert-file=" + root + "/app/cert.pem --key-file=" + root
                                    + "/app/key.pem",
                            "revoked",
                            "--ca-file=" + ca,
                            "requires a client certificate",
                            "--ca-file=" + ca + " --cert-file=" + root + "/cert.pem --key-file=" + root + "/key.pem",
                            "revoked, expired or from another CA")
                    .forEach((options, cause) -> {
                        // A reset of the connection can overtake the server's alert.
                        Eventually.await(
                                cause, () -> run("2", "ls " + options).err().contains(cause));
                        String v3 = options.replace("--ca-file", "--cacert").replaceAll("--(cert|key)-file", "--$1");
                        Eventually.await(cause, () -> run("3", "get a --dial-timeout=500ms --command-timeout=1ms " + v3)
                                .err()
                                .contains(cause));
                    });
        }
    }

    @Test
    @Tag("integration")
    void recoverIdentifiesTheOtherMembersWithTheSecret() throws Exception {
        try (var cluster = new SecureMembers(root, 2)) {
            cluster.ok("put a 1");
            SecureMembers.Place survivor = cluster.members.getFirst();
            cluster.stop(survivor);
            String recover = "recover --yes --data-dir=" + survivor.dataDir();
            assertFails("or its --cluster-secret-file", run("2", recover));
            String error = run("2", "--cluster-secret-file=" + cluster.secretFile + " " + recover)
                    .err();
            assertTrue(error.contains("other members still run") || error.contains("has a leader"), error);

            cluster.stop(cluster.members.getLast());
            cluster.ok(recover);
            cluster.start(survivor);
            assertEquals("a\n1\n", cluster.ok("get a"));
        }
    }

    private static TlsIdentity foreign() {
        return new SecretRing(List.of(ClusterSecret.generate(new SecureRandom())))
                .issue(new CertifiedClient.User("app", 0), Instant.now(), Duration.ofDays(1));
    }

    private void ok(String api, String line) {
        CommandLine result = run(api, line);
        assertEquals(0, result.exitCode(), line + ": " + result);
    }

    private CommandLine run(String api, String line) {
        var env = Map.of(
                "ETCDCTL_API",
                api,
                MachineServer.VARIABLE,
                root + "/m0.tls",
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s",
                "ETCDCTL_DIAL_TIMEOUT",
                "20s");
        return CommandLine.run(env, "", List.of(line.split(" ", -1)));
    }
}
