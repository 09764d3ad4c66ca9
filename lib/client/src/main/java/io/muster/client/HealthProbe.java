package io.muster.client;

import io.muster.client.socket.HttpResponse;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.HealthJson;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.SelfStatsJson;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Pattern;

/// Asks one member for its health, and checks who responds. A client URL may be a load balancer's, or may have passed
/// to another member or cluster.
public record HealthProbe(Cluster cluster, ClientUrls urls) {
    private static final Pattern SERVER_ID =
            Pattern.compile("^etcd_server_id\\{[^}]*server_id=\"(\\p{XDigit}+)\"", Pattern.MULTILINE);

    /// A response that shows nothing about the member that was asked.
    public static final class WrongResponder extends IOException {
        WrongResponder(String message) {
            super(message);
        }
    }

    /// The response of this member to `GET /health`. One without an ID counts only if no other member has the URL.
    ///
    /// @throws IllegalArgumentException when the URL is malformed
    public HttpResponse ask(MemberInfo member, String url) throws IOException, CommandFailure {
        Endpoint endpoint = Endpoint.parse(url);
        for (int attempt = 1; ; attempt++) {
            HttpResponse response = cluster.askOne(endpoint, HttpRequest.get("/health"));
            Optional<String> responder = responder(endpoint, response);
            if (responder.isEmpty() && urls.isShared(url)) {
                throw new WrongResponder(ClientUrls.ANONYMOUS);
            }
            if (responder.orElse(member.hexId()).equals(member.hexId())) {
                return response;
            }
            if (attempt >= urls.attempts(member, url)) {
                throw new WrongResponder(ClientUrls.otherResponder(responder.orElseThrow(), member));
            }
        }
    }

    // etcd and releases up to 0.3.0 send their ID only in other responses, and without v2 only in the metrics. Behind a
    // balancer that may be another member than gave the health, but never one that is down.
    private Optional<String> responder(Endpoint endpoint, HttpResponse health) throws IOException, CommandFailure {
        if (!health.header(HealthJson.MEMBER_HEADER).isEmpty()) {
            return Optional.of(health.header(HealthJson.MEMBER_HEADER));
        }
        Optional<String> id = ofStatistics(cluster.askOne(endpoint, HttpRequest.get("/v2/stats/self")));
        return id.isPresent()
                ? id
                : SERVER_ID
                        .matcher(cluster.askOne(endpoint, HttpRequest.get("/metrics"))
                                .text())
                        .results()
                        .map(match -> match.group(1))
                        .findFirst();
    }

    private static Optional<String> ofStatistics(HttpResponse response) {
        try {
            return response.status() == 200 ? SelfStatsJson.memberId(response.body()) : Optional.empty();
        } catch (MalformedBytesException _) {
            return Optional.empty();
        }
    }
}
