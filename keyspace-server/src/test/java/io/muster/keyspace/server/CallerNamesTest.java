package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.http.tls.ClaimedCertificates;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.AccessSetup.Kind;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A client has the same name in the inventory, the audit log, request limits and the limit of wrong passwords.
@Tag("integration")
class CallerNamesTest {
    private static final String KEY = "/v2/keys/app/k";
    private static final String RIGHT = AccessClient.basic("app", "pw");

    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path root;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"OWN_CA, false, false", "OWN_CA, true, true", "OWN_CA, false, true", "SECRET, false, true"})
    void clientIsListedAuditedLimitedAndToldFromAGuesser(Kind kind, boolean inCn, boolean proxied) throws Exception {
        AccessSetup setup = start(kind);
        Place to = proxied ? setup.proxy : setup.member;
        AccessClient admin = client(setup, "root", true, setup.member);
        AccessClient billing = client(setup, "billing", inCn, to);
        AccessClient guesser = client(setup, "stray", inCn, to);

        billing.must("", "PUT", KEY, "value=1");
        Eventually.await("the inventory", () -> admin.must("", "GET", "/muster/clients", "")
                .contains("billing"));
        Eventually.await("the audit line", () -> Files.readString(root.resolve("audit.log"))
                .contains("billing"));

        admin.must("", "POST", "/muster/limits/set", "{'name':'billing','perSecond':1}");
        Eventually.await("a delayed request", () -> {
            billing.must("", "GET", KEY, "");
            return admin.must("", "GET", "/metrics", "")
                    .matches("(?s).*\\nmuster_throttle_delayed_requests\\w* [1-9].*");
        });
        assertEquals(403, billing.status("", "POST", "/muster/limits/remove", "{'name':'billing'}"));
        admin.must("", "POST", "/muster/limits/remove", "{'name':'billing'}");

        admin.enableV2();
        assertTrue(isStopped(guesser, _ -> ""));
        assertEquals(200, billing.status(RIGHT, "GET", KEY, ""));
    }

    @Test
    void deniedTokenIsAuditedWithItsUser() throws Exception {
        AccessSetup setup = start(Kind.OWN_CA);
        AccessClient client = client(setup, "shared", true, setup.member);
        Eventually.await("v3", () -> client.status("", "POST", "/v3/kv/range", "{'key':'YQ=='}") == 200);
        client.enableV3();

        assertEquals(401, client.status(client.token("app"), "GET", "/muster/clients", ""));
        Eventually.await("the denial", () -> Files.readAllLines(root.resolve("audit.log")).stream()
                .anyMatch(line -> line.contains("/muster/clients") && line.contains("\"user\":\"app\"")));
    }

    @Test
    void jwtFromBeforeANewPasswordAdministersNothing() throws Exception {
        Path key = Files.writeString(root.resolve("jwt"), "k".repeat(32));
        AccessSetup setup = start(Kind.OWN_CA, "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
        AccessClient client = client(setup, "shared", true, setup.member);
        Eventually.await("v3", () -> client.status("", "POST", "/v3/kv/range", "{'key':'YQ=='}") == 200);
        client.enableV3();
        String token = client.token("root");
        client.must(token, "GET", "/muster/clients", "");

        client.must(token, "POST", "/v3/auth/user/changepw", "{'name':'root','password':'new'}");

        for (String path : List.of("/muster/clients", "/v2/snapshot", "/v2/auth/users")) {
            assertEquals(401, client.status(token, "GET", path, ""), path);
        }
    }

    @Test
    void forgedClaimsAndAddressesGiveNoFurtherGuesses() throws Exception {
        AccessSetup setup = start(Kind.OWN_CA);
        client(setup, "root", true, setup.member).enableV2();
        TestAuthority own = new TestAuthority("ca");

        assertTrue(isStopped(client(setup, "stray", true, setup.member), i -> AccessSetup.claim(own, "client" + i)));
    }

    @Test
    void claimsOfManyTrustedCertificatesShareALimit() throws Exception {
        AccessSetup setup = start(Kind.OWN_CA);
        client(setup, "root", true, setup.member).enableV2();

        assertTrue(isStopped(client(setup, "stray", true, setup.member), i -> setup.claim("client" + i)));
    }

    @Test
    void onlyTheTrustedPartOfAClaimIsKept() throws Exception {
        AccessSetup setup = start(Kind.OWN_CA);
        AccessClient admin = client(setup, "root", true, setup.member);
        AccessClient stray = client(setup, "stray", true, setup.member);
        // It has the name of the trusted CA, but another key.
        TestAuthority forged = new TestAuthority("ca");
        String forgedCa =
                Base64.getEncoder().encodeToString(forged.certificate().getEncoded());

        for (String claim : List.of(AccessSetup.claim(forged, "invented"), setup.claim("billing") + "," + forgedCa)) {
            stray.send(stray.request("", "GET", KEY, "").header(ClaimedCertificates.HEADER, claim));
        }

        String clients = Eventually.await(
                "the claim",
                Duration.ofMinutes(1),
                () -> admin.must("", "GET", "/muster/clients", ""),
                text -> text.contains("billing"));
        assertFalse(clients.contains("invented") || clients.contains("INTERMEDIATE"), clients);
    }

    @Test
    void claimOfAnotherClientDoesNotLockItOut() throws Exception {
        AccessSetup setup = start(Kind.OWN_CA);
        client(setup, "root", true, setup.member).enableV2();
        String claim = setup.claim("billing");

        assertTrue(isStopped(client(setup, "stray", true, setup.member), _ -> claim));
        for (Place place : List.of(setup.member, setup.proxy)) {
            assertEquals(404, client(setup, "billing", true, place).status(RIGHT, "GET", KEY, ""));
        }
    }

    private interface Claims {
        String of(int guess) throws Exception;
    }

    private static boolean isStopped(AccessClient guesser, Claims claims) throws Exception {
        for (int i = 0; i < 200; i++) {
            var guess = guesser.request(AccessClient.basic("app", "guess" + i), "GET", KEY, "")
                    .header("X-Forwarded-For", "192.0.2." + i)
                    .header(ClaimedCertificates.HEADER, claims.of(i));
            if (guesser.send(guess).statusCode() == 429) {
                return true;
            }
        }
        return false;
    }

    private AccessSetup start(Kind kind, String... more) throws Exception {
        var setup = new AccessSetup(kind, root);
        opened.add(setup);
        List<String> flags = new ArrayList<>(List.of(more));
        flags.add("--audit-log=" + root.resolve("audit.log"));
        setup.secure.servers.start(setup.member, setup.flags(setup.member, flags.toArray(String[]::new)));
        setup.secure.servers.startProxy(setup.proxy, setup.flags(setup.proxy, "--proxy=on"));
        AccessClient first = client(setup, "root", true, setup.proxy);
        Eventually.await("a write through the proxy", () -> first.status("", "PUT", "/v2/keys/ready", "value=1") < 300);
        return setup;
    }

    private AccessClient client(AccessSetup setup, String name, boolean inCn, Place to) throws Exception {
        var client = new AccessClient(setup.certificate(name, inCn), to);
        opened.add(client);
        return client;
    }
}
