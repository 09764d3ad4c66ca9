package io.muster.dist;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.muster.bench.Certificate;
import io.muster.common.os.DurableFile;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/// The objects of the Kubernetes API that a member uses. `./muster kubernetes` tests against the real one.
final class StatefulSetApi implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SECRETS = "/api/v1/namespaces/store/secrets";
    private static final String TOKEN = "any";

    volatile int replicas = 3;
    volatile boolean down;
    volatile String revision = "first";
    volatile Map<String, String> annotations = Map.of();

    private final Path account;
    private final HttpsServer server =
            HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ObjectNode data = JSON.createObjectNode();
    private final Map<String, ObjectNode> secrets = new HashMap<>();
    private int version;

    StatefulSetApi(Path account) throws IOException, UnusableTls {
        this.account = account;
        Certificate.make(account);
        Files.copy(account.resolve("cert.pem"), account.resolve("ca.crt"));
        Files.writeString(account.resolve("namespace"), "store");
        Files.writeString(account.resolve("token"), TOKEN);
        server.setHttpsConfigurator(new HttpsConfigurator(
                new TlsFiles(account.resolve("cert.pem"), account.resolve("key.pem"), account.resolve("ca.crt"))
                        .context()));
        server.createContext(
                "/apis/apps/v1/namespaces/store/statefulsets/db/scale",
                exchange -> respond(exchange, 200, Map.of("spec", Map.of("replicas", replicas))));
        server.createContext(
                "/apis/apps/v1/namespaces/store/statefulsets/db",
                exchange -> respond(
                        exchange,
                        200,
                        Map.of(
                                "metadata",
                                Map.of("annotations", annotations),
                                "status",
                                Map.of("updateRevision", revision))));
        server.createContext("/api/v1/namespaces/store", exchange -> respond(exchange, 200, Map.of()));
        server.createContext(SECRETS, this::secrets);
        server.createContext("/api/v1/namespaces/store/configmaps/db", this::configMap);
        server.createContext(
                "/api/v1/namespaces/store/persistentvolumeclaims/", exchange -> respond(exchange, 200, Map.of()));
        server.start();
    }

    Map<String, String> variables() {
        return Map.of(
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                String.valueOf(server.getAddress().getPort()),
                "MUSTER_POD_REVISION",
                revision,
                "MUSTER_SERVICE_ACCOUNT_DIR",
                account.toString());
    }

    void setTokenExpired(boolean expired) throws IOException {
        String claims = Base64.getUrlEncoder().encodeToString("{\"exp\":1}".getBytes(StandardCharsets.UTF_8));
        DurableFile.write(account.resolve("token"), expired ? "e30." + claims + ".x" : TOKEN, DurableFile.OWNER_ONLY);
    }

    /// Empty if the ConfigMap lacks it.
    synchronized String entry(String key) {
        return data.path(key).asText();
    }

    synchronized void reinstall() {
        data.removeAll();
        version++;
    }

    synchronized void deleteEntry(String key) {
        data.remove(key);
        version++;
    }

    /// Empty if the Secret or its key is missing.
    synchronized String secret(String name, String key) {
        String encoded = secrets.getOrDefault(name, JSON.createObjectNode())
                .path("data")
                .path(key)
                .asText();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    synchronized void deleteSecret(String name) {
        secrets.remove(name);
    }

    private synchronized void secrets(HttpExchange exchange) throws IOException {
        JsonNode body = JSON.readTree(exchange.getRequestBody());
        String method = exchange.getRequestMethod();
        String name = method.equals("POST")
                ? body.at("/metadata/name").asText()
                : exchange.getRequestURI().getPath().substring(SECRETS.length() + 1);
        ObjectNode stored = secrets.get(name);
        if (!("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            respond(exchange, 401, Map.of());
        } else if (down) {
            respond(exchange, 503, Map.of());
        } else if (method.equals("POST") && stored == null) {
            secrets.put(name, (ObjectNode) body);
            respond(exchange, 201, body);
        } else if (method.equals("POST") || stored == null) {
            respond(exchange, stored == null ? 404 : 409, Map.of());
        } else {
            if (method.equals("PATCH")) {
                stored.set("data", body.path("data"));
            }
            respond(exchange, 200, stored);
        }
    }

    private synchronized void configMap(HttpExchange exchange) throws IOException {
        if (down) {
            respond(exchange, 503, Map.of());
            return;
        }
        if (exchange.getRequestMethod().equals("PATCH")) {
            JsonNode patch = JSON.readTree(exchange.getRequestBody());
            if (patch.at("/metadata/resourceVersion").asInt() != version) {
                respond(exchange, 409, Map.of());
                return;
            }
            version++;
            data.setAll((ObjectNode) patch.path("data"));
            data.removeNulls();
        }
        respond(exchange, 200, Map.of("metadata", Map.of("resourceVersion", String.valueOf(version)), "data", data));
    }

    private static void respond(HttpExchange exchange, int status, Object body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        JSON.writeValue(exchange.getResponseBody(), body);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
