package io.muster.keyspace.server.agreement;

import io.muster.common.etcd.SecretFlags;
import io.muster.common.os.Reason;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.cluster.PeerUrl;
import io.muster.member.cluster.RunningCluster;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// What a listed peer URL responds to an initial member that has not started yet.
sealed interface AgreementReply {
    String PATH = "/muster/agreement";

    /// A server without data that waits for the other initial members.
    ///
    /// @param id its own ID
    /// @param digest that of its [InitialList]
    /// @param bound whether it has stored that digest
    record Waiting(long id, String digest, boolean bound) implements AgreementReply {}

    /// A member with data.
    record Started(RunningCluster cluster) implements AgreementReply {}

    record Missing(String reason) implements AgreementReply {}

    /// Asks all URLs at once, so that one that hangs hides no other.
    static Map<String, AgreementReply> at(WebClient http, List<String> urls) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads
                    .invokeAll(urls.stream()
                            .distinct()
                            .<Callable<Map.Entry<String, AgreementReply>>>map(
                                    url -> () -> Map.entry(url, ask(http, url)))
                            .toList())
                    .stream()
                    .map(Future::resultNow)
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        }
    }

    private static AgreementReply ask(WebClient http, String url) throws InterruptedException {
        try {
            // In the transitional state, the client would connect.
            if (SecretFlags.plainUrl(PeerUrl.check(url)).isPresent()) {
                return new Missing("it does not use TLS");
            }
            WebResponse<byte[]> response =
                    http.send(WebRequest.get(URI.create(url + PATH)).within(PeerProbe.TIMEOUT));
            return response.status() == 200
                    ? JoinProtocol.read(response.body(), Waiting.class)
                    : new Started(RunningCluster.ask(http, url, PeerProbe.TIMEOUT));
        } catch (RequestFailure e) {
            return new Missing(e.reason());
        } catch (IOException | IllegalArgumentException e) {
            return new Missing(Reason.of(e));
        }
    }
}
