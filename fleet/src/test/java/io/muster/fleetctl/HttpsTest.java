package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.muster.keyspace.fixture.TestAuthority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class HttpsTest {
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir
    Path dir;

    @Test
    void theServerIsTrustedByTheCaFileAndNotWithout() throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        Path authorityFile = dir.resolve("ca.crt");
        authority.write(authorityFile);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context(authority.issue("api", "EC"))));
        server.createContext("/fleet/v1/machines", exchange -> {
            byte[] body = "{\"machines\":[{\"id\":\"0a\"}]}".getBytes(StandardCharsets.UTF_8);
            // a response in chunks
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            Map<String, String> env = Map.of(
                    "FLEETCTL_ENDPOINT",
                    "https://127.0.0.1:" + server.getAddress().getPort(),
                    "FLEETCTL_REQUEST_TIMEOUT",
                    "20");
            assertEquals(
                    new CommandLine(0, "0a\t-\t-\n", ""),
                    CommandLine.run(env, dir, "", "list-machines", "--no-legend", "--ca-file=" + authorityFile));
            assertEquals(
                    new CommandLine(0, "0a\n", ""),
                    CommandLine.run(
                            env,
                            dir,
                            "",
                            "list-m",
                            "--no-legend",
                            "--fields=machine",
                            "--etcd-cafile",
                            authorityFile.toString()));
            CommandLine distrusted = CommandLine.run(env, dir, "", "list-machines");
            assertEquals(1, distrusted.exitCode());
            assertTrue(distrusted.err().contains("certificate signed by unknown authority"), distrusted.err());
        } finally {
            server.stop(0);
        }
    }

    private static SSLContext context(TestAuthority.Identity identity) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, PASSWORD);
        store.setKeyEntry("api", identity.keys().getPrivate(), PASSWORD, new Certificate[] {identity.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
