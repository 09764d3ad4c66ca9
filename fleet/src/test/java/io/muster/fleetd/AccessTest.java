package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.TlsFiles;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleetd.api.Access;
import io.muster.fleetd.api.ApiServer;
import io.muster.fleetd.api.FleetApi;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.http.tls.SelfSigned;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The API's rule for requests from elsewhere, asked for a document that needs no keyspace.
class AccessTest {
    private static final Access CLOSED = new Access(false, Optional.empty(), Optional.empty());
    private static final Access TOKEN = new Access(false, Optional.of("secret"), Optional.empty());
    private static final Access OPEN = new Access(true, Optional.empty(), Optional.empty());

    private final KeyspaceClient client = new KeyspaceClient(
            List.of(URI.create("http://127.0.0.1:1")), Duration.ofSeconds(1), Optional.empty(), Clients.connections());
    private final FleetApi api = new FleetApi(
            new Registry(client, Key.of("/fleet")),
            List::of,
            new Machines(client, Key.of("/fleet")),
            (_, _) -> new Answer(404, ""),
            () -> "",
            () -> true,
            1);
    private ApiServer server;
    private Path own;
    private Path forwarded;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        own = directory.resolve("fleet.sock");
        forwarded = directory.resolve("forwarded.sock");
        server = new ApiServer(api, CLOSED);
        server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server.listen(own);
        server.listenForForwarded(forwarded);
        server.start();
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    private HttpResponse<String> get(HttpClient http, String scheme, String... headers) throws Exception {
        URI url = URI.create(scheme + "://127.0.0.1:" + server.port() + "/fleet/v1/discovery");
        HttpRequest.Builder request = HttpRequest.newBuilder(url);
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private int status(String... headers) throws Exception {
        return get(HttpClient.newHttpClient(), "http", headers).statusCode();
    }

    @Test
    void nobodyIsLetInByDefaultAndIsToldTheRemedy() throws Exception {
        HttpResponse<String> refused = get(HttpClient.newHttpClient(), "http");
        assertEquals(403, refused.statusCode());
        assertTrue(refused.body().startsWith("{\"error\":{\"code\":403,\"message\":\"over TCP"), refused.body());
        assertTrue(refused.body().contains("api_token_file"), refused.body());
        assertEquals(403, status("Authorization", "Bearer "));
        for (String route : List.of("moves", "closed/m1")) {
            URI url = URI.create("http://127.0.0.1:" + server.port() + "/fleet/v1/" + route);
            assertEquals(403, Probe.send("POST", url, "{}").statusCode());
        }
        server.admit(OPEN);
        assertEquals(200, status());
    }

    @Test
    void theTokenLetsIn() throws Exception {
        server.admit(TOKEN);
        assertEquals(200, status("Authorization", "Bearer secret"));
        assertEquals(403, status("Authorization", "Bearer secret2"));
        assertEquals(403, status("Authorization", "Basic secret"));
        assertEquals(403, status());
    }

    @Test
    void aPageOfAnotherHostIsRefusedEvenWhereAllIsOpen() throws Exception {
        server.admit(OPEN);
        assertEquals(403, status("Origin", "http://example.org"));
        assertEquals(403, status("Origin", "null"));
        assertEquals(403, status("Origin", "http://127.0.0.1:1"));
        assertEquals(200, status("Origin", "http://127.0.0.1:" + server.port()));
    }

    @Test
    void theSocketOfTheGroupIsOpenAndTheForwardedOneIsNot() throws Exception {
        assertTrue(Probe.unix(own, "/fleet/v1/discovery").startsWith("HTTP/1.1 200"));
        assertTrue(Probe.unix(forwarded, "/fleet/v1/discovery").startsWith("HTTP/1.1 403"));
        assertTrue(Probe.unix(forwarded, "/fleet/v1/units/a.service/journal").startsWith("HTTP/1.1 403"));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(forwarded)));
    }

    @Test
    void aForwardedSocketReplacesAStaleOneButNoFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("notes"), "keep");
        assertThrows(IOException.class, () -> server.listenForForwarded(file));
        assertEquals("keep", Files.readString(file));
        // the first server's socket is there, as after a kill
        try (ApiServer next = new ApiServer(api, OPEN)) {
            next.listenForForwarded(forwarded);
            next.start();
            assertTrue(Probe.unix(forwarded, "/fleet/v1/discovery").startsWith("HTTP/1.1 200"));
        }
    }

    @Test
    void aCertificateOfTheAuthorityLetsIn(@TempDir Path directory) throws Exception {
        List<String> hosts = List.of("127.0.0.1");
        TlsFiles shown = SelfSigned.in(directory.resolve("server"), hosts, InstantSource.system());
        TlsFiles known = SelfSigned.in(directory.resolve("client"), hosts, InstantSource.system());
        server.admit(new Access(
                false,
                Optional.of("secret"),
                Optional.of(new TlsFiles(shown.certificate(), shown.key(), known.certificate()))));
        HttpClient stranger = client(new TlsFiles(null, null, shown.certificate()));
        assertEquals(403, get(stranger, "https").statusCode());
        assertEquals(
                200, get(stranger, "https", "Authorization", "Bearer secret").statusCode());
        HttpClient friend = client(new TlsFiles(known.certificate(), known.key(), shown.certificate()));
        assertEquals(200, get(friend, "https").statusCode());
        HttpClient impostor = client(new TlsFiles(shown.certificate(), shown.key(), shown.certificate()));
        assertThrows(IOException.class, () -> get(impostor, "https"));
        assertThrows(IOException.class, () -> get(HttpClient.newHttpClient(), "http"));
    }

    private static HttpClient client(TlsFiles files) throws Exception {
        return HttpClient.newBuilder().sslContext(files.context()).build();
    }
}
