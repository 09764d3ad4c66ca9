package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.muster.keyspace.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The example for Kubernetes, as far as it can be checked without a cluster.
class StatefulSetTest {
    private static final Map<String, String> POD_FIELDS =
            Map.of("metadata.name", "muster-1", "metadata.namespace", "storage");

    private final Map<String, String> environment = new HashMap<>();
    private JsonNode pod;

    @BeforeEach
    void read() throws IOException {
        try (MappingIterator<JsonNode> documents = new YAMLMapper()
                .readerFor(JsonNode.class)
                .readValues(Path.of("../dist/container/statefulset.yaml").toFile())) {
            pod = documents.readAll().getLast().at("/spec/template");
        }
        for (JsonNode variable : pod.at("/spec/containers/0/env")) {
            String value = POD_FIELDS.getOrDefault(
                    variable.at("/valueFrom/fieldRef/fieldPath").asText(),
                    variable.path("value").asText());
            // Kubernetes expands only the variables that precede this one.
            for (Map.Entry<String, String> earlier : environment.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            environment.put(variable.path("name").asText(), value);
        }
    }

    @Test
    void clientUrlsResolveInEveryNamespaceAndPeerUrlsMatchExistingData() throws Exception {
        var _ = ServerConfig.parse(List.of(), environment);

        assertEquals("http://muster-1.muster-members.storage.svc:2379", environment.get("ETCD_ADVERTISE_CLIENT_URLS"));
        assertEquals("http://muster-1.muster-members:2380", environment.get("ETCD_INITIAL_ADVERTISE_PEER_URLS"));
    }

    @Test
    void membersAvoidEachOthersNodes() {
        JsonNode term = pod.at(
                "/spec/affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution/0/podAffinityTerm");

        assertEquals("kubernetes.io/hostname", term.path("topologyKey").asText());
        assertEquals(pod.at("/metadata/labels"), term.at("/labelSelector/matchLabels"));
    }

    @Test
    void heapUsesMostOfTheMemoryLimit() {
        long heap =
                Long.parseLong(environment.getOrDefault("MUSTER_JAVA_OPTS", "").replaceAll("-Xmx(\\d+)m", "$1"));
        long limit = Long.parseLong(pod.at("/spec/containers/0/resources/limits/memory")
                        .asText()
                        .replace("Gi", ""))
                << 10;

        assertTrue(heap > limit / 2 && heap <= limit - 300, heap + " of " + limit + " MiB");
    }
}
