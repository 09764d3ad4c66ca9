package io.muster.keyspace.server.v04;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.member.cluster.RunningCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A machine's way into a running cluster as in etcd 0.4. It asks each known peer for the
/// cluster's configuration and machines, and then to join (`/join`). Source: the client of etcd 0.4's peer
/// server.
///
/// @param http for requests to the peers
/// @param notice gets each step as one line
public record MachineJoin(WebClient http, Consumer<String> notice) {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final double SYNC_SECONDS = 5;
    private static final ObjectMapper JSON = new ObjectMapper();

    /// The result of an attempt.
    public sealed interface Result {
        /// The machine is a member.
        ///
        /// @param id its id
        record Member(long id, RunningCluster cluster) implements Result {}

        /// All places are taken.
        ///
        /// @param peerUrls the peers that were asked
        /// @param syncInterval the pause before the next attempt
        record Standby(List<String> peerUrls, int activeSize, Duration syncInterval) implements Result {}

        /// No peer accepted the machine.
        ///
        /// @param answers the last response of each peer
        record Failed(Map<String, String> answers) implements Result {
            public Failed {
                answers = Collections.unmodifiableMap(new LinkedHashMap<>(answers));
            }
        }
    }

    /// The machine that wants to join.
    public record Machine(String name, String peerUrl, String clientUrl) {}

    /// Asks each of these peers once, until one responds.
    public Result join(Machine machine, List<String> peerUrls) throws InterruptedException {
        Map<String, String> answers = new LinkedHashMap<>();
        for (String peer : peerUrls) {
            try {
                return ask(machine, peer, peerUrls);
            } catch (IOException | IllegalArgumentException e) {
                String answer = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
                answers.put(peer, answer);
                notice.accept("cannot join to cluster via " + peer + ": " + answer);
            }
        }
        return new Result.Failed(answers);
    }

    private Result ask(Machine machine, String peer, List<String> peerUrls) throws IOException, InterruptedException {
        JsonNode machines = read(get(peer + "/v2/admin/machines"));
        JsonNode config = read(get(peer + "/v2/admin/config"));
        int activeSize = config.path("activeSize").asInt();
        boolean known = false;
        for (JsonNode each : machines) {
            known |= each.path("name").asText().equals(machine.name());
        }
        if (!known && machines.size() >= activeSize) {
            return new Result.Standby(
                    peerUrls,
                    activeSize,
                    Duration.ofMillis(
                            Math.round(1_000 * config.path("syncInterval").asDouble(SYNC_SECONDS))));
        }
        notice.accept("Send Join Request to " + peer + "/join");
        String request = JSON.createObjectNode()
                .put("name", machine.name())
                .put("raftURL", machine.peerUrl())
                .put("etcdURL", machine.clientUrl())
                .toString();
        JsonNode answer = read(http.send(WebRequest.of("POST", URI.create(peer + "/join"), "application/json", request)
                .within(PATIENCE)));
        long id = Long.parseUnsignedLong(answer.path("id").asText(), 16);
        RunningCluster cluster = RunningCluster.ask(http, List.of(peer), notice)
                .orElseThrow(() -> new IOException("it accepted this machine, but did not list the members"));
        if (cluster.member(id).isEmpty()) {
            throw new IOException("it accepted this machine as " + Long.toHexString(id) + ", but does not list it");
        }
        return new Result.Member(id, cluster);
    }

    private WebResponse<byte[]> get(String url) throws IOException, InterruptedException {
        return http.send(WebRequest.get(URI.create(url)).within(PATIENCE));
    }

    private static JsonNode read(WebResponse<byte[]> answer) throws IOException {
        if (answer.status() != 200) {
            throw new IOException(
                    "it answered " + answer.status() + " " + new String(answer.body(), StandardCharsets.UTF_8).strip());
        }
        try {
            return JSON.readTree(answer.body());
        } catch (JsonProcessingException e) {
            throw new IOException("it did not answer in JSON", e);
        }
    }
}
