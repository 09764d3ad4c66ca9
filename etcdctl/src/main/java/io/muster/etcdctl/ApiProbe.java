package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.bytes.Utf8;
import io.muster.keyspace.Read;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.ApiUse.Fact;
import io.muster.keyspace.wire.Reply;
import io.muster.keyspace.wire.V2Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// What a cluster has in each API. All requests are HTTP, so that a line that stays v2 loads no gRPC.
final class ApiProbe {
    /// As long as etcdctl 3 waits. A first call or a password hash can exceed v2's one second.
    static final Duration V3_TIMEOUT = Duration.ofSeconds(5);

    private static final HttpResponse NO_RESPONSE = new HttpResponse("", 0, Map.of(), new byte[0]);

    private final Cluster cluster;
    private final Cluster slowCalls;
    private final HttpResponse members;
    private final HttpResponse version;
    private final ApiUse use;

    /// Whether an API has a key.
    enum Lookup {
        FOUND,
        MISSING,
        UNKNOWN
    }

    /// @param members the response to [EndpointSync#MEMBERS]
    ApiProbe(Cluster cluster, HttpResponse members) throws CommandFailure {
        this(cluster, cluster.waitingAtLeast(V3_TIMEOUT), members);
    }

    private ApiProbe(Cluster cluster, Cluster slowCalls, HttpResponse members) throws CommandFailure {
        this.cluster = cluster;
        this.slowCalls = slowCalls;
        this.members = members;
        this.version = isExact() || members.status() == 0 ? NO_RESPONSE : ask(slowCalls, HttpRequest.get("/version"));
        this.use = isExact() ? ApiUse.read(members.header(ApiUse.HEADER)) : assumed(version.text());
    }

    /// A probe with a client that already has v3's timeouts, which the user may have shortened.
    static ApiProbe forV3Line(Cluster cluster, HttpResponse members) throws CommandFailure {
        return new ApiProbe(cluster, cluster, members);
    }

    static ApiProbe forV3Line(Cluster cluster) throws CommandFailure {
        return forV3Line(cluster, ask(cluster, EndpointSync.MEMBERS));
    }

    /// Asks the cluster. One that does not respond counts as an etcd 2.
    static ApiProbe of(Cluster cluster) throws CommandFailure {
        return new ApiProbe(cluster, ask(cluster, EndpointSync.MEMBERS));
    }

    /// Whether the member reported its use, which etcd and releases before 0.3.0 do not.
    boolean isExact() {
        return !members.header(ApiUse.HEADER).isEmpty();
    }

    boolean hasResponded() {
        return members.status() != 0;
    }

    /// Whether [#use] rests on responses. A server that does not report its use must have been asked for its version.
    boolean knowsUse() {
        return isExact() || version.status() != 0;
    }

    /// Whether the endpoint has responded that it does not serve v2.
    boolean lacksV2() {
        return members.status() == 404;
    }

    /// Whether the endpoint, or a proxy in front of it, has refused to list the members.
    boolean isRefused() {
        return hasResponded() && members.status() != 200 && !lacksV2();
    }

    boolean servesOnlyGrpc() {
        return (members.status() == 421 && members.text().contains("gRPC"))
                || members.header("content-type").startsWith("application/grpc")
                // Every etcd serves /version, but its grpc-proxy does not.
                || (lacksV2() && version.status() == 404);
    }

    /// Whether the endpoints serve v2, and it is in use or the cluster is dual.
    boolean needsV2Lock() {
        return members.status() == 200 && (use.usesV2() || use.has(Fact.DUAL));
    }

    ApiUse use() {
        return use;
    }

    /// Whether v2 is not served, or the version is one whose etcdctl has no v2.
    boolean demandsV3() {
        return servesOnlyGrpc() || (lacksV2() && !use.version().isEmpty()) || use.isAtLeast3(6);
    }

    /// Whether v2 is empty, and either the data or the version suggests v3.
    boolean suggestsV3() {
        return !use.usesV2() && (use.usesV3() || use.isAtLeast3(0));
    }

    /// Like [#use], with the users of a server that does not report them.
    ApiUse useWithUsers() throws CommandFailure {
        if (isExact() || !use.usesV3()) {
            return use;
        }
        List<Fact> facts = new ArrayList<>(use.facts());
        HttpResponse v2 = ask(cluster, HttpRequest.get("/v2/auth/users"));
        if (v2.status() == 401 || v2.text().contains("\"users\":[{")) {
            facts.add(Fact.V2_USERS);
        }
        if (v2.status() == 401 || v2.text().contains("\"user\":\"root\"")) {
            facts.add(Fact.V2_ROOT);
        }
        String v3 = v3Users().text();
        boolean enabled = v3.contains("user name is empty");
        if (enabled || v3.contains("\"users\":[")) {
            facts.add(Fact.V3_USERS);
        }
        if (enabled || v3.contains("\"root\"")) {
            facts.add(Fact.V3_ROOT);
        }
        if (enabled && v2.status() != 401) {
            facts.add(Fact.V3_AUTH);
        }
        return new ApiUse(use.version(), facts);
    }

    /// Whether v3 serves anonymous administrators.
    boolean isV3Open() throws CommandFailure {
        return use.usesV3() && v3Users().status() == 200;
    }

    /// @param orDirectory whether a directory counts
    Lookup inV2(Read read, boolean orDirectory) throws CommandFailure {
        if (!use.has(Fact.V2_KEYS)) {
            return Lookup.MISSING;
        }
        HttpResponse response = ask(cluster, HttpRequest.of(V2Request.of(read)));
        if (response.status() == 200) {
            return !orDirectory
                            && KeysResponse.read(response) instanceof Reply.Happened happened
                            && happened.event().node().dir()
                    ? Lookup.MISSING
                    : Lookup.FOUND;
        }
        // Error 104: a parent is no directory.
        return response.status() == 404 || response.text().contains("\"errorCode\":104")
                ? Lookup.MISSING
                : Lookup.UNKNOWN;
    }

    Lookup inV3(String key) throws CommandFailure {
        return inV3(key, false);
    }

    /// @param serializable whether the member may respond without a quorum
    Lookup inV3(String key, boolean serializable) throws CommandFailure {
        if (!use.has(Fact.V3_KEYS)) {
            return Lookup.MISSING;
        }
        String encoded = Base64.getEncoder().encodeToString(Utf8.encode(key));
        HttpResponse response = call(
                "/v3/kv/range",
                "{\"key\":\"" + encoded + "\",\"count_only\":true,\"serializable\":" + serializable + "}");
        if (response.status() != 200) {
            return Lookup.UNKNOWN;
        }
        return response.text().contains("\"count\":\"1\"") ? Lookup.FOUND : Lookup.MISSING;
    }

    // Another server may have keys in each API that its version has.
    private static ApiUse assumed(String body) {
        String field = "\"etcdserver\":\"";
        int start = body.indexOf(field) + field.length();
        String version = body.contains(field) ? body.substring(start).split("\"", -1)[0] : "";
        return new ApiUse(
                version, version.startsWith("3.") ? List.of(Fact.V2_KEYS, Fact.V3_KEYS) : List.of(Fact.V2_KEYS));
    }

    private HttpResponse v3Users() throws CommandFailure {
        return call("/v3/auth/user/list", "{}");
    }

    private HttpResponse call(String path, String json) throws CommandFailure {
        return ask(slowCalls, HttpRequest.json("POST", path, Utf8.encode(json)).harmlessTwice());
    }

    // The command itself reports an outage.
    private static HttpResponse ask(Cluster cluster, HttpRequest request) throws CommandFailure {
        try {
            return cluster.ask(request);
        } catch (ClusterUnavailable e) {
            return NO_RESPONSE;
        }
    }
}
