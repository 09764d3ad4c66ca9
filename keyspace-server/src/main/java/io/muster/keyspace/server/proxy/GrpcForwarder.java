package io.muster.keyspace.server.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.muster.api.v3.port.GrpcListener;
import io.muster.api.v3.port.PortCalls;
import io.muster.common.admission.Audience;
import io.muster.common.net.RequestStream;
import io.muster.grpc.Code;
import io.muster.grpc.Entrance;
import io.muster.grpc.GrpcCaller;
import io.muster.grpc.GrpcPort;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Method;
import io.muster.grpc.Outgoing;
import io.muster.grpc.Refusal;
import io.muster.grpc.Services;
import io.muster.grpc.Stream;
import io.muster.grpc.V3MethodTable;
import io.muster.grpc.client.EtcdAccess;
import io.muster.http.server.Http2Service;
import io.muster.http.server.PortUsage;
import io.muster.http.tls.Uncertified;
import io.muster.member.v3.V3Settings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;

/// The gRPC side of a proxy's port. It has a member's limits, and passes messages on without reading them.
final class GrpcForwarder implements Http2Service, AutoCloseable {
    private static final String DISABLED = "the v3 API is turned off on this proxy; start it with --enable-v3=true";
    private static final Refusal STOPPED = new Refusal(Code.UNAVAILABLE, "the proxy has stopped");

    // The proxy answers its clients' pings, so it must notice a silent member for them.
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

    // At a stop: the time for writes to commit, and then again for clients to take their last response.
    private static final Duration GRACE = Duration.ofSeconds(1);
    // With GRACE, the time that a member gives to large responses.
    private static final Duration TRANSFER_GRACE = Duration.ofSeconds(6);

    private final Forwarder forwarder;
    private final MemberDialer dialer;
    private final CallRules rules;
    private final GrpcListener listener;
    private final boolean enabled;
    private final MemberChoice choice;
    private final GrpcPort server;
    private final Map<Connection, ClientRelay> relays = new ConcurrentHashMap<>();
    private final Set<CompletionStage<Void>> open = ConcurrentHashMap.newKeySet();
    private final Set<Stream.Answers<BytesValue>> streams = ConcurrentHashMap.newKeySet();
    // Unary calls that wait for their response, except for transfers.
    private final Set<CompletionStage<GrpcReply<Outgoing>>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    GrpcForwarder(
            Forwarder forwarder,
            ClusterEndpoints endpoints,
            MemberDialer dialer,
            CallRules rules,
            GrpcListener listener,
            V3Settings v3,
            PortUsage usage) {
        this.forwarder = forwarder;
        this.dialer = dialer;
        this.rules = rules;
        this.listener = listener;
        this.enabled = v3.enabled();
        Duration timeout = MemberDialer.HANDSHAKE_TIMEOUT;
        // Members with the same settings disconnect a client that pings more often.
        Duration silence = v3.keepalive().minTime().multipliedBy(2);
        var keepalive = new EtcdAccess.Limits(timeout, timeout, silence, PING_TIMEOUT);
        this.choice = new MemberChoice(forwarder, endpoints, dialer, keepalive, usage.responseBytes);
        this.server = listener.server(this::services, (caller, method, _) -> enter(caller, method));
    }

    @Override
    public AbstractConnection connect(EndPoint endPoint, Executor executor, RequestStream.Server requests) {
        AbstractConnection connection = listener.connect(server, endPoint, executor, requests);
        ClientRelay relay = new ClientRelay(choice);
        relays.put(connection, relay);
        connection.addEventListener(new Connection.Listener() {
            @Override
            public void onClosed(Connection closed) {
                relays.remove(connection);
                relay.close();
            }
        });
        return connection;
    }

    /// Ends endless streams at once and waiting calls after a moment, so that their clients reconnect. Transfers get
    /// as long as on a member. The clients' connections must still be open.
    @Override
    public void close() {
        stopping = true;
        server.drain();
        streams.forEach(answers -> answers.finish(STOPPED));
        awaitEnds(GRACE);
        waiting.forEach(reply -> reply.toCompletableFuture().complete(new GrpcReply.Refused<>(STOPPED)));
        awaitEnds(TRANSFER_GRACE);
        dialer.close();
        awaitEnds(GRACE);
        server.close();
    }

    private Services services() {
        if (!enabled) {
            return new Services(DISABLED);
        }
        Services services = new Services("unknown method");
        for (String name : V3MethodTable.names()) {
            Method<BytesValue, BytesValue> method = Method.opaque(name);
            if (V3MethodTable.isUnary(name)) {
                services.unary(method, Audience.V3_USERS, (request, caller) -> unary(name, request.getValue(), caller));
            } else {
                services.stream(method, Audience.V3_USERS, (answers, caller) -> stream(name, answers, caller));
            }
            if (PortCalls.waitsForOthers(name)) {
                services.declareWaiting(name);
            }
        }
        return services;
    }

    private Entrance.Entry enter(GrpcCaller caller, String method) {
        String via = caller.header().apply("via");
        if (via != null && via.contains(forwarder.name())) {
            return new Entrance.Entry.Rejected(new Refusal(Code.UNAVAILABLE, Forwarder.LOOP), false);
        }
        Optional<String> uncertified = Uncertified.refusal(caller.connection().getEndPoint());
        if (uncertified.isPresent()) {
            return new Entrance.Entry.Rejected(new Refusal(Code.PERMISSION_DENIED, uncertified.get()), false);
        }
        Optional<String> refusal = enabled ? rules.refusal(method) : Optional.empty();
        if (refusal.isPresent()) {
            // As the gateway's status 501. Clients do not retry it.
            return new Entrance.Entry.Rejected(new Refusal(Code.UNIMPLEMENTED, refusal.get()), false);
        }
        if (stopping) {
            return new Entrance.Entry.Rejected(STOPPED, false);
        }
        open.add(caller.ended());
        return new Entrance.Entry.Admitted(_ -> open.remove(caller.ended()));
    }

    private CompletionStage<GrpcReply<Outgoing>> unary(String method, ByteString request, GrpcCaller caller) {
        CompletionStage<GrpcReply<Outgoing>> reply = call(method, caller).unary(request);
        if (!PortCalls.isTransfer(method)) {
            waiting.add(reply);
            var _ = reply.thenRun(() -> waiting.remove(reply));
        }
        return reply;
    }

    private Stream<BytesValue> stream(String method, Stream.Answers<BytesValue> answers, GrpcCaller caller) {
        if (!PortCalls.isTransfer(method)) {
            streams.add(answers);
            caller.ended().thenRun(() -> streams.remove(answers));
        }
        return call(method, caller).stream(answers);
    }

    private ForwardedCall call(String method, GrpcCaller caller) {
        ClientRelay relay = relays.get(caller.connection());
        if (relay == null) {
            // The client has just left.
            relay = new ClientRelay(choice);
            relay.close();
        }
        return new ForwardedCall(forwarder, relay, method, caller);
    }

    private void awaitEnds(Duration timeout) {
        CompletableFuture.allOf(
                        open.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
