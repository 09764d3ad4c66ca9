package io.muster.keyspace.server.proxy;

import com.google.protobuf.ByteString;
import io.muster.api.v3.port.GrpcListener;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.muster.common.os.Reason;
import io.muster.grpc.Code;
import io.muster.grpc.Outgoing;
import io.muster.grpc.Refusal;
import io.muster.grpc.client.EtcdAccess;
import io.muster.grpc.client.RelayChannel;
import io.muster.grpc.client.RelayedCall;
import io.muster.grpc.v3.HealthCheckResponse;
import io.muster.http.tls.RequestCertificates;
import io.muster.keyspace.server.proxy.ProxyMeters.Dropped;
import io.muster.mvcc.api.V3Error;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the member for a gRPC client. It asks with calls that have no effect, so the client's own call is
/// sent only once, and not to a learner, a member without v3 or a loop. It prefers a healthy member:
/// one that has a leader and is not stalled.
final class MemberChoice {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChoice.class);

    private static final String HEALTH = "grpc.health.v1.Health/Check";
    private static final ByteString NOT_SERVING = HealthCheckResponse.newBuilder()
            .setStatus(HealthCheckResponse.ServingStatus.NOT_SERVING)
            .build()
            .toByteString();
    private static final Refusal STALLED = new Refusal(Code.UNAVAILABLE, "the member is stalled");

    // A member that takes longer is not given up, but the next one is asked as well.
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    private final Forwarder forwarder;
    private final ClusterEndpoints endpoints;
    private final MemberDialer dialer;
    private final EtcdAccess.Limits keepalive;
    private final Budget responseBytes;

    sealed interface Outcome {}

    /// A member that serves the client.
    ///
    /// @param secrets the cluster secrets from before the connection was made
    record Found(String endpoint, RelayChannel channel, List<String> secrets, boolean healthy) implements Outcome {}

    record Refused(Refusal refusal) implements Outcome {}

    MemberChoice(
            Forwarder forwarder,
            ClusterEndpoints endpoints,
            MemberDialer dialer,
            EtcdAccess.Limits keepalive,
            Budget responseBytes) {
        this.forwarder = forwarder;
        this.endpoints = endpoints;
        this.dialer = dialer;
        this.keepalive = keepalive;
        this.responseBytes = responseBytes;
    }

    /// Whether new calls may use a connection. Either side may close one from before a step of a rotation.
    boolean isUsable(Found found) {
        return found.channel().takesCalls()
                && found.secrets().equals(forwarder.tls().secrets())
                && endpoints.all().contains(found.endpoint());
    }

    /// Waits for the choice. Connections that are not chosen close after their last call.
    ///
    /// @param previous is asked first
    /// @param identity the metadata that names the client and the proxies on its way
    Outcome choose(@Nullable Found previous, Map<String, String> identity) throws InterruptedException {
        Found kept = previous != null && isUsable(previous) ? previous : null;
        Queue<String> untried = new ArrayDeque<>();
        if (kept != null) {
            untried.add(kept.endpoint());
        }
        endpoints.available().stream()
                .filter(url -> kept == null || !url.equals(kept.endpoint()))
                .forEach(untried::add);
        BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();
        List<CompletableFuture<Outcome>> asked = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>();
        Found best = null;
        for (int pending = 0; (pending > 0 || !untried.isEmpty()) && (best == null || !best.healthy()); ) {
            String endpoint = untried.poll();
            if (endpoint != null) {
                Found reused = asked.isEmpty() ? kept : null;
                CompletableFuture<Outcome> outcome = CompletableFuture.supplyAsync(
                                () -> reused == null ? connect(endpoint, identity) : check(reused, identity),
                                Thread::startVirtualThread)
                        .exceptionally(fault -> unavailable(endpoint, Reason.of(fault)));
                var _ = outcome.thenAccept(outcomes::add);
                asked.add(outcome);
                pending++;
            }
            Outcome outcome = outcomes.poll(HEAD_START.toMillis(), TimeUnit.MILLISECONDS);
            if (outcome instanceof Found found) {
                best = best == null || found.healthy() ? found : best;
            } else if (outcome instanceof Refused(Refusal refusal)) {
                refusals.add(refusal);
            } else if (best != null && untried.isEmpty()) {
                break;
            }
            pending -= outcome == null ? 0 : 1;
        }
        Found chosen = best;
        for (CompletableFuture<Outcome> each : asked) {
            var _ = each.thenAccept(outcome -> drainUnless(chosen, outcome));
        }
        drainUnless(chosen, previous);
        return chosen == null ? new Refused(summary(refusals)) : chosen;
    }

    private static void drainUnless(@Nullable Found chosen, @Nullable Outcome other) {
        if (other instanceof Found found && (chosen == null || !found.channel().equals(chosen.channel()))) {
            found.channel().drain();
        }
    }

    private Outcome connect(String endpoint, Map<String, String> identity) {
        List<String> secrets = forwarder.tls().secrets();
        try {
            MemberDialer.Dialed dialed = dialer.dial(endpoint, "h2");
            var channel = new RelayChannel(dialed.tcp, dialed.stream, dialed.authority, keepalive, dialed::close);
            return check(new Found(endpoint, channel, secrets, false), identity);
        } catch (IOException e) {
            LOG.info("failed to direct request to {}: {}", endpoint, Reason.of(e));
            return unavailable(endpoint, Reason.of(e));
        }
    }

    private Outcome check(Found member, Map<String, String> identity) {
        Refusal refusal = objection(member, identity).orElse(null);
        if (refusal == null || refusal.equals(STALLED) || refusal.text().equals(V3Error.NO_LEADER.text())) {
            return new Found(member.endpoint(), member.channel(), member.secrets(), refusal == null);
        }
        member.channel().drain();
        if (member.channel().lacksHttp2()) {
            return new Refused(new Refusal(Code.UNIMPLEMENTED, "proxy: " + member.endpoint() + ": " + refusal.text()));
        }
        if (refusal.text().equals(Forwarder.LOOP)) {
            forwarder.leadsBack(member.endpoint());
        }
        return refusal.code() == Code.UNAVAILABLE
                ? unavailable(member.endpoint(), refusal.text())
                : new Refused(refusal);
    }

    private Optional<Refusal> objection(Found member, Map<String, String> identity) {
        // An earlier release ignores the certificate, so it would serve a revoked client until the proxy's next poll.
        if (identity.containsKey(RequestCertificates.METADATA)) {
            Optional<Refusal> refusal = ask(member, GrpcListener.CHECK_CLIENT, identity);
            if (refusal.isPresent()) {
                return refusal.get().code() != Code.UNIMPLEMENTED
                        ? refusal
                        : Optional.of(new Refusal(
                                Code.UNIMPLEMENTED,
                                "the server at " + member.endpoint() + " cannot check the certificate of a proxy's"
                                        + " gRPC client; upgrade the members, or use their client URLs as endpoints"));
            }
        }
        Map<String, String> metadata = new HashMap<>(identity);
        metadata.put("hasleader", "true");
        return ask(member, HEALTH, metadata);
    }

    private Optional<Refusal> ask(Found member, String method, Map<String, String> metadata) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Thread asking = Thread.currentThread();
        var _ = done.completeOnTimeout(false, MemberDialer.HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        asking.interrupt();
                    }
                });
        try (Allowance memory = new Allowance(responseBytes);
                RelayedCall call = member.channel().open(method, metadata, true, memory)) {
            call.send(ByteString.EMPTY, true);
            Optional<ByteString> response = call.next().map(MemberChoice::read);
            var _ = call.next();
            return call.failure().or(() -> response.filter(NOT_SERVING::equals).map(_ -> STALLED));
        } catch (InterruptedException e) {
            return Optional.of(new Refusal(Code.UNAVAILABLE, "no response within the timeout"));
        } finally {
            done.complete(true);
        }
    }

    private static ByteString read(Outgoing.Sliced response) {
        try (response) {
            return response.next(Integer.MAX_VALUE);
        }
    }

    private static Refused unavailable(String endpoint, String reason) {
        return new Refused(new Refusal(Code.UNAVAILABLE, endpoint + ": " + reason));
    }

    // A rejected certificate is final. Otherwise the client should retry as long as any member may return.
    private Refusal summary(List<Refusal> refusals) {
        forwarder
                .meters()
                .dropped("POST", refusals.isEmpty() ? Dropped.ZERO_ENDPOINTS : Dropped.FAILED_SENDING_REQUEST);
        Refusal first = refusals.stream()
                .min(Comparator.comparingInt(refusal ->
                        refusal.code() == Code.PERMISSION_DENIED ? 0 : refusal.code() == Code.UNAVAILABLE ? 1 : 2))
                .orElse(null);
        if (first == null) {
            return new Refusal(Code.UNAVAILABLE, "proxy: zero endpoints currently available");
        }
        return first.code() != Code.UNAVAILABLE
                ? first
                : new Refusal(
                        Code.UNAVAILABLE,
                        refusals.stream()
                                .map(Refusal::text)
                                .collect(Collectors.joining("; ", "proxy: no member serves the call: ", "")));
    }
}
