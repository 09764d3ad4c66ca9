package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.fixture.TestExtensions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The v3 commands with authentication and TLS.
@Tag("integration")
class V3AccessTest {
    private static final String ROOT = "--user root:secret ";

    @TempDir
    private Path directory;

    @Test
    void usersAndRolesGuardKeys() throws Exception {
        try (LiveMember member = new LiveMember(directory)) {
            assertEquals(128, member.run("user add root", "secret\nother\n").exitCode());
            assertEquals(
                    "User root created\n",
                    member.run("user add root", "secret\nsecret\n").out());
            assertEquals(
                    "User ann created\n",
                    member.run("user add ann --interactive=false", "a:b\r\n").out());
            member.ok("role add app");
            member.ok("role grant-permission app readwrite --prefix /app/");
            member.ok("role grant-permission app read --from-key z");
            member.ok("user grant-role ann app");
            assertEquals("Authentication Enabled\n", member.ok(ROOT + "auth enable"));

            assertEquals("""
                    User: ann

                    Role app
                    KV Read:
                    \t[/app/, /app0) (prefix /app/)
                    \t[z, <open ended>
                    KV Write:
                    \t[/app/, /app0) (prefix /app/)
                    """, member.ok(ROOT + "user get ann --detail"));
            assertEquals(
                    "OK\n", member.run("--user ann put /app/a", "a:b\nvalue").out());
            assertEquals("/app/a\nvalue\n", member.ok("--user ann --password a:b get /app/a"));
            assertEquals(
                    new CommandLine(1, "", "Error: etcdserver: permission denied\n"),
                    member.run("--user ann:a:b put /other 1"));
            assertEquals(2, member.run("--user ann:wrong get /app/a").exitCode());
            assertEquals(0, member.run("--user ann:a:b endpoint health").exitCode());
            assertEquals(1, member.run("--user ann:wrong endpoint health").exitCode());
            assertEquals(5, member.run("--user ann:a:b watch /other").exitCode());

            // A change of the same password invalidates the observer's token.
            try (var observer = new BackgroundCommand(member.env(), "--user ann:a:b elect -l /app/vote")) {
                member.ok(ROOT + "put /app/vote/1 first");
                observer.awaitOutput("first");
                assertEquals(
                        0,
                        member.run(ROOT + "user passwd ann --interactive=false", "a:b")
                                .exitCode());
                member.ok(ROOT + "put /app/vote/1 second");
                observer.awaitOutput("second");
            }
            assertEquals(
                    "Permission of range [z, <open ended> is revoked from role app\n",
                    member.ok(ROOT + "role revoke-permission app z --from-key"));
            assertEquals("Authentication Disabled\n", member.ok(ROOT + "auth disable"));
            assertEquals("ann\nroot\n", member.ok("user list"));
        }
    }

    @Test
    void statusCommandsNeedNoRootUnderV2Auth() throws Exception {
        try (LiveMember member = new LiveMember(directory)) {
            for (String line : List.of("user add root:secret", "auth enable")) {
                CommandLine v2 =
                        CommandLine.run(Map.of("ETCDCTL_ENDPOINTS", member.url()), "", List.of(line.split(" ", -1)));
                assertEquals(0, v2.exitCode(), v2.err());
            }

            assertEquals(1, member.run("get a").exitCode());
            assertEquals("OK\n", member.ok(ROOT + "put a 1"));
            assertTrue(member.ok("endpoint health --cluster").contains(" is healthy: "));
            assertTrue(member.ok("endpoint status").contains(", true, false, "));
        }
    }

    @Test
    void statusCommandsWorkWithoutV3() throws Exception {
        try (LiveMember member = new LiveMember(directory, "--enable-v3=false")) {
            assertTrue(member.ok("endpoint health").contains(" is healthy: "));
            assertTrue(member.ok("endpoint status --cluster").contains(", 0 B, true, false, "));
            assertTrue(member.run("put a 1").err().contains("--enable-v3=true"));
        }
    }

    @Test
    void certificatesAreVerifiedUnlessTheUserDeclines() throws Exception {
        TestAuthority authority = new TestAuthority("ca");
        Path ca = directory.resolve("ca.pem");
        Path certificate = directory.resolve("node.pem");
        Path key = directory.resolve("node.key");
        authority.write(ca);
        authority.issue("node", "EC", TestExtensions.names("127.0.0.1")).write(certificate, key, true);
        try (LiveMember member = new LiveMember(
                directory.resolve("data"),
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--trusted-ca-file=" + ca,
                "--client-cert-auth")) {
            String identity = "--cert " + certificate + " --key " + key;
            String bare = member.url().substring("https://".length());

            assertEquals("OK\n", member.ok("put a 1 --cacert " + ca + " --endpoints " + bare + " " + identity));
            assertEquals("a\n1\n", member.ok("get a --insecure-skip-tls-verify " + identity));
            CommandLine untrusted = member.run("del a --command-timeout=1ms --dial-timeout=1s " + identity);
            assertEquals(1, untrusted.exitCode(), untrusted.err());
            String otherName = " --endpoints " + bare.replace("127.0.0.1", "localhost");
            CommandLine misnamed = member.run(
                    "snapshot save " + directory.resolve("copy") + " --cacert " + ca + otherName + " " + identity);
            assertTrue(misnamed.err().contains("not localhost"), misnamed.err());
        }
    }
}
