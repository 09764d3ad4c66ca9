package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.muster.common.admission.Audience;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/// The methods that a port offers. Whoever serves one must not block.
public final class Services {
    private final String otherwise;
    private final List<Offer<?, ?>> offers = new ArrayList<>();
    private final Set<String> waiting = new HashSet<>();

    /// A method and who serves it.
    sealed interface Offer<Q extends MessageLite, A extends MessageLite> {
        Method<Q, A> method();

        Audience audience();
    }

    record Single<Q extends MessageLite, A extends MessageLite>(
            Method<Q, A> method,
            Audience audience,
            BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<Outgoing>>> server)
            implements Offer<Q, A> {}

    record Streaming<Q extends MessageLite, A extends MessageLite>(
            Method<Q, A> method, Audience audience, BiFunction<Stream.Answers<A>, GrpcCaller, Stream<Q>> server)
            implements Offer<Q, A> {}

    /// @param otherwise what a client reads that calls any other method
    public Services(String otherwise) {
        this.otherwise = otherwise;
    }

    /// Adds a method with one question and one answer.
    ///
    /// @param server its stage must not fail
    public <Q extends MessageLite, A extends MessageLite> Services single(
            Method<Q, A> method, Audience audience, BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<A>>> server) {
        return unary(method, audience, server.andThen(reply -> reply.thenApply(Services::whole)));
    }

    /// Like [#single], for responses of any size.
    public <Q extends MessageLite, A extends MessageLite> Services unary(
            Method<Q, A> method,
            Audience audience,
            BiFunction<Q, GrpcCaller, CompletionStage<GrpcReply<Outgoing>>> server) {
        offers.add(new Single<>(method, audience, server));
        return this;
    }

    /// Adds a method with a stream both ways.
    public <Q extends MessageLite, A extends MessageLite> Services stream(
            Method<Q, A> method, Audience audience, BiFunction<Stream.Answers<A>, GrpcCaller, Stream<Q>> server) {
        offers.add(new Streaming<>(method, audience, server));
        return this;
    }

    /// Declares that a method's calls may wait for any time. Like streams, they must leave room for short calls.
    public void declareWaiting(String name) {
        waiting.add(name);
    }

    boolean mayWait(String name) {
        return waiting.contains(name);
    }

    List<Offer<?, ?>> offers() {
        return List.copyOf(offers);
    }

    String otherwise() {
        return otherwise;
    }

    private static <A extends MessageLite> GrpcReply<Outgoing> whole(GrpcReply<A> reply) {
        return switch (reply) {
            case GrpcReply.Answer<A> answer -> GrpcReply.of(new Outgoing.Whole(answer.message()));
            case GrpcReply.Refused<A> refused -> new GrpcReply.Refused<>(refused.refusal(), refused.due());
        };
    }
}
