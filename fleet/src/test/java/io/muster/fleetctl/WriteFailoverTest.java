package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes to an endpoint that serves reads, and then fails.
@Tag("integration")
class WriteFailoverTest extends WithCluster {
    private static final int NO_RESPONSE = 0;

    private final AtomicInteger writes = new AtomicInteger();

    @BeforeEach
    void submitUnit() throws IOException {
        check(0, "Unit a.service inactive\n", "", "submit", file("a.service", SLEEPER));
    }

    @Test
    void writeWithoutResponseIsNotResent() throws IOException {
        assertUnknown(destroy("etcd", cluster.etcd.url(), NO_RESPONSE));
    }

    @Test
    void writeWithServerErrorIsNotResent() throws IOException {
        assertUnknown(destroy("etcd", cluster.etcd.url(), 500));
    }

    @ParameterizedTest
    @ValueSource(ints = {NO_RESPONSE, 500})
    void failedApiWriteHasUnknownOutcome(int status) throws IOException {
        assertUnknown(destroy("api", cluster.url(), status));
    }

    @Test
    void interruptedReplacementNamesTheRemedy() throws IOException {
        String changed = file("a.service", "[Service]\nExecStart=/bin/true\n");
        CommandLine result = write("etcd", cluster.etcd.url(), NO_RESPONSE, "submit", "--replace", changed);

        assertUnknown(result);
        assertTrue(result.err().contains("Unit a.service may have been removed. Repeat the command"), result.err());
    }

    @ParameterizedTest
    @ValueSource(ints = {405, 501})
    void rejectedWriteGoesToTheNextEndpoint(int status) throws IOException {
        assertEquals(new CommandLine(0, "Destroyed a.service\n", ""), destroy("etcd", cluster.etcd.url(), status));
        assertEquals(1, writes.get());
        assertFalse(unitExists());
    }

    private void assertUnknown(CommandLine result) {
        assertEquals(1, result.exitCode(), result.toString());
        assertTrue(result.err().contains("The outcome is unknown"), result.err());
        assertEquals(1, writes.get());
        assertTrue(unitExists(), "the write was sent to the second endpoint");
    }

    private boolean unitExists() {
        return cluster.keyspace.read(cluster.keys.under("job", "a.service")).isPresent();
    }

    private CommandLine destroy(String driver, String healthy, int status) throws IOException {
        return write(driver, healthy, status, "destroy", "a.service");
    }

    /// Runs a command with two endpoints. The first passes reads to the second, and ends writes with `status`.
    private CommandLine write(String driver, String healthy, int status, String... command) throws IOException {
        HttpServer faulty = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        faulty.createContext("/", exchange -> {
            try (exchange) {
                if (exchange.getRequestMethod().equals("GET")) {
                    URL url = URI.create(healthy + exchange.getRequestURI()).toURL();
                    HttpURLConnection read = (HttpURLConnection) url.openConnection();
                    boolean found = read.getResponseCode() == 200;
                    exchange.sendResponseHeaders(read.getResponseCode(), 0);
                    try (InputStream body = found ? read.getInputStream() : read.getErrorStream()) {
                        body.transferTo(exchange.getResponseBody());
                    }
                } else {
                    writes.incrementAndGet();
                    if (status != NO_RESPONSE) {
                        exchange.sendResponseHeaders(status, -1);
                    }
                }
            }
        });
        faulty.start();
        try {
            String endpoints = "http://127.0.0.1:" + faulty.getAddress().getPort() + "," + healthy;
            return run(Stream.concat(Stream.of("--driver=" + driver, "--endpoint=" + endpoints), Stream.of(command))
                    .toArray(String[]::new));
        } finally {
            faulty.stop(0);
        }
    }
}
