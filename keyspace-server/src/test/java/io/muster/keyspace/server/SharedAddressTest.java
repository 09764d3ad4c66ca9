package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.tls.TlsFiles;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientSockets;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.keyspace.server.Servers.Place;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `http` and `https` on one address.
@Tag("integration")
class SharedAddressTest {
    @TempDir
    Path root;

    @Test
    void servesBothAndOnlyTlsNeedsACertificate() throws Exception {
        TestAuthority authority = new TestAuthority("ca");
        Path ca = root.resolve("ca.crt");
        Path certificate = root.resolve("own.crt");
        Path key = root.resolve("own.key");
        authority.write(ca);
        authority.issue("alice", "EC").write(certificate, key, true);
        try (Servers servers = new Servers(root, client(new TlsFiles(certificate, key, ca)));
                HttpClient anonymous = client(new TlsFiles(null, null, ca))) {
            Place place = servers.place("m");
            String secure = place.secured().clientUrl();
            servers.start(
                    place,
                    "--listen-client-urls=" + place.clientUrl() + "," + secure,
                    "--cert-file=" + certificate,
                    "--key-file=" + key,
                    "--trusted-ca-file=" + ca,
                    "--client-cert-auth",
                    "--client-timeout=3000");

            try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), place.client())) {
                assertEquals(200, servers.get(place.clientUrl() + "/version").statusCode());
                assertEquals(200, servers.get(secure + "/version").statusCode());
                HttpRequest version =
                        HttpRequest.newBuilder(URI.create(secure + "/version")).build();
                assertThrows(IOException.class, () -> anonymous.send(version, BodyHandlers.discarding()));

                silent.setSoTimeout(60_000);
                assertEquals(-1, silent.getInputStream().read());
            }
        }
    }

    @Test
    void wildcardsShareASocketButNotWithOneOfTheirAddresses() throws Exception {
        try (Servers servers = new Servers(root)) {
            int port = servers.place("m").client();
            List<ServerUrl> wildcards = ServerUrl.parseAll("http://0.0.0.0:" + port + ",https://[::]:" + port);
            try (ClientSockets sockets = ClientSockets.bind(wildcards, "urls")) {
                assertEquals(1, sockets.listeners(wildcards, null).size());
            }

            List<ServerUrl> nested = ServerUrl.parseAll("http://127.0.0.1:" + port + ",https://0.0.0.0:" + port);
            StartFailure failure = assertThrows(StartFailure.class, () -> ClientSockets.bind(nested, "urls"));
            assertTrue(String.valueOf(failure.getMessage()).contains("one address includes the other"));
        }
    }

    private static HttpClient client(TlsFiles files) throws Exception {
        return HttpClient.newBuilder().sslContext(files.context()).build();
    }
}
