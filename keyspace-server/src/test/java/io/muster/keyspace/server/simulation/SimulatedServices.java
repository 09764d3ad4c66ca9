package io.muster.keyspace.server.simulation;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.api.v3.MemberServices;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.member.Member;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The v3 services of one simulated process.
final class SimulatedServices {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    private final MemberServices services;

    SimulatedServices(Member member, Scheduler process, Consumer<Throwable> onFault) {
        List<EventLoop> readers = List.of(process.newLoop("v3 reader", onFault), process.newLoop("v3 reader", onFault));
        readers.forEach(EventLoop::start);
        services = new MemberServices(new V3Context(
                member,
                member.v3(),
                settings(),
                process,
                task -> readers.get(Math.floorMod(process.random(), readers.size()))
                        .execute(task),
                new CompositeMeterRegistry()));
        EventLoop ticks = process.newLoop("v3 timers", onFault);
        ticks.repeat(services::tick, TICK);
        ticks.start();
    }

    /// Sends a request to the method that takes its type. A stream is closed after its first response.
    void call(Message request, Consumer<Result<? extends Message>> outcome) {
        V3Method<?, ?> method = methodFor(request);
        if (method instanceof V3Method.Unary<?, ?> unary) {
            var _ = call(unary, request).thenAccept(outcome);
            return;
        }
        SimulatedCall call = open(request, outcome);
        call.request(request);
        call.halfClose();
    }

    @SuppressWarnings("unchecked") // the method was chosen by the type of the request
    private <Q extends Message, A extends Message> CompletableFuture<Result<A>> call(
            V3Method.Unary<Q, A> method, Message request) {
        return services.dispatcher()
                .call(method, (Q) request, new SimulatedCall(_ -> {}))
                .thenApply(result -> result.map(V3Reply::takeWhole));
    }

    /// Opens a stream for requests of the same type as this one.
    @SuppressWarnings("unchecked") // as above
    SimulatedCall open(Message example, Consumer<Result<? extends Message>> responses) {
        SimulatedCall call = new SimulatedCall(responses);
        call.opened(services.dispatcher().open((V3Method.Streaming<Message, Message>) methodFor(example), call, call));
        return call;
    }

    private V3Method<?, ?> methodFor(Message request) {
        return services.dispatcher().methods().stream()
                .filter(method -> method.request().getClass() == request.getClass())
                .findFirst()
                .orElseThrow();
    }

    private static V3Settings settings() {
        V3Settings usual = V3Settings.DEFAULT;
        return new V3Settings(
                true,
                usual.gateway(),
                usual.maxRequestBytes(),
                usual.maxTxnOps(),
                usual.maxConcurrentStreams(),
                usual.keepalive(),
                usual.quotaBytes(),
                usual.autoCompaction(),
                PROGRESS_INTERVAL,
                usual.maxLearners(),
                usual.authToken(),
                usual.authTokenTtl(),
                usual.bcryptCost(),
                usual.minLeaseTtl(),
                usual.extensiveMetrics());
    }
}
