package io.muster.keyspace.server.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.muster.common.tls.TlsFiles;
import io.muster.common.tls.UnusableTls;
import io.muster.http.client.ProxyRules;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.server.config.PodSettings;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Reads a StatefulSet and its claims, and reads and changes its ConfigMap and Secrets. May be used from any
/// thread.
final class KubernetesApi implements RecordApi, AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String CONFIG_MAP = "/api/v1/namespaces/NAMESPACE/configmaps/NAME";
    private static final String STATEFUL_SET = "/apis/apps/v1/namespaces/NAMESPACE/statefulsets/NAME";
    private static final String SECRETS = "/api/v1/namespaces/NAMESPACE/secrets";
    private static final String CREATOR = "muster/created-by";

    private final PodSettings pod;
    private final WebClient http;

    /// What the StatefulSet says beyond its size.
    ///
    /// @param ending whether it is being deleted, or its new pods run no members
    /// @param replacesPod whether an upgrade has yet to replace this pod
    record Intent(boolean ending, boolean replacesPod) {}

    /// The API has rejected the service account.
    static final class Refusal extends IOException {
        private static final long serialVersionUID = 1L;

        Refusal(String message) {
            super(message);
        }
    }

    KubernetesApi(PodSettings pod) throws IOException {
        this.pod = pod;
        try {
            this.http = new WebClient(
                    ClientTls.of(new TlsFiles(null, null, List.of(pod.account().resolve("ca.crt")))),
                    ProxyRules.NONE,
                    TIMEOUT);
        } catch (UnusableTls e) {
            throw new IOException("--join=kubernetes needs the pod's service account: " + e.line(), e);
        }
    }

    @Override
    public int replicas() throws IOException, InterruptedException {
        return send("GET", STATEFUL_SET + "/scale", "", HttpURLConnection.HTTP_NOT_FOUND)
                .at("/spec/replicas")
                .asInt();
    }

    Intent intent() throws IOException, InterruptedException {
        JsonNode set = getIfAllowed(STATEFUL_SET);
        JsonNode metadata = set.path("metadata");
        // The controller deletes the first pod before it records the new revision.
        boolean unobserved = metadata.path("generation").asLong()
                > set.at("/status/observedGeneration").asLong();
        return new Intent(
                metadata.has("deletionTimestamp")
                        || metadata.path("annotations").has("maintenance"),
                !pod.revision().isEmpty()
                        && (unobserved
                                || !set.at("/status/updateRevision")
                                        .asText(pod.revision())
                                        .equals(pod.revision())));
    }

    /// The JSON list of the certificates for applications; empty for none.
    String certificates() throws IOException, InterruptedException {
        // The chart of release 0.3.0 passes no revision, and requests no certificate.
        JsonNode set = pod.revision().isEmpty()
                ? getIfAllowed(STATEFUL_SET)
                : send("GET", STATEFUL_SET, "", HttpURLConnection.HTTP_NOT_FOUND);
        return set.at("/metadata/annotations/certificates").asText();
    }

    /// Kubernetes deletes the pods of such a namespace first, and creates no others.
    boolean isLosingNamespace() throws IOException, InterruptedException {
        return getIfAllowed("/api/v1/namespaces/NAMESPACE").path("metadata").has("deletionTimestamp");
    }

    /// Whether a pod's volume is deleted once the pod has stopped.
    boolean isLosingVolume(int ordinal) throws IOException, InterruptedException {
        return send(
                        "GET",
                        "/api/v1/namespaces/NAMESPACE/persistentvolumeclaims/data-NAME-" + ordinal,
                        "",
                        HttpURLConnection.HTTP_NOT_FOUND)
                .path("metadata")
                .has("deletionTimestamp");
    }

    @Override
    public Entries read() throws IOException, InterruptedException {
        JsonNode map = send("GET", CONFIG_MAP, "", HttpURLConnection.HTTP_OK);
        return new Entries(
                map.at("/metadata/uid").asText(),
                map.at("/metadata/resourceVersion").asText(),
                map.at("/metadata/annotations").has("had-cluster"),
                map.path("data").propertyStream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue()
                        .asText())));
    }

    @Override
    public boolean replace(Entries read, Map<String, String> values) throws IOException, InterruptedException {
        ObjectNode patch = JSON.createObjectNode();
        patch.putObject("metadata").put("resourceVersion", read.version());
        ObjectNode data = patch.putObject("data");
        read.values().keySet().forEach(data::putNull);
        values.forEach(data::put);
        return send("PATCH", CONFIG_MAP, patch.toString(), HttpURLConnection.HTTP_CONFLICT)
                .has("data");
    }

    Optional<KubernetesSecret> secret(String name) throws IOException, InterruptedException {
        JsonNode secret = send("GET", SECRETS + "/" + name, "", HttpURLConnection.HTTP_NOT_FOUND);
        if (!secret.path("kind").asText().equals("Secret")) {
            return Optional.empty();
        }
        Map<String, String> values = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : secret.path("data").properties()) {
            values.put(entry.getKey(), new String(entry.getValue().binaryValue(), StandardCharsets.UTF_8));
        }
        return Optional.of(new KubernetesSecret(
                secret.at("/metadata/resourceVersion").asText(),
                secret.at("/metadata/annotations").path(CREATOR).asText().equals(pod.set()),
                values));
    }

    /// Returns false, and changes nothing, if a Secret of that name exists.
    boolean createSecret(String name, String type, Map<String, String> values)
            throws IOException, InterruptedException {
        ObjectNode secret =
                secretWith(values).put("apiVersion", "v1").put("kind", "Secret").put("type", type);
        // It has none of the release's labels, by which Argo CD and kubectl would prune it.
        secret.putObject("metadata").put("name", name).putObject("annotations").put(CREATOR, pod.set());
        return send("POST", SECRETS, secret.toString(), HttpURLConnection.HTTP_CONFLICT)
                .has("data");
    }

    /// Returns false, and changes nothing, if the Secret has changed since it was read.
    boolean updateSecret(String name, KubernetesSecret read, Map<String, String> values)
            throws IOException, InterruptedException {
        ObjectNode patch = secretWith(values);
        patch.putObject("metadata").put("resourceVersion", read.version());
        return send("PATCH", SECRETS + "/" + name, patch.toString(), HttpURLConnection.HTTP_CONFLICT)
                .has("data");
    }

    @Override
    public void close() {
        http.close();
    }

    private static ObjectNode secretWith(Map<String, String> values) {
        ObjectNode secret = JSON.createObjectNode();
        ObjectNode data = secret.putObject("data");
        values.forEach((key, value) -> data.put(key, value.getBytes(StandardCharsets.UTF_8)));
        return secret;
    }

    // The Role of release 0.3.0, which a rollback restores, does not allow these requests.
    private JsonNode getIfAllowed(String pattern) throws IOException, InterruptedException {
        try {
            return send("GET", pattern, "", HttpURLConnection.HTTP_NOT_FOUND);
        } catch (Refusal _) {
            return JSON.missingNode();
        }
    }

    private JsonNode send(String method, String pattern, String body, int expected)
            throws IOException, InterruptedException {
        String path = pattern.replace("NAMESPACE", accountFile("namespace")).replace("NAME", pod.set());
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        // The kubelet renews the token, but not for a pod that is terminating.
        String token = accountFile("token");
        WebResponse<byte[]> response =
                http.send(WebRequest.of(method, URI.create(pod.api() + path), body.isEmpty() ? "" : type, body)
                        .with(Map.of("Authorization", "Bearer " + token))
                        .within(TIMEOUT));
        if (response.status() / 100 != 2 && response.status() != expected) {
            String problem = method + " " + path + " has the status " + response.status();
            // A refusal would pass for an uninstallation, and stop a member that the quorum needs.
            if (response.status() == HttpURLConnection.HTTP_UNAUTHORIZED && hasExpired(token)) {
                throw new IOException(problem + ", because the service account's token has expired");
            }
            throw (response.status() == HttpURLConnection.HTTP_UNAUTHORIZED
                            || response.status() == HttpURLConnection.HTTP_FORBIDDEN)
                    ? new Refusal(problem + "; check the service account and its Role")
                    : new IOException(problem);
        }
        return JSON.readTree(response.body());
    }

    private static boolean hasExpired(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            return parts.length == 3
                    && JSON.readTree(Base64.getUrlDecoder().decode(parts[1]))
                                    .path("exp")
                                    .asLong(Long.MAX_VALUE)
                            <= Instant.now().getEpochSecond();
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private String accountFile(String name) throws IOException {
        return Files.readString(pod.account().resolve(name)).strip();
    }
}
