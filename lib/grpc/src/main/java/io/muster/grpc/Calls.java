package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.admission.RouteTable;
import io.netty.util.AsciiString;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The calls of a port's clients. Each passes the entrance, and then goes to who serves its method.
final class Calls {
    private static final MethodDescriptor.Marshaller<byte[]> UNREAD = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    };

    private static final String POST = "POST";
    private static final int PAUSE_SECONDS = 1;

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Map<AsciiString, Kind> kinds = new HashMap<>();
    private final Map<String, Metadata.Key<String>> headerKeys = new ConcurrentHashMap<>();
    private final GrpcPort.Limits limits;
    private final Entrance entrance;
    private final Services services;

    /// @param mayWait whether a call may stay open for any time
    record Kind(boolean unary, boolean mayWait) {
        /// A stream, or an unknown method.
        static final Kind OTHER = new Kind(false, true);
    }

    Calls(Services services, GrpcPort.Limits limits, Entrance entrance) {
        this.limits = limits;
        this.entrance = entrance;
        this.services = services;
        // The table checks and logs the routes. This port identifies nobody, so each method checks its own callers.
        RouteTable<String, ServerMethodDefinition<?, ?>> routes =
                new RouteTable<>("grpc", Set.of(Audience.ANYONE, Audience.TOKEN_HOLDERS, Audience.V3_USERS));
        for (Services.Offer<?, ?> offer : services.offers()) {
            Route route =
                    new Route(POST, "/" + offer.method().name(), offer.audience(), Body.flat(limits.messageBytes()));
            ServerMethodDefinition<?, ?> definition = definition(offer);
            routes.add(route, definition);
            String name = offer.method().name();
            methods.put(name, definition);
            if (offer instanceof Services.Single) {
                kinds.put(AsciiString.of("/" + name), new Kind(true, services.mayWait(name)));
            }
        }
    }

    ServerMethodDefinition<?, ?> lookupMethod(String name) {
        var known = methods.get(name);
        return known == null ? unknown(name) : known;
    }

    Kind kind(@Nullable CharSequence path) {
        return path == null ? Kind.OTHER : kinds.getOrDefault(AsciiString.of(path), Kind.OTHER);
    }

    /// Delays the end of a stream, because etcd's client reopens it within milliseconds.
    static void afterPause(Runnable end) {
        CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(end);
    }

    static void refuse(ServerCall<?, ?> call, Refusal refusal) {
        call.close(Status.fromCodeValue(refusal.code().number()).withDescription(refusal.text()), new Metadata());
    }

    /// @param refusal null for success
    static void end(ServerCall<?, ?> call, @Nullable Refusal refusal) {
        if (refusal == null) {
            call.close(Status.OK, new Metadata());
        } else {
            refuse(call, refusal);
        }
    }

    private ServerMethodDefinition<byte[], byte[]> unknown(String name) {
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(UNREAD, UNREAD)
                .setType(MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build();
        return ServerMethodDefinition.create(method, handler(false, (call, _) -> {
            refuse(call, new Refusal(Code.UNIMPLEMENTED, name + " is not served here: " + services.otherwise()));
            return new ServerCall.Listener<>() {};
        }));
    }

    private <Q extends MessageLite, A extends MessageLite>
            ServerMethodDefinition<EncodedRequest<Q>, MessageLite> definition(Services.Offer<Q, A> offer) {
        return switch (offer) {
            // Not UNARY, with which gRPC fails a call whose response it has not written itself.
            case Services.Single<Q, A> single ->
                ServerMethodDefinition.create(
                        descriptor(single.method(), MethodType.SERVER_STREAMING),
                        handler(
                                false,
                                (call, caller) -> new SingleCall<>(
                                        call,
                                        caller,
                                        connection(call).streams(),
                                        services.mayWait(single.method().name()) ? limits.callBytes() : null,
                                        single.server())));
            case Services.Streaming<Q, A> streaming ->
                ServerMethodDefinition.create(
                        descriptor(streaming.method(), MethodType.BIDI_STREAMING),
                        handler(
                                true,
                                (call, caller) -> new StreamCall<>(
                                        call, caller, connection(call).streams(), limits, streaming.server())));
        };
    }

    private <Q extends MessageLite, A extends MessageLite> MethodDescriptor<EncodedRequest<Q>, MessageLite> descriptor(
            Method<Q, A> method, MethodType type) {
        return MethodDescriptor.newBuilder(
                        new EncodedRequest.Reader<>(method.question(), method.opaque(), limits.messageBytes()),
                        ProtoLiteUtils.<MessageLite>marshaller(method.answer()))
                .setType(type)
                .setFullMethodName(method.name())
                .build();
    }

    /// A call whose request may still be served after its end, for example while it waits for a quorum.
    interface Working {
        /// Completes when the last request is served. For the connection's thread.
        CompletionStage<?> served();

        /// Ends the call with this status, unless it has sent one. For the connection's thread.
        void refuse(Refusal refusal);

        /// Whether the client must read in time, whatever the budget has free. For the connection's thread.
        boolean mustRead();
    }

    private interface Opening<Q, A> {
        ServerCall.Listener<Q> open(ServerCall<Q, A> call, GrpcCaller caller);
    }

    private <Q, A> ServerCallHandler<Q, A> handler(boolean stream, Opening<Q, A> opening) {
        return (call, headers) -> {
            GrpcConnection connection = connection(call);
            CompletableFuture<Void> ended = new CompletableFuture<>();
            GrpcCaller caller = new GrpcCaller(
                    connection,
                    name -> headers.get(headerKeys.computeIfAbsent(name, Calls::headerKey)),
                    new Allowance(limits.responseBytes()),
                    ended);
            String method = call.getMethodDescriptor().getFullMethodName();
            return switch (entrance.enter(caller, method, stream)) {
                case Entrance.Entry.Rejected rejected -> {
                    reject(call, stream, rejected);
                    yield new ServerCall.Listener<>() {};
                }
                case Entrance.Entry.Admitted admitted -> {
                    CountedCall<Q, A> counted = new CountedCall<>(call);
                    connection.callBegins();
                    ServerCall.Listener<Q> listener = opening.open(counted, caller);
                    if (listener instanceof Working working) {
                        connection.streams().started(working);
                    }
                    yield counted.telling(
                            outcome -> {
                                if (listener instanceof Working working) {
                                    countUntil(working.served().toCompletableFuture(), headers);
                                }
                                connection.callEnds();
                                admitted.end().accept(outcome);
                                ended.complete(null);
                            },
                            listener);
                }
            };
        };
    }

    // Clients that cancel and retry would otherwise fill the heap with calls that no budget counts.
    private void countUntil(CompletableFuture<?> served, Metadata headers) {
        if (!served.isDone() && !limits.policy().strict()) {
            long bytes = (long) StreamGuard.CALL_BYTES + headers.toString().length();
            limits.callBytes().force(bytes);
            var _ = served.whenComplete((_, _) -> limits.callBytes().leave(bytes));
        }
    }

    private static Metadata.Key<String> headerKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static void reject(ServerCall<?, ?> call, boolean stream, Entrance.Entry.Rejected rejected) {
        GrpcConnection connection = connection(call);
        connection.callBegins();
        Runnable end = () -> {
            refuse(call, rejected.refusal());
            connection.callEnds();
            if (rejected.disconnect()) {
                connection.shutDown();
            }
        };
        if (stream) {
            afterPause(end);
        } else {
            end.run();
        }
    }

    private static GrpcConnection connection(ServerCall<?, ?> call) {
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof GrpcConnection.Address address) {
            return address.connection();
        }
        throw new IllegalStateException("a call on a connection that no port accepted");
    }
}
