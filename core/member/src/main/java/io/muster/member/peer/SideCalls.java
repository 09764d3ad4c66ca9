package io.muster.member.peer;

import io.muster.http.client.ProxyRules;
import io.muster.http.client.WebClient;
import io.muster.http.client.WebRequest;
import io.muster.http.client.WebResponse;
import io.muster.http.tls.ClientTls;
import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests of [PeerLinks#compareSides], over peer HTTP.
final class SideCalls implements AutoCloseable {
    static final String PATH = "/muster/side";
    static final int MAX_BYTES = 1 << 18;

    private static final Logger LOG = LoggerFactory.getLogger(SideCalls.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final @Nullable ClientTls tls;
    private @Nullable WebClient web;
    private boolean closed;

    /// @param tls for `https` URLs; null when there are none
    SideCalls(@Nullable ClientTls tls) {
        this.tls = tls;
    }

    CompletableFuture<Optional<String>> call(MemberInfo member, String statement) {
        return CompletableFuture.supplyAsync(() -> send(member, statement), Thread::startVirtualThread);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (web != null) {
            web.close();
        }
    }

    private Optional<String> send(MemberInfo member, String statement) {
        for (String url : member.peerUrls()) {
            try {
                WebRequest request = WebRequest.of("PUT", URI.create(url + PATH), "text/plain", statement);
                WebResponse<byte[]> response = client().send(request.within(TIMEOUT), MAX_BYTES);
                if (response.status() == 200) {
                    return Optional.of(new String(response.body(), StandardCharsets.UTF_8));
                }
            } catch (IOException | IllegalArgumentException e) {
                LOG.debug("{} does not state its side: {}", url, e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return Optional.empty();
    }

    // Most members never need one.
    synchronized WebClient client() throws IOException {
        if (closed) {
            throw new IOException("the member has stopped");
        }
        if (web == null) {
            web = tls == null ? new WebClient(ProxyRules.NONE, TIMEOUT) : new WebClient(tls, ProxyRules.NONE, TIMEOUT);
        }
        return web;
    }
}
