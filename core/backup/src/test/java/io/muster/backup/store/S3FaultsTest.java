package io.muster.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.os.Reason;
import io.muster.http.client.ProxyRules;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Faults of servers and networks that a real S3 server does not show on request.
@Isolated("sets the SDK's system properties")
class S3FaultsTest {
    private static final int SIZE = 300_000;
    private static final String BEHIND_PROXY = "http://127.0.0.1:1";
    private static final String ONE_KEY =
            "<ListBucketResult><Contents><Key>p/t/object</Key><Size>1</Size></Contents></ListBucketResult>";

    private final byte[] object = new byte[SIZE];
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Properties properties = (Properties) System.getProperties().clone();
    private final AtomicInteger requests = new AtomicInteger();
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(object);
        System.setProperty("aws.accessKeyId", "id");
        System.setProperty("aws.secretAccessKey", "secret");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        System.setProperties(properties);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokenDownloadIsResumed(boolean servesRanges) throws IOException {
        List<Integer> offsets = new CopyOnWriteArrayList<>();
        serve(exchange -> {
            String range =
                    Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Range"), "0");
            offsets.add(Integer.parseInt(range.replaceAll("\\D", "")));
            int from = servesRanges ? offsets.getLast() : 0;
            exchange.sendResponseHeaders(from == 0 ? 200 : 206, SIZE - from);
            exchange.getResponseBody().write(object, from, offsets.size() * SIZE / 3 - from);
            exchange.getResponseBody().flush();
        });
        try (ObjectStore store = open(Duration.ofMinutes(1))) {
            store.get("t/object", in -> assertArrayEquals(object, in.readAllBytes()));
        }
        assertEquals(List.of(0, SIZE / 3, 2 * SIZE / 3), offsets);
        assertTrue(warnings.getFirst().startsWith("cannot read p/t/object: "), warnings::toString);
    }

    @Test
    void aDownloadNeverJoinsTwoVersions() throws IOException {
        serve(exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"" + requests.incrementAndGet() + "\"");
            exchange.sendResponseHeaders(200, SIZE);
            exchange.getResponseBody().write(object, 0, requests.get() * SIZE / 2);
            exchange.getResponseBody().flush();
        });
        try (ObjectStore store = open(Duration.ofMinutes(1))) {
            assertFails("was replaced during its download", () -> store.get("t/object", InputStream::readAllBytes));
        }
    }

    @Test
    void aBrokenDownloadIsNotTakenForDamage() throws IOException {
        serve(exchange -> {
            exchange.sendResponseHeaders(200, SIZE);
            exchange.getResponseBody().write(object, 0, 10);
            exchange.getResponseBody().flush();
        });
        try (ObjectStore store = open(Duration.ZERO)) {
            assertFails(
                    "cannot read the object p/t/object",
                    () -> store.get("t/object", in -> {
                        assertThrows(IOException.class, in::readAllBytes);
                        throw new IOException("damaged");
                    }));
        }
    }

    @Test
    void aListingOutlastsTheRetriesOfTheSdk() throws IOException {
        serve(exchange -> respond(exchange, requests.incrementAndGet() <= 4 ? 500 : 200, ONE_KEY));
        List<String> names = new ArrayList<>();
        try (ObjectStore store = open(Duration.ofMinutes(1))) {
            store.list("t/", "", "z", (name, _) -> names.add(name));
        }
        assertEquals(List.of("object"), names);
        assertEquals(1, warnings.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<NextContinuationToken>next</NextContinuationToken>"})
    void aTruncatedListingContinuesByItsTokenOrItsLastKey(String token) throws IOException {
        List<String> queries = new CopyOnWriteArrayList<>();
        serve(exchange -> {
            queries.add(exchange.getRequestURI().getQuery());
            respond(
                    exchange,
                    200,
                    queries.size() == 1
                            ? ONE_KEY.replace("<Contents>", "<IsTruncated>true</IsTruncated>" + token + "<Contents>")
                            : ONE_KEY.replace("object", "other"));
        });
        List<String> names = new ArrayList<>();
        try (ObjectStore store = open(Duration.ZERO)) {
            store.list("t/", "a", "z", (name, _) -> names.add(name));
        }
        assertEquals(List.of("object", "other"), names);
        assertEquals(token.isEmpty(), queries.getLast().contains("start-after=p/t/object"));
        assertEquals(token.isEmpty(), queries.getLast().contains("start-after"));
    }

    @Test
    void aListingThatNeverContinuesFails() throws IOException {
        serve(exchange ->
                respond(exchange, 200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"));
        try (ObjectStore store = open(Duration.ZERO)) {
            assertFails("the listing is incomplete", store::folders);
        }
    }

    @Test
    void anArchivedObjectIsNamedAsThat() throws IOException {
        serve(exchange -> respond(exchange, 403, "<Error><Code>InvalidObjectState</Code></Error>"));
        try (ObjectStore store = open(Duration.ZERO)) {
            assertFails("t/object is in an archive storage class", () -> store.get("t/object", _ -> {}));
        }
    }

    @Test
    void uploadsHaveTheEncryptionHeaders() throws IOException {
        List<String> headers = new CopyOnWriteArrayList<>();
        serve(exchange -> {
            if (!String.valueOf(exchange.getRequestURI().getQuery()).contains("uploadId")) {
                headers.add(exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption") + " "
                        + exchange.getRequestHeaders().getFirst("x-amz-server-side-encryption-aws-kms-key-id"));
            }
            respond(
                    exchange,
                    200,
                    exchange.getRequestMethod().equals("POST") ? "<Result><UploadId>1</UploadId></Result>" : "");
        });
        var url = (BackupUrl.S3) BackupUrl.parse("s3://bucket/p?sse-kms-key-id=alias/backup&endpoint=" + address());
        try (ObjectStore store = S3Store.open(url, ProxyRules.NONE, new ReadRetries(Duration.ZERO, _ -> {}))) {
            store.put("t/small", out -> out.write(1));
            store.put("t/large", out -> out.write(new byte[9 << 20]));
        }
        assertEquals(List.of("aws:kms alias/backup", "aws:kms alias/backup"), headers);
    }

    @Test
    void awsGetsTheRegionOfTheInstanceAndOtherServersDoNot() {
        serve(exchange -> respond(
                exchange, 200, exchange.getRequestMethod().equals("PUT") ? "token" : "{\"region\":\"eu-west-1\"}"));
        System.setProperty("aws.ec2MetadataServiceEndpoint", address());
        System.setProperty("aws.disableEc2Metadata", "false");

        assertEquals(
                Optional.of("eu-west-1"), new S3Settings(Optional.empty(), Optional.empty(), false).instanceRegion());
        assertEquals(
                Optional.empty(),
                new S3Settings(Optional.of(URI.create(address())), Optional.empty(), true).instanceRegion());
    }

    @Test
    void status403MeansMissingOnlyForAKeyThatIsNotListed() throws IOException {
        serve(exchange -> {
            boolean lists = String.valueOf(exchange.getRequestURI().getQuery()).contains("list-type");
            respond(exchange, lists ? 200 : 403, lists ? ONE_KEY : "<Error><Code>AccessDenied</Code></Error>");
        });
        try (ObjectStore store = open(Duration.ZERO)) {
            assertThrows(NoSuchFileException.class, () -> store.get("t/obj", _ -> {}));
            store.delete("t/obj");
            assertFails("lack the permission", () -> store.get("t/object", _ -> {}));
            assertFails("lack the permission", () -> store.delete("t/object"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"me:a%40b+c", "me:a@b+c"})
    void aProxyGetsItsPassword(String user) throws IOException {
        String password = "Basic " + Base64.getEncoder().encodeToString("me:a@b+c".getBytes(StandardCharsets.UTF_8));
        List<String> proxied = new CopyOnWriteArrayList<>();
        serve(exchange -> {
            if (password.equals(exchange.getRequestHeaders().getFirst("Proxy-Authorization"))) {
                proxied.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                        + exchange.getRequestHeaders().getFirst("Expect"));
                respond(exchange, 200, "");
            } else {
                exchange.getResponseHeaders().set("Proxy-Authenticate", "Basic realm=\"proxy\"");
                respond(exchange, 407, "");
            }
        });
        try (ObjectStore store = openThroughProxy(user);
                ObjectStore refused = openThroughProxy("me:wrong")) {
            store.put("t/object", out -> out.write(1));
            assertFails("the proxy wants a valid user and password", refused::folders);
        }
        assertEquals(List.of("PUT " + BEHIND_PROXY + "/bucket/p/t/object 100-continue"), proxied);
    }

    @Test
    void aRefusalByStsHasItsReason(@TempDir Path directory) throws IOException {
        serve(exchange -> respond(
                exchange,
                403,
                "<ErrorResponse><Error><Code>AccessDenied</Code><Message>no trust</Message></Error></ErrorResponse>"));
        System.clearProperty("aws.accessKeyId");
        System.getProperties()
                .putAll(Map.of(
                        "aws.webIdentityTokenFile",
                        Files.writeString(directory.resolve("token"), "token").toString(),
                        "aws.roleArn",
                        "arn:aws:iam::123456789012:role/backup",
                        "aws.region",
                        "us-east-1",
                        "aws.endpointUrlSts",
                        address(),
                        "aws.sharedCredentialsFile",
                        directory + "/none",
                        "aws.configFile",
                        directory + "/none"));
        try (ObjectStore store = open(Duration.ofMinutes(1))) {
            assertFails("STS gave no credentials for the role: HTTP 403, AccessDenied, no trust", store::folders);
        }
    }

    private static void assertFails(String reason, Executable request) {
        String message = Reason.of(assertThrows(IOException.class, request));
        assertTrue(message.contains(reason), message);
    }

    private void serve(HttpHandler handler) {
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                handler.handle(exchange);
            }
        });
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }

    private ObjectStore open(Duration patience) throws IOException {
        return S3Store.open(url(address()), ProxyRules.NONE, new ReadRetries(patience, warnings::add));
    }

    private ObjectStore openThroughProxy(String user) throws IOException {
        var proxies = new ProxyRules(URI.create(address().replace("//", "//" + user + "@")), null, List.of());
        return S3Store.open(url(BEHIND_PROXY), proxies, new ReadRetries(Duration.ZERO, _ -> {}));
    }

    private String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static BackupUrl.S3 url(String endpoint) {
        return new BackupUrl.S3("bucket", "p/", Map.of("endpoint", endpoint));
    }
}
