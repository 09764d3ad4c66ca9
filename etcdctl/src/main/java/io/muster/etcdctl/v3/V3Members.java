package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.Endpoint;
import io.muster.common.net.Deadline;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Unreachable;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;

/// The connections to the endpoints. Calls go to one member until it fails. Thread-safe.
final class V3Members implements AutoCloseable {
    static final Duration PAUSE = Duration.ofMillis(100);

    private final List<Link> links = new ArrayList<>();
    private final Duration dialTimeout;
    private final AtomicInteger preferred = new AtomicInteger();

    record Link(int position, String url, V3Channel channel) {}

    V3Members(V3Options options, List<String> urls) throws CommandFailure {
        dialTimeout = options.dialTimeout();
        for (String url : urls) {
            Endpoint endpoint = options.endpoint(url);
            SSLContext tls = endpoint.secure() ? options.tls().context() : null;
            var access =
                    new EtcdAccess(List.of(uri(endpoint)), () -> Objects.requireNonNull(tls), null, options.limits());
            links.add(new Link(links.size(), endpoint.url(), new V3Channel(access)));
        }
    }

    int size() {
        return links.size();
    }

    /// Waits for a connection to any member. Nothing has been sent if this fails.
    ///
    /// @param patient whether to wait even if all members accept connections but speak no gRPC
    Link connect(Deadline end, boolean patient) throws CallFailure, InterruptedException {
        while (true) {
            List<String> reasons = new ArrayList<>();
            boolean accepted = true;
            int first = preferred.get();
            for (int i = 0; i < links.size(); i++) {
                Link link = links.get((first + i) % links.size());
                Optional<Unreachable> failure = link.channel().connect(dialTimeout);
                if (failure.isEmpty()) {
                    preferred.set(link.position());
                    return link;
                }
                accepted &= failure.get().accepted();
                reasons.add(link.url()
                        + (failure.get().accepted() ? ": gRPC handshake failed: " : ": ")
                        + failure.get().reason());
            }
            if (end.hasPassed() || (accepted && !patient)) {
                throw CallFailure.unreachable(String.join("; ", reasons), accepted);
            }
            Thread.sleep(PAUSE.multipliedBy(2));
        }
    }

    /// Prefers the next member from here on.
    void abandon(Link link) {
        preferred.compareAndSet(link.position(), (link.position() + 1) % links.size());
    }

    @Override
    public void close() {
        for (Link link : links) {
            link.channel().close();
        }
    }

    private static URI uri(Endpoint endpoint) throws CommandFailure {
        String host = endpoint.host().contains(":") ? "[" + endpoint.host() + "]" : endpoint.host();
        try {
            return new URI(endpoint.secure() ? "https" : "http", host + ":" + endpoint.port(), null, null, null);
        } catch (URISyntaxException e) {
            throw Invocation.usage(
                    "the endpoint " + endpoint.url() + " has an invalid host; give a name or an address");
        }
    }
}
