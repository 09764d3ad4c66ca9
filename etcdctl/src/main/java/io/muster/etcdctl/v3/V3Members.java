package io.muster.etcdctl.v3;

import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.Endpoint;
import io.muster.etcdctl.http.Deadline;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Unreachable;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The connections to the endpoints. Calls go to one member until it fails. Thread-safe.
final class V3Members implements AutoCloseable {
    static final Duration PAUSE = Duration.ofMillis(100);

    // gRPC would log what the command reports itself. The field keeps the setting from being collected.
    private static final Logger GRPC_LOG = Logger.getLogger("io.grpc");

    private final List<Link> links = new ArrayList<>();
    private final Duration dialTimeout;
    private final AtomicInteger preferred = new AtomicInteger();

    /// @param channel null if gRPC cannot use the URL
    record Link(int position, String url, @Nullable V3Channel channel) {
        V3Channel connected() {
            return Objects.requireNonNull(channel);
        }
    }

    V3Members(V3Options options, List<String> urls) throws CommandFailure {
        GRPC_LOG.setLevel(Level.OFF);
        // Netty would search the network interfaces for its channel IDs, and warn if none has a MAC address.
        System.getProperties().putIfAbsent("io.netty.machineId", "00:00:00:00:00:01");
        dialTimeout = options.dialTimeout();
        for (String url : urls) {
            Endpoint endpoint = options.endpoint(url);
            SSLContext tls = endpoint.secure() ? options.tls().context() : null;
            V3Channel channel = uri(endpoint)
                    .map(uri -> new EtcdAccess(List.of(uri), () -> Objects.requireNonNull(tls), null, options.limits()))
                    .map(V3Channel::new)
                    .orElse(null);
            links.add(new Link(links.size(), endpoint.url(), channel));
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
                Optional<Unreachable> failure = link.channel() == null
                        ? Optional.of(new Unreachable("invalid host name; use the address", true))
                        : link.channel().connect(dialTimeout);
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
            if (link.channel() != null) {
                link.channel().close();
            }
        }
    }

    // gRPC rejects names with an underscore, which containers often have. Only TLS needs the name.
    private static Optional<URI> uri(Endpoint endpoint) {
        try {
            String host = endpoint.host().contains("_") && !endpoint.secure()
                    ? InetAddress.getByName(endpoint.host()).getHostAddress()
                    : endpoint.host();
            return Optional.of(
                    new URI(endpoint.secure() ? "https" : "http", null, host, endpoint.port(), null, null, null));
        } catch (URISyntaxException | UnknownHostException e) {
            return Optional.empty();
        }
    }
}
