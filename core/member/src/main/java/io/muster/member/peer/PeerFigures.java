package io.muster.member.peer;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.muster.http.client.ProxyRules;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.RunningCluster;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The figures of other members, asked for when somebody wants to see them.
public final class PeerFigures implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerFigures.class);
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final int BYTES_MAX = 1 << 16;

    // Made with the first question, because the library costs each member 3 MB.
    static final class Json {
        static final ObjectMapper MAPPER =
                new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    // Concurrent callers share a request, so that clients cannot make this member open a connection each.
    private final Map<MemberInfo, CompletableFuture<Optional<MemberFigures>>> pending = new ConcurrentHashMap<>();
    private final @Nullable ClientTls tls;
    private @Nullable WebClient web;

    /// @param tls the TLS of connections to `https` addresses; null when there are none
    public PeerFigures(@Nullable ClientTls tls) {
        this.tls = tls;
    }

    static String write(MemberFigures figures) throws IOException {
        return Json.MAPPER.writeValueAsString(figures);
    }

    /// Empty when the text is malformed.
    static Optional<MemberFigures> read(String text) {
        try {
            return Optional.ofNullable(Json.MAPPER.readValue(text, MemberFigures.class));
        } catch (IOException e) {
            LOG.debug("malformed figures: {}", e.toString());
            return Optional.empty();
        }
    }

    /// Asks a member. Completes within a few seconds, empty when it does not answer or does not know the question.
    public CompletableFuture<Optional<MemberFigures>> ask(MemberInfo member) {
        var answer = new CompletableFuture<Optional<MemberFigures>>();
        var earlier = pending.putIfAbsent(member, answer);
        if (earlier != null) {
            return earlier.copy();
        }
        Thread.ofVirtual().name("figures").start(() -> {
            Optional<MemberFigures> figures;
            try {
                figures = wait(member);
            } finally {
                var _ = pending.remove(member);
            }
            answer.complete(figures);
        });
        return answer.copy();
    }

    @Override
    public synchronized void close() {
        if (web != null) {
            web.close();
        }
    }

    private Optional<MemberFigures> wait(MemberInfo member) {
        for (String url : member.peerUrls()) {
            try {
                WebRequest request =
                        WebRequest.get(URI.create(url + PeerHttp.FIGURES)).within(LIMIT);
                WebResponse<byte[]> response = client().send(request, BYTES_MAX);
                if (response.status() == 200 && isFrom(member, url, response)) {
                    return Optional.of(Json.MAPPER.readValue(response.body(), MemberFigures.class));
                }
            } catch (IOException | IllegalArgumentException e) {
                LOG.debug("{} tells no figures: {}", url, e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    // The URL may belong to another member by now. Release 0.3.0 sends its ID only with the list of members, and
    // earlier ones never.
    private boolean isFrom(MemberInfo member, String url, WebResponse<byte[]> response)
            throws IOException, InterruptedException {
        String sender = response.header(RunningCluster.MEMBER_HEADER);
        if (sender != null) {
            return sender.equals(member.hexId());
        }
        RunningCluster found = RunningCluster.ask(client(), url, LIMIT);
        return found.memberId() == 0 ? found.member(member.id()).isPresent() : found.memberId() == member.id();
    }

    private synchronized WebClient client() {
        if (web == null) {
            web = tls == null ? new WebClient(ProxyRules.NONE, LIMIT) : new WebClient(tls, ProxyRules.NONE, LIMIT);
        }
        return web;
    }
}
