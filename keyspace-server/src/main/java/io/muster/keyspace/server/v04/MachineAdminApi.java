package io.muster.keyspace.server.v04;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.member.cluster.MachineConfig;
import io.muster.member.peer.ClusterView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The API for administrators on the peer port of etcd 0.4: `/v2/admin/config` and `/v2/admin/machines`.
/// Source: the handlers of etcd 0.4. The configuration is the key `/_etcd/config`; machines are the members,
/// addressed by name.
final class MachineAdminApi {
    static final String PREFIX = "/v2/admin/";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final ClusterView cluster;
    private final MachineChanges changes;

    MachineAdminApi(ClusterView cluster, MachineChanges changes) {
        this.cluster = cluster;
        this.changes = changes;
    }

    /// @param path the part after [#PREFIX]
    CompletableFuture<MachineResponse> answer(String method, String path, byte[] body) {
        return switch (method + " " + (path.startsWith("machines/") ? "machines/" : path)) {
            case "GET config" -> config();
            case "PUT config" -> configure(body);
            case "GET machines" -> CompletableFuture.completedFuture(MachineResponse.ok(machines()));
            case "GET machines/" -> CompletableFuture.completedFuture(machine(name(path)));
            case "DELETE machines/" -> remove(name(path));
            default -> CompletableFuture.completedFuture(MachineResponse.failed(404, "Not found"));
        };
    }

    private CompletableFuture<MachineResponse> config() {
        return cluster.keyspace()
                .get(new Read(MachineConfig.KEY, false, false, Read.Consistency.LOCAL))
                .thenApply(MachineAdminApi::config);
    }

    // A member that is catching up cannot tell whether the defaults apply.
    static MachineResponse config(Outcome outcome) {
        if (outcome instanceof Failure failure && failure.code() == ErrorCode.RAFT_INTERNAL) {
            return MachineResponse.failed(500, "cannot read the configuration: " + failure.cause());
        }
        String kept = outcome instanceof Event event ? event.node().value() : null;
        return MachineResponse.ok(MachineConfig.kept(kept).json());
    }

    // As in etcd, a missing value is reset to its default.
    private CompletableFuture<MachineResponse> configure(byte[] body) {
        String request = new String(body, StandardCharsets.UTF_8);
        Optional<MachineConfig> asked = MachineConfig.parse(request);
        if (asked.isEmpty()) {
            return CompletableFuture.completedFuture(MachineResponse.failed(400, "the body is not a JSON object"));
        }
        JsonNode config = asked.get().json();
        String stored =
                changes == MachineChanges.ALL ? config.toString() : asked.get().textWithRequested(request);
        return cluster.keyspace()
                .submit(new Command.Set(MachineConfig.KEY, false, stored, null, false))
                .thenApply(outcome -> outcome instanceof Event
                        ? MachineResponse.ok(config)
                        : MachineResponse.failed(500, "the cluster rejected the configuration: " + outcome));
    }

    private ArrayNode machines() {
        ArrayNode machines = JSON.createArrayNode();
        named().forEach(member -> machines.add(shown(member)));
        return machines;
    }

    private MachineResponse machine(String name) {
        return find(name)
                .map(member -> MachineResponse.ok(shown(member)))
                .orElseGet(() -> MachineResponse.ok(JSON.nullNode()));
    }

    private CompletableFuture<MachineResponse> remove(String name) {
        Optional<MemberInfo> member = find(name);
        if (member.isEmpty()) {
            return CompletableFuture.completedFuture(MachineResponse.failed(404, "there is no machine '" + name + "'"));
        }
        return cluster.change(new MemberChange.Remove(member.get().id()))
                .thenApply(outcome ->
                        outcome instanceof MembershipOutcome decided && decided.verdict() == MemberVerdict.DONE
                                ? new MachineResponse(200, null)
                                : MachineResponse.failed(500, "machine '" + name + "' was not removed: " + outcome));
    }

    private ObjectNode shown(MemberInfo member) {
        return JSON.createObjectNode()
                .put("name", member.name())
                .put("state", member.id() == cluster.leaderId() ? "leader" : "follower")
                .put("clientURL", first(member.clientUrls()))
                .put("peerURL", first(member.peerUrls()));
    }

    private Optional<MemberInfo> find(String name) {
        return named().stream().filter(member -> member.name().equals(name)).findFirst();
    }

    private List<MemberInfo> named() {
        return cluster.members().stream()
                .filter(member -> !member.name().isEmpty())
                .toList();
    }

    private static String first(List<String> urls) {
        return urls.isEmpty() ? "" : urls.getFirst();
    }

    private static String name(String path) {
        return path.substring("machines/".length());
    }
}
