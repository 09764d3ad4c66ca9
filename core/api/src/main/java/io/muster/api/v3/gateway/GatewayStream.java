package io.muster.api.v3.gateway;

import com.google.protobuf.Message;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.api.v3.port.PortCalls;
import io.muster.common.admission.Allowance;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.V3Error;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A streaming call of the gateway. Its thread works through one queue, so the next request is passed on only after
/// the earlier responses have been sent.
final class GatewayStream<A extends Message> implements V3Responses<A> {
    private static final long READY_BYTES = 64 << 10;

    // The objects around a queued message.
    private static final int OVERHEAD_BYTES = 384;

    private final PortCalls calls;
    private final Allowance memory;
    private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>();
    private volatile @Nullable Runnable whenReady;

    // Guarded by this.
    private long unsentBytes;
    private boolean congested;
    private boolean ended;

    private sealed interface Step {
        /// @param held what it takes of the allowance
        record Send(V3Reply<?> reply, long held) implements Step {}

        record NextRequest() implements Step {}

        record Pass(Runnable task) implements Step {}

        record End(@Nullable V3Error error) implements Step {}
    }

    /// Sends a response, and blocks until the client has taken it.
    interface Output {
        void send(ResponseText text, long length) throws IOException;
    }

    GatewayStream(PortCalls calls, Allowance memory) {
        this.calls = calls;
        this.memory = memory;
        memory.leaveSpare();
        steps.add(new Step.NextRequest());
    }

    /// Runs the call.
    ///
    /// @param input the next request; empty after the last
    /// @return the error that has ended the call; null for none
    <Q> @Nullable V3Error run(V3Requests<Q> requests, Supplier<CompletableFuture<Optional<Q>>> input, Output output)
            throws IOException, InterruptedException {
        try {
            return serve(requests, input, output);
        } finally {
            end(null);
            for (Step step : steps) {
                if (step instanceof Step.Send unsent) {
                    unsent.reply().release().run();
                }
            }
        }
    }

    private <Q> @Nullable V3Error serve(
            V3Requests<Q> requests, Supplier<CompletableFuture<Optional<Q>>> input, Output output)
            throws IOException, InterruptedException {
        while (true) {
            switch (steps.take()) {
                case Step.Send send -> {
                    try (ResponseText text = new ResponseText(send.reply(), calls, memory)) {
                        long length;
                        try {
                            length = text.length();
                        } catch (ResponseText.Unreadable e) {
                            return e.error;
                        }
                        output.send(text, length);
                    }
                    sent(send);
                }
                case Step.NextRequest _ -> {
                    var _ = input.get().thenAccept(request -> steps.add(new Step.Pass(() -> pass(request, requests))));
                }
                case Step.Pass pass -> pass.task().run();
                case Step.End end -> {
                    return end.error();
                }
            }
        }
    }

    @Override
    public synchronized void send(V3Reply<A> reply) {
        Outline<A> outline = reply.outline();
        // A whole message is kept together with its text.
        long held = outline instanceof Outline.Whole<A> ? OVERHEAD_BYTES + 3 * outline.size() : outline.heapBytes();
        if (ended || !memory.grow(held)) {
            reply.release().run();
            fail(new V3Error(V3Error.Code.UNAVAILABLE, memory.refusal()));
            return;
        }
        unsentBytes += OVERHEAD_BYTES + outline.size();
        steps.add(new Step.Send(reply, held));
        var _ = isReady();
    }

    // While memory is short, a stream has one message at a time.
    @Override
    public synchronized boolean isReady() {
        boolean ready = !ended
                && (unsentBytes == 0 || (unsentBytes < READY_BYTES && memory.hasPlentyFor(Allowance.FREE_BYTES)));
        congested |= !ready;
        return ready;
    }

    @Override
    public void onReady(Runnable task) {
        whenReady = task;
    }

    @Override
    public void complete() {
        end(null);
    }

    @Override
    public void fail(V3Error error) {
        end(error);
    }

    private <Q> void pass(Optional<Q> request, V3Requests<Q> requests) {
        if (request.isEmpty()) {
            requests.halfClosed();
            return;
        }
        var _ = requests.take(request.get()).whenComplete((_, fault) -> {
            if (fault == null) {
                steps.add(new Step.NextRequest());
            } else {
                fail(new V3Error(V3Error.Code.INTERNAL, fault.toString()));
            }
        });
    }

    private synchronized void end(@Nullable V3Error error) {
        if (!ended) {
            ended = true;
            steps.add(new Step.End(error));
        }
    }

    private void sent(Step.Send send) {
        synchronized (this) {
            memory.shrink(send.held());
            unsentBytes -= OVERHEAD_BYTES + send.reply().outline().size();
            if (!congested || !isReady()) {
                return;
            }
            congested = false;
        }
        Runnable task = whenReady;
        if (task != null) {
            task.run();
        }
    }
}
