package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// v2's streams after the loss of their permission. `EveryMethodTest` has those of v3.
@Tag("integration")
@Timeout(180)
class OpenV2StreamsTest {
    private static final String ROOT = AccessClient.basic("root", "pw");

    private final List<AccessClient> clients = new ArrayList<>();
    private AccessSetup setup;
    private AccessClient admin;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        setup = new AccessSetup(AccessSetup.Kind.SECRET, root);
        setup.secure.startCluster(setup.member);
        admin = client("root", setup.member);
    }

    @AfterEach
    void stop() {
        clients.forEach(AccessClient::close);
        setup.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            false | POST   | /muster/reserved   | {'step':'CLOSE','directories':['/app']}
            true  | DELETE | /v2/auth/users/app | ""
            true  | DELETE | /v2/auth/roles/app | ""
            true  | PUT    | /v2/auth/users/app | {'user':'app','password':'new'}
            true  | PUT    | /v2/auth/users/app | {'user':'app','revoke':['app']}
            true  | PUT    | /v2/auth/roles/app | {'role':'app','revoke':{'kv':{'read':['/app/*']}}}
            """)
    void watchesEndWithTheirPermission(boolean auth, String method, String path, String body) throws Exception {
        setup.secure.startProxy(setup.proxy, setup.member);
        setup.secure.awaitWrite(setup.proxy);
        if (auth) {
            admin.enableV2();
        }
        List<BufferedReader> watches = new ArrayList<>();
        for (Place place : List.of(setup.member, setup.proxy)) {
            AccessClient app = client("app", place);
            watches.add(watch(app, "/app/k?wait=true"));
            watches.add(watch(app, "/app/?wait=true&recursive=true&stream=true"));
        }
        BufferedReader ofRoot = watch(admin, "/app/k?wait=true");

        admin.must(ROOT, method, path, body);
        admin.must(ROOT, "PUT", "/v2/keys/app/k", "value=confidential");

        assertTrue(ofRoot.readLine().contains("confidential"));
        for (BufferedReader watch : watches) {
            assertEquals(List.of(), watch.lines().toList());
        }
    }

    @Test
    void guestsWatchEndsWhenAuthenticationExcludesIt() throws Exception {
        BufferedReader stream = watch(client("other", setup.member), "/app/k?wait=true&stream=true");

        admin.enableV2();
        admin.must(ROOT, "PUT", "/v2/keys/app/k", "value=confidential");

        assertEquals(List.of(), stream.lines().toList());
    }

    @Test
    void watchAboveANewlyReservedDirectoryOmitsIt() throws Exception {
        admin.must("", "POST", "/muster/reserved", "{'step':'OPEN','directories':[]}");
        BufferedReader stream = watch(client("app", setup.member), "/?wait=true&recursive=true&stream=true");

        admin.must("", "POST", "/muster/reserved", "{'step':'CLOSE','directories':['/app']}");
        admin.must("", "PUT", "/v2/keys/app/k", "value=confidential");
        admin.must("", "PUT", "/v2/keys/other", "value=public");

        assertTrue(stream.readLine().contains("public"));
    }

    @Test
    void snapshotBreaksOffWithItsPermission() throws Exception {
        // More than the sockets hold.
        Random random = new Random(1);
        byte[] value = new byte[400_000];
        for (int i = 0; i < 30; i++) {
            random.nextBytes(value);
            String form = "value=" + HexFormat.of().formatHex(value);
            String key = "/v2/keys/large/" + i;
            Eventually.await("a large write", () -> admin.status("", "PUT", key, form) < 300);
        }
        admin.enableV2();
        try (InputStream snapshot = open(admin, "/v2/snapshot")) {
            admin.must(ROOT, "PUT", "/v2/auth/users/root", "{'user':'root','password':'new'}");

            assertThrows(IOException.class, snapshot::readAllBytes);
        }
    }

    private AccessClient client(String name, Place to) throws Exception {
        clients.add(new AccessClient(setup.certificate(name, true), to));
        return clients.getLast();
    }

    private static BufferedReader watch(AccessClient client, String target) throws Exception {
        return new BufferedReader(new InputStreamReader(open(client, "/v2/keys" + target), StandardCharsets.UTF_8));
    }

    private static InputStream open(AccessClient client, String target) throws Exception {
        HttpResponse<InputStream> response = client.http()
                .send(client.request("", "GET", target, "").build(), HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(200, response.statusCode());
        return response.body();
    }
}
