package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.ClusterUnavailable;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.HttpRequest;
import io.muster.etcdctl.http.Deadline;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.HealthJson;
import io.muster.keyspace.wire.Json;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Gets the facts for etcdctl 3's status commands over HTTP. Like that program, it waits for a member that is still
/// starting.
record V3Probe(Cluster cluster, Duration timeout) {
    /// @param error empty if the member is healthy
    record Health(String endpoint, Duration took, String error) {}

    /// The IDs are unsigned. The indexes and the term are 0 if the user may not read the root directory.
    record Status(long clusterId, long memberId, long leader, String version, long revision, long term, long index) {}

    Health health(String endpoint) throws InterruptedException {
        long start = System.nanoTime();
        String error;
        try {
            HttpResponse response = get("/health");
            error = HealthJson.read(response.body()) ? "" : response.text().strip();
        } catch (CommandFailure | MalformedBytesException e) {
            error = String.valueOf(e.getMessage());
        }
        return new Health(endpoint, Duration.ofNanos(System.nanoTime() - start), error);
    }

    List<MemberInfo> members() throws CommandFailure, InterruptedException {
        HttpResponse list = get("/v2/members");
        return MembersJson.read(list.body(), list.header(MembersJson.LEARNERS_HEADER));
    }

    Status status() throws CommandFailure, InterruptedException {
        Map<String, String> facts = new HashMap<>();
        collect(get("/v2/stats/self"), facts);
        collect(get("/version"), facts);
        HttpResponse root = ask("/v2/keys/");
        return new Status(
                number(root.header("x-etcd-cluster-id"), 16),
                number(facts.getOrDefault("id", ""), 16),
                number(facts.getOrDefault("leader", ""), 16),
                facts.getOrDefault("etcdserver", ""),
                root.index(),
                number(root.header("x-raft-term"), 10),
                number(root.header("x-raft-index"), 10));
    }

    private static void collect(HttpResponse response, Map<String, String> facts) {
        Json.readObject("the response", response.body(), (json, name) -> {
            if (name.equals("leaderInfo")) {
                while (json.nextFieldName() != null) {
                    String field = json.currentName();
                    json.nextToken();
                    facts.put(field, Json.string(json));
                }
            } else {
                facts.put(name, Json.string(json));
                json.skipChildren();
            }
        });
    }

    private static long number(String text, int radix) {
        try {
            return Long.parseUnsignedLong(text, radix);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private HttpResponse get(String path) throws CommandFailure, InterruptedException {
        HttpResponse response = ask(path);
        if (response.status() != 200) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "GET " + path + ": HTTP status " + response.status()
                            + (response.status() == 404 && path.startsWith("/v2") ? "; is --enable-v2 off?" : ""));
        }
        return response;
    }

    private HttpResponse ask(String path) throws CommandFailure, InterruptedException {
        Deadline end = Deadline.in(timeout);
        while (true) {
            try {
                return cluster.ask(HttpRequest.get(path));
            } catch (ClusterUnavailable e) {
                if (end.hasPassed()) {
                    HttpResponse refusal = e.serverError();
                    String reason = refusal == null ? "" : refusal.text().strip();
                    throw new CommandFailure(ExitCode.BAD_ARGUMENTS, reason.isEmpty() ? e.lastError() : reason);
                }
                Thread.sleep(RetryingClient.PAUSE);
            }
        }
    }
}
