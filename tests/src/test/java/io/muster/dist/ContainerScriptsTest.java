package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The scripts of the container image act only on a valid command line.
class ContainerScriptsTest {
    private static final Path SCRIPTS = Path.of(System.getProperty("muster.sources", ".."), "dist/container")
            .toAbsolutePath();

    @ParameterizedTest
    @CsvSource({"https, 0, 0, true", "https, 2, 1, true", "http, 0, 1, false"})
    void healthcheckUsesTheSecretUnlessItsPortIsPlain(
            String scheme, int etcdctlCode, int code, boolean tls, @TempDir Path directory) throws IOException {
        Path etcdctl = Files.writeString(
                directory.resolve("etcdctl"), "#!/bin/sh\necho \"$ETCDCTL_CERT$*\"\nexit " + etcdctlCode);
        assertTrue(etcdctl.toFile().setExecutable(true));
        String address = "127.0.0.1:" + Ports.free(1);

        Command result = Command.run(
                directory,
                Map.of(
                        "PATH",
                        directory + ":" + System.getenv("PATH"),
                        "HEALTH_ADDRESS",
                        address,
                        "ETCDCTL_CERT",
                        "ignored",
                        "ETCD_CLUSTER_SECRET_FILE",
                        "secret",
                        "ETCD_LISTEN_METRICS_URLS",
                        scheme + "://" + address),
                List.of("bash", SCRIPTS.resolve("healthcheck").toString()));

        assertEquals(code, result.exitCode(), result.toString());
        assertEquals(
                tls ? "--cluster-secret-file=secret --endpoints=https://" + address + " endpoint health\n" : "",
                result.output());
    }

    @ParameterizedTest
    @CsvSource({
        "token URL file, 0, 1, 1",
        "token --help, 0, 0, 0",
        "token URL -h, 0, 0, 0",
        "token URL file --help, 0, 0, 0",
        "token URL file surplus, 2, 0, 0",
        "token URL --bogus, 2, 0, 0",
        "token URL, 2, 0, 0",
        "token file URL, 2, 0, 0",
        "healthcheck, 0, 1, 0",
        "healthcheck --help, 0, 0, 0",
        "healthcheck surplus, 1, 0, 0"
    })
    void onlyValidLinesHaveEffects(String line, int code, int requests, int files, @TempDir Path directory)
            throws IOException {
        var received = new AtomicInteger();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                    received.incrementAndGet();
                    exchange.sendResponseHeaders(200, 1);
                    exchange.getResponseBody().write('t');
                    exchange.close();
                });
        server.start();
        try {
            String address = "127.0.0.1:" + server.getAddress().getPort();
            String script = "bash \"$0\"/" + line.replace("URL", "http://" + address + "/new");
            Command result = Command.run(
                    directory, Map.of("HEALTH_ADDRESS", address), List.of("sh", "-c", script, SCRIPTS.toString()));
            assertEquals(code, result.exitCode(), result.toString());
        } finally {
            server.stop(0);
        }
        assertEquals(requests, received.get());
        try (Stream<Path> written = Files.list(directory)) {
            assertEquals(files, written.count());
        }
    }
}
