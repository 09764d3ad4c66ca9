package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/// A client that sends each request for keys once to one member, and reports its outcome.
///
/// @param base the member's client URL
record MemberClient(HttpClient http, int member, String base) {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int OUTCOME_UNKNOWN = 300;

    /// The outcome of a request.
    sealed interface Reply {
        /// An answer of the member.
        ///
        /// @param index the store's index, from the header or the error
        record Answer(int status, long index, JsonNode body) implements Reply {
            boolean isDone() {
                return status == 200 || status == 201;
            }

            int errorCode() {
                return body.path("errorCode").asInt();
            }

            JsonNode node() {
                return body.path("node");
            }

            long modifiedIndex() {
                return node().path("modifiedIndex").asLong();
            }
        }

        /// A request that was never sent, so it had no effect.
        record Unsent() implements Reply {}

        /// A sent request with an unknown outcome.
        record Lost() implements Reply {}
    }

    Reply get(String key, String query) throws InterruptedException {
        return send(request(key, query).GET());
    }

    Reply delete(String key, String query) throws InterruptedException {
        return send(request(key, query).DELETE());
    }

    Reply put(String key, String query, String form) throws InterruptedException {
        return send(form(key, query).PUT(BodyPublishers.ofString(form)));
    }

    Reply post(String key, String form) throws InterruptedException {
        return send(form(key, "").POST(BodyPublishers.ofString(form)));
    }

    private HttpRequest.Builder form(String key, String query) {
        return request(key, query).header("Content-Type", "application/x-www-form-urlencoded");
    }

    private HttpRequest.Builder request(String key, String query) {
        return HttpRequest.newBuilder(URI.create(base + "/v2/keys" + key + query))
                .timeout(PATIENCE);
    }

    private Reply send(HttpRequest.Builder request) throws InterruptedException {
        HttpResponse<String> response;
        JsonNode body;
        try {
            response = http.send(request.build(), BodyHandlers.ofString());
            body = JSON.readTree(response.body());
        } catch (ConnectException | HttpConnectTimeoutException e) {
            return new Reply.Unsent();
        } catch (IOException e) {
            return new Reply.Lost();
        }
        boolean isRefusal = body.has("errorCode") && body.path("errorCode").asInt() != OUTCOME_UNKNOWN;
        if (response.statusCode() != 200 && response.statusCode() != 201 && !isRefusal) {
            return new Reply.Lost();
        }
        long index = isRefusal
                ? body.path("index").asLong()
                : response.headers().firstValueAsLong("X-Etcd-Index").orElse(0);
        return new Reply.Answer(response.statusCode(), index, body);
    }
}
