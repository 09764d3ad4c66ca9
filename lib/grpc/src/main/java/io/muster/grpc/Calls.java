package io.muster.grpc;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Route;
import io.muster.common.admission.RouteTable;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The calls of a port's clients. Each passes the entrance, and then goes to who serves its method.
final class Calls {
    private static final String POST = "POST";
    private static final int PAUSE_SECONDS = 1;

    private final Map<AsciiString, Target> targets = new HashMap<>();
    private final Entrance entrance;
    private final Services services;

    /// The method that a call names.
    ///
    /// @param offer null for an unknown method
    /// @param mayWait whether a call may stay open for any time
    record Target(String name, Services.@Nullable Offer<?, ?> offer, boolean mayWait) {
        boolean unary() {
            return offer instanceof Services.Single;
        }
    }

    /// An admitted call. Its request may still be served after its end, for example while it waits for a quorum. For
    /// the connection's thread.
    interface Working {
        /// Takes the message that it has asked for. A unary call gets it when the request is complete.
        void onMessage(ArrivedFrames.Message message);

        /// The client has ended its request, and all messages have been taken.
        void onHalfClose();

        /// The call is over. Called once.
        void onEnd();

        /// Completes when the last request is served.
        CompletionStage<?> served();

        /// Ends the call with this status, unless it has sent one.
        void refuse(Refusal refusal);

        /// Whether the client must read in time, whatever the budget has free.
        boolean mustRead();
    }

    Calls(Services services, GrpcPort.Limits limits, Entrance entrance) {
        this.entrance = entrance;
        this.services = services;
        // The table checks and logs the routes. This port identifies nobody, so each method checks its own callers.
        RouteTable<String, Target> routes =
                new RouteTable<>("grpc", Set.of(Audience.ANYONE, Audience.TOKEN_HOLDERS, Audience.V3_USERS));
        for (Services.Offer<?, ?> offer : services.offers()) {
            String name = offer.method().name();
            Target target = new Target(name, offer, offer instanceof Services.Streaming || services.mayWait(name));
            routes.add(new Route(POST, "/" + name, offer.audience(), Body.flat(limits.messageBytes())), target);
            targets.put(AsciiString.of("/" + name), target);
        }
    }

    Target find(@Nullable CharSequence path) {
        AsciiString key = path == null ? AsciiString.EMPTY_STRING : AsciiString.of(path);
        Target known = targets.get(key);
        return known != null ? known : new Target(key.toString(key.startsWith("/") ? 1 : 0), null, true);
    }

    /// Delays the end of a stream, because etcd's client reopens it within milliseconds.
    static void afterPause(Runnable end) {
        CompletableFuture.delayedExecutor(PAUSE_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(end);
    }

    /// Starts a call whose headers have arrived.
    void start(Target target, Http2Headers headers, StreamUsage input, GrpcConnection connection) {
        CallResponse response = input.response();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        GrpcCaller caller = new GrpcCaller(
                connection,
                connection.shares,
                name -> CallHeaders.value(headers, name),
                new Allowance(input.limits().responseBytes()),
                ended);
        boolean stream = target.offer() instanceof Services.Streaming;
        switch (entrance.enter(caller, target.name(), stream)) {
            case Entrance.Entry.Rejected rejected -> {
                input.discard();
                reject(response, connection, stream, rejected);
            }
            case Entrance.Entry.Admitted admitted -> {
                connection.callBegins();
                response.onEnd(outcome -> {
                    input.discard();
                    Working working = input.call();
                    if (working != null) {
                        countUntil(working.served().toCompletableFuture(), input);
                    }
                    connection.callEnds();
                    admitted.end().accept(outcome);
                    ended.complete(null);
                    if (working != null) {
                        working.onEnd();
                    }
                });
                serve(target, caller, input, CallHeaders.isGzip(headers));
            }
        }
    }

    private void serve(Target target, GrpcCaller caller, StreamUsage input, boolean gzip) {
        GrpcPort.Limits limits = input.limits();
        var decoder = new EncodedRequest.Decoder(gzip, limits.messageBytes());
        switch (target.offer()) {
            case Services.Single<?, ?> single ->
                input.servedBy(
                        new SingleCall<>(single, caller, input, decoder, target.mayWait() ? limits.callBytes() : null));
            case Services.Streaming<?, ?> streaming ->
                input.servedBy(new StreamCall<>(streaming, caller, input, decoder, limits));
            case null -> {
                input.discard();
                String text = target.name() + " is not served here: " + services.otherwise();
                input.response().close(new Refusal(Code.UNIMPLEMENTED, text));
            }
        }
    }

    // Clients that cancel and retry would otherwise fill the heap with calls that no budget counts.
    private static void countUntil(CompletableFuture<?> served, StreamUsage input) {
        GrpcPort.Limits limits = input.limits();
        if (!served.isDone() && !limits.policy().strict()) {
            long bytes = StreamGuard.CALL_BYTES + input.headerBytes();
            limits.callBytes().force(bytes);
            var _ = served.whenComplete((_, _) -> limits.callBytes().leave(bytes));
        }
    }

    private static void reject(
            CallResponse response, GrpcConnection connection, boolean stream, Entrance.Entry.Rejected rejected) {
        connection.callBegins();
        Runnable end = () -> {
            response.close(rejected.refusal());
            connection.callEnds();
            if (rejected.disconnect()) {
                connection.shutDown();
            }
        };
        if (stream) {
            StreamWriter writer = response.writer();
            afterPause(() -> writer.schedule(end));
        } else {
            end.run();
        }
    }
}
