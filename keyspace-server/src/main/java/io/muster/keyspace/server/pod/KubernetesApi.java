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
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reads the size and claims of a StatefulSet, and reads and changes its ConfigMap. May be used from any thread.
final class KubernetesApi implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String CONFIG_MAP = "/api/v1/namespaces/NAMESPACE/configmaps/NAME";

    private final PodSettings pod;
    private final WebClient http;

    /// One version of the ConfigMap.
    ///
    /// @param hadCluster whether the chart has seen a cluster, even if the values are lost
    record Entries(String version, boolean hadCluster, Map<String, String> values) {}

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

    /// 0 also if the StatefulSet was deleted.
    int replicas() throws IOException, InterruptedException {
        return send(
                        "GET",
                        "/apis/apps/v1/namespaces/NAMESPACE/statefulsets/NAME/scale",
                        "",
                        HttpURLConnection.HTTP_NOT_FOUND)
                .at("/spec/replicas")
                .asInt();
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

    Entries read() throws IOException, InterruptedException {
        JsonNode map = send("GET", CONFIG_MAP, "", HttpURLConnection.HTTP_OK);
        return new Entries(
                map.at("/metadata/resourceVersion").asText(),
                map.at("/metadata/annotations").has("had-cluster"),
                map.path("data").propertyStream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue()
                        .asText())));
    }

    /// Replaces all values, and returns false if another pod has changed them since they were read.
    boolean replace(Entries read, Map<String, String> values) throws IOException, InterruptedException {
        ObjectNode patch = JSON.createObjectNode();
        patch.putObject("metadata").put("resourceVersion", read.version());
        ObjectNode data = patch.putObject("data");
        read.values().keySet().forEach(data::putNull);
        values.forEach(data::put);
        return send("PATCH", CONFIG_MAP, patch.toString(), HttpURLConnection.HTTP_CONFLICT)
                .has("data");
    }

    @Override
    public void close() {
        http.close();
    }

    private JsonNode send(String method, String pattern, String body, int expected)
            throws IOException, InterruptedException {
        String path = pattern.replace("NAMESPACE", accountFile("namespace")).replace("NAME", pod.set());
        // The kubelet renews the token.
        WebResponse<byte[]> response = http.send(WebRequest.of(
                        method,
                        URI.create(pod.api() + path),
                        body.isEmpty() ? "" : "application/merge-patch+json",
                        body)
                .with(Map.of("Authorization", "Bearer " + accountFile("token")))
                .within(TIMEOUT));
        if (response.status() != HttpURLConnection.HTTP_OK && response.status() != expected) {
            String problem = method + " " + path + " has the status " + response.status();
            throw (response.status() == HttpURLConnection.HTTP_UNAUTHORIZED
                            || response.status() == HttpURLConnection.HTTP_FORBIDDEN)
                    ? new Refusal(problem + "; check the service account and its Role")
                    : new IOException(problem);
        }
        return JSON.readTree(response.body());
    }

    private String accountFile(String name) throws IOException {
        return Files.readString(pod.account().resolve(name)).strip();
    }
}
