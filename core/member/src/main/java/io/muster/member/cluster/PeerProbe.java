package io.muster.member.cluster;

import io.muster.common.os.Reason;
import io.muster.http.client.RequestFailure;
import io.muster.http.client.WebClient;
import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// What one peer URL shows of its cluster.
public sealed interface PeerProbe {
    /// Long enough for the first TLS handshake of a process on a busy machine.
    Duration TIMEOUT = Duration.ofSeconds(10);

    String url();

    /// A member responded.
    record Responding(String url, RunningCluster cluster) implements PeerProbe {}

    /// Nothing accepts connections there.
    record Unreachable(String url, String reason) implements PeerProbe {}

    /// Something accepts connections, and may be a member: for example, it hangs or rejects the certificate.
    record Unverified(String url, String reason) implements PeerProbe {}

    /// Asks all peer URLs of these members at once.
    static List<PeerProbe> all(WebClient http, List<MemberInfo> members) throws InterruptedException {
        return at(
                http,
                members.stream().flatMap(member -> member.peerUrls().stream()).toList());
    }

    /// Asks these peer URLs at once.
    static List<PeerProbe> at(WebClient http, List<String> peerUrls) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<PeerProbe>> requests = peerUrls.stream()
                    .distinct()
                    .<Callable<PeerProbe>>map(url -> () -> twice(http, url))
                    .toList();
            return threads.invokeAll(requests).stream().map(Future::resultNow).toList();
        }
    }

    /// The responses among these results.
    static List<Responding> responding(List<PeerProbe> probes) {
        return probes.stream()
                .filter(Responding.class::isInstance)
                .map(Responding.class::cast)
                .toList();
    }

    /// The result, for a message.
    default String describe() {
        return url() + ": "
                + switch (this) {
                    case Responding found ->
                        "cluster " + Long.toHexString(found.cluster().clusterId());
                    case Unreachable failed -> failed.reason();
                    case Unverified failed -> failed.reason();
                };
    }

    // The first connection of a new process can time out although the member runs.
    private static PeerProbe twice(WebClient http, String url) throws InterruptedException {
        PeerProbe first = once(http, url);
        return first instanceof Unreachable ? once(http, url) : first;
    }

    private static PeerProbe once(WebClient http, String url) throws InterruptedException {
        try {
            return new Responding(url, RunningCluster.ask(http, url, TIMEOUT));
        } catch (RequestFailure e) {
            return e.isUnreachable() ? new Unreachable(url, e.reason()) : new Unverified(url, e.reason());
        } catch (IOException | IllegalArgumentException e) {
            return new Unverified(url, Reason.of(e));
        }
    }
}
