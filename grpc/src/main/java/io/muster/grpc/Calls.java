package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The calls of a port's clients. Each passes the entrance, and then goes to who serves its method.
final class Calls extends HandlerRegistry {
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

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final Entrance entrance;
    private final String otherwise;

    Calls(Services services, Entrance entrance) {
        this.entrance = entrance;
        this.otherwise = services.otherwise();
        services.offers().forEach(offer -> methods.put(offer.method().name(), definition(offer)));
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        ServerMethodDefinition<?, ?> known = methods.get(name);
        return known == null ? unknown(name) : known;
    }

    static void refuse(ServerCall<?, ?> call, Refusal refusal) {
        call.close(Status.fromCodeValue(refusal.code().number()).withDescription(refusal.text()), new Metadata());
    }

    private ServerMethodDefinition<byte[], byte[]> unknown(String name) {
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(UNREAD, UNREAD)
                .setType(MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build();
        return ServerMethodDefinition.create(method, handler(false, (call, _) -> {
            refuse(call, new Refusal(Code.UNIMPLEMENTED, name + " is not served here: " + otherwise));
            return new ServerCall.Listener<>() {};
        }));
    }

    private <Q extends MessageLite, A extends MessageLite> ServerMethodDefinition<Q, A> definition(
            Services.Offer<Q, A> offer) {
        return switch (offer) {
            case Services.Single<Q, A> single ->
                ServerMethodDefinition.create(
                        descriptor(single.method(), MethodType.UNARY),
                        handler(false, (call, caller) -> new SingleCall<>(call, caller, single.server())));
            case Services.Streaming<Q, A> streaming ->
                ServerMethodDefinition.create(
                        descriptor(streaming.method(), MethodType.BIDI_STREAMING),
                        handler(true, (call, caller) -> new StreamCall<>(call, caller, streaming.server())));
        };
    }

    private static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> descriptor(
            Method<Q, A> method, MethodType type) {
        return MethodDescriptor.newBuilder(
                        ProtoLiteUtils.marshaller(method.question()), ProtoLiteUtils.marshaller(method.answer()))
                .setType(type)
                .setFullMethodName(method.name())
                .build();
    }

    private interface Opening<Q, A> {
        ServerCall.Listener<Q> open(ServerCall<Q, A> call, GrpcCaller caller);
    }

    private <Q, A> ServerCallHandler<Q, A> handler(boolean stream, Opening<Q, A> opening) {
        return (call, headers) -> {
            GrpcConnection connection = connection(call);
            Function<String, @Nullable String> header =
                    name -> headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
            GrpcCaller caller = new GrpcCaller(connection, header);
            String method = call.getMethodDescriptor().getFullMethodName();
            return switch (entrance.enter(caller, method, stream)) {
                case Entrance.Entry.Rejected rejected -> {
                    refuse(call, rejected.refusal());
                    yield new ServerCall.Listener<>() {};
                }
                case Entrance.Entry.Admitted admitted -> {
                    CountedCall<Q, A> counted = new CountedCall<>(call);
                    connection.callBegins();
                    yield counted.telling(
                            outcome -> {
                                connection.callEnds();
                                admitted.end().accept(outcome);
                            },
                            opening.open(counted, caller));
                }
            };
        };
    }

    private static GrpcConnection connection(ServerCall<?, ?> call) {
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof GrpcConnection.Address address) {
            return address.connection();
        }
        throw new IllegalStateException("a call on a connection that no port accepted");
    }
}
