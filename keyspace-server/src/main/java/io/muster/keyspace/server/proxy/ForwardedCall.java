package io.muster.keyspace.server.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.muster.api.v3.gateway.GatewayPaths;
import io.muster.api.v3.port.PortCalls;
import io.muster.common.os.Reason;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcCaller;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.Outgoing;
import io.muster.grpc.Refusal;
import io.muster.grpc.Stream;
import io.muster.grpc.client.RelayChannel;
import io.muster.grpc.client.RelayedCall;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A gRPC call that is forwarded to its client's member, on a virtual thread that the end of the call
/// interrupts.
///
/// A call that may have reached a member is only repeated if it is a unary read. Any other ends with
/// UNAVAILABLE when its member goes, as it would without a proxy.
final class ForwardedCall {
    private static final int ATTEMPTS = 3;
    private static final Refusal ENDED = new Refusal(Code.CANCELLED, "the call has ended");
    private static final Refusal ABANDONED = new Refusal(Code.UNAVAILABLE, "proxy: the member does not respond");

    private final Forwarder forwarder;
    private final ClientRelay relay;
    private final String method;
    private final GrpcCaller caller;
    private final ForwardedMetadata metadata;
    private final long began = System.nanoTime();
    private final Optional<KeepAliveGuard> guard;
    private volatile boolean abandoned;

    // For the call's thread.
    private @Nullable RelayChannel channel;

    private static final class NoMember extends Exception {
        private static final long serialVersionUID = 1L;

        final transient Refusal refusal;

        NoMember(Refusal refusal) {
            super(refusal.text(), null, false, false);
            this.refusal = refusal;
        }
    }

    private interface Work {
        void run() throws NoMember, InterruptedException;
    }

    /// For the connection's thread.
    ForwardedCall(Forwarder forwarder, ClientRelay relay, String method, GrpcCaller caller) {
        this.forwarder = forwarder;
        this.relay = relay;
        this.method = method;
        this.caller = caller;
        this.metadata = ForwardedMetadata.of(caller, forwarder.name());
        this.guard = method.equals(KeepAliveGuard.METHOD) ? Optional.of(new KeepAliveGuard()) : Optional.empty();
        forwarder.meters().received("POST");
    }

    /// Completes when the response begins.
    CompletionStage<GrpcReply<Outgoing>> unary(ByteString request) {
        CompletableFuture<GrpcReply<Outgoing>> reply = new CompletableFuture<>();
        start(() -> reply.complete(exchange(request)), refusal -> reply.complete(new GrpcReply.Refused<>(refusal)));
        return reply;
    }

    Stream<BytesValue> stream(Stream.Answers<BytesValue> answers) {
        CompletableFuture<Optional<RelayedCall>> opened = new CompletableFuture<>();
        start(
                () -> {
                    RelayedCall call = open(false);
                    opened.complete(Optional.of(call));
                    countHandled();
                    guard.ifPresent(keepAlives -> abandonIfLate(call, keepAlives));
                    pass(call, answers);
                },
                refusal -> {
                    opened.complete(Optional.empty());
                    if (refusal.code() == Code.UNAVAILABLE) {
                        answers.abort(refusal.text());
                    } else {
                        answers.finish(refusal);
                    }
                });
        return new Stream<>() {
            @Override
            public CompletionStage<Void> take(BytesValue message) {
                guard.ifPresent(KeepAliveGuard::requested);
                return opened.thenAcceptAsync(
                        call -> call.ifPresent(open -> send(open, message.getValue())), Thread::startVirtualThread);
            }

            @Override
            public void halfClosed() {
                var _ = opened.thenAccept(call -> call.ifPresent(RelayedCall::halfClose));
            }
        };
    }

    private void start(Work work, Consumer<Refusal> failed) {
        Thread thread = Thread.startVirtualThread(() -> {
            try {
                work.run();
            } catch (NoMember e) {
                failed.accept(e.refusal);
            } catch (InterruptedException e) {
                failed.accept(ENDED);
            } catch (RuntimeException e) {
                failed.accept(new Refusal(Code.INTERNAL, "proxy: " + Reason.of(e)));
            }
        });
        caller.ended().thenRun(thread::interrupt);
    }

    private GrpcReply<Outgoing> exchange(ByteString request) throws NoMember, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            RelayedCall call = open(true);
            Optional<Outgoing.Sliced> response;
            try {
                call.send(request, true);
                response = call.next();
            } catch (InterruptedException e) {
                // The deadline may have passed because the member is stalled or cut off.
                if (!PortCalls.waitsForOthers(method)) {
                    doubtMember();
                }
                throw e;
            }
            if (response.isPresent()) {
                countHandled();
                return GrpcReply.of(response.get());
            }
            Refusal refusal = failure(call).orElse(new Refusal(Code.INTERNAL, "the call ended without a response"));
            if (refusal.code() != Code.UNAVAILABLE || !GatewayPaths.isReadMethod(method) || attempt == ATTEMPTS) {
                countHandled();
                return new GrpcReply.Refused<>(refusal);
            }
        }
    }

    private void pass(RelayedCall call, Stream.Answers<BytesValue> answers) throws InterruptedException {
        Semaphore ready = new Semaphore(0);
        answers.onReady(ready::release);
        for (Optional<Outgoing.Sliced> next = call.next(); next.isPresent(); next = call.next()) {
            guard.ifPresent(KeepAliveGuard::responded);
            ready.drainPermits();
            while (!answers.isReady()) {
                ready.acquire();
            }
            answers.sendSliced(next.get());
        }
        answers.finish(abandoned ? ABANDONED : failure(call).orElse(null));
    }

    private void abandonIfLate(RelayedCall call, KeepAliveGuard keepAlives) {
        RelayChannel used = Objects.requireNonNull(channel);
        start(
                () -> {
                    keepAlives.awaitBetterMember(relay, used, metadata.identity());
                    abandoned = true;
                    call.close();
                },
                _ -> {});
    }

    private RelayedCall open(boolean unary) throws NoMember, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            RelayChannel chosen =
                    switch (relay.member(metadata.identity())) {
                        case MemberChoice.Found found -> found.channel();
                        case MemberChoice.Refused refused -> throw new NoMember(refused.refusal());
                    };
            channel = chosen;
            RelayedCall call = chosen.open(method, metadata.all(), unary, caller.responseMemory());
            caller.ended().thenRun(call::close);
            if (!call.isUnsent() || attempt == ATTEMPTS) {
                return call;
            }
        }
    }

    private Optional<Refusal> failure(RelayedCall call) {
        Optional<Refusal> failure = call.failure();
        if (failure.isPresent() && failure.get().code() == Code.UNAVAILABLE) {
            doubtMember();
        }
        return failure;
    }

    private void doubtMember() {
        if (channel != null) {
            relay.doubt(channel);
        }
    }

    // To HTTP, a gRPC call is a POST with the status 200.
    private void countHandled() {
        forwarder.meters().handled("POST", 200, System.nanoTime() - began);
    }

    private static void send(RelayedCall call, ByteString request) {
        try {
            call.send(request, false);
        } catch (InterruptedException e) {
            // No request can follow a part of one.
            call.close();
        }
    }
}
