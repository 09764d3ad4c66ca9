package io.muster.etcdctl.v3;

import io.muster.client.Cluster;
import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.grpc.v3.Member;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.StatusResponse;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.HealthJson;
import io.muster.keyspace.wire.Json;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.MembersJson;
import io.muster.keyspace.wire.SelfStatsJson;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Health, status and members over HTTP, for members that do not serve the v3 API to this user.
record HttpStatus(Cluster cluster, Duration timeout) {
    interface Query<A> {
        A ask(HttpStatus http) throws CommandFailure, InterruptedException;
    }

    /// Replaces a failed call if the member lacks v3, or reserves it for the root user of v2.
    ///
    /// @throws CallFailure the original one, in all other cases
    static <A> A instead(CallFailure failure, Invocation run, List<String> endpoints, Query<A> query)
            throws CommandFailure, CallFailure, InterruptedException {
        if (failure.lacksV3() || failure.deniesAccess()) {
            HttpStatus http = new HttpStatus(
                    run.options().cluster(endpoints), run.options().commandTimeout());
            if (failure.lacksV3() || http.hasV2Auth()) {
                try {
                    return query.ask(http);
                } catch (MalformedBytesException e) {
                    throw Invocation.failure(ExitCode.BAD_ARGUMENTS, String.valueOf(e.getMessage()));
                }
            }
        }
        throw failure;
    }

    /// Why the member is unhealthy; empty if it is healthy.
    String health() throws CommandFailure, InterruptedException {
        HttpResponse response = get("/health");
        return HealthJson.read(response.body()) ? "" : response.text().strip();
    }

    /// The same for a member that has just responded, so that there is no start to wait for.
    String healthNow() throws CommandFailure, InterruptedException {
        return new HttpStatus(cluster, Duration.ZERO).health();
    }

    MemberListResponse members(boolean withHeader) throws CommandFailure, InterruptedException {
        HttpResponse response = get("/v2/members");
        var list = MemberListResponse.newBuilder();
        for (MemberInfo member : MembersJson.read(response.body(), response.header(MembersJson.LEARNERS_HEADER))) {
            list.addMembers(Member.newBuilder()
                    .setID(member.id())
                    .setName(member.name())
                    .addAllPeerURLs(member.peerUrls())
                    .addAllClientURLs(member.clientUrls())
                    .setIsLearner(member.learner()));
        }
        return (withHeader ? list.setHeader(status().getHeader()) : list).build();
    }

    /// The indexes and the term are 0 if the user may not read the root directory.
    StatusResponse status() throws CommandFailure, InterruptedException {
        Map<String, String> facts = new HashMap<>();
        collect(get("/v2/stats/self"), facts);
        collect(get("/version"), facts);
        HttpResponse root = ask("/v2/keys/");
        long leader = number(facts.getOrDefault("leader", ""), 16);
        long term = number(root.header("x-raft-term"), 10);
        long index = number(root.header("x-raft-index"), 10);
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setClusterId(number(root.header("x-etcd-cluster-id"), 16))
                        .setMemberId(number(facts.getOrDefault("id", ""), 16))
                        .setRevision(root.index())
                        .setRaftTerm(term))
                .setVersion(facts.getOrDefault("etcdserver", ""))
                .setLeader(leader)
                .setRaftTerm(term)
                .setRaftIndex(index)
                .setRaftAppliedIndex(index)
                .addAllErrors(leader == 0 ? List.of(CallFailure.NO_LEADER) : List.of())
                .build();
    }

    /// The ID of the responding member; 0 if it does not tell.
    long memberId() throws CommandFailure, InterruptedException {
        HttpResponse response = ask("/v2/stats/self");
        try {
            return response.status() == 200
                    ? number(SelfStatsJson.memberId(response.body()).orElse(""), 16)
                    : 0;
        } catch (MalformedBytesException _) {
            return 0;
        }
    }

    private boolean hasV2Auth() throws InterruptedException {
        try {
            return ask("/v2/auth/enable").text().contains("\"enabled\":true");
        } catch (CommandFailure e) {
            return false;
        }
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
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS,
                    "GET " + path + ": HTTP status " + response.status()
                            + (response.status() == 404 && path.startsWith("/v2") ? "; is --enable-v2 off?" : ""));
        }
        return response;
    }

    // Waits for a member that is still starting.
    private HttpResponse ask(String path) throws CommandFailure, InterruptedException {
        Deadline end = Deadline.in(timeout);
        while (true) {
            try {
                return cluster.ask(HttpRequest.get(path));
            } catch (ClusterUnavailable e) {
                if (end.hasPassed()) {
                    HttpResponse refusal = e.serverError();
                    String reason = refusal == null ? "" : refusal.text().strip();
                    throw Invocation.failure(ExitCode.BAD_ARGUMENTS, reason.isEmpty() ? e.lastError() : reason);
                }
                Thread.sleep(CommandRetries.PAUSE);
            }
        }
    }
}
