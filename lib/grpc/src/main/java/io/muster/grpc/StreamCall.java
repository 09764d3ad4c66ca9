package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.muster.common.admission.Allowance;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A call with a stream both ways.
///
/// It writes one batch of small messages, or one large message, at a time. Each counts against the response budget
/// until the socket has accepted it.
final class StreamCall<Q extends MessageLite, A extends MessageLite> implements Stream.Answers<A>, Calls.Working {
    // What may wait for a client of a strict port, in addition to the batch that is being sent.
    private static final long WAITING_BYTES_MAX = 1 << 20;

    private final Method<Q, A> method;
    private final EncodedRequest.Decoder decoder;
    private final GrpcPort.Limits limits;
    private final Allowance output;
    private final MessageIntake intake;
    private final StreamWriter writer;
    private final CallResponse response;
    private final Stream<Q> stream;
    private volatile @Nullable Runnable whenReady;

    // For the connection's thread.
    private CompletionStage<?> taken = CompletableFuture.completedFuture(null);

    // Guarded by this.
    private final ResponseQueue waiting;
    private ResponseQueue.@Nullable Step writing;
    private boolean congested;
    private boolean scheduled;
    private boolean ended;
    private boolean closed;
    private @Nullable Runnable closing;

    StreamCall(
            Services.Streaming<Q, A> offer,
            GrpcCaller caller,
            StreamUsage input,
            EncodedRequest.Decoder decoder,
            GrpcPort.Limits limits) {
        this.method = offer.method();
        this.decoder = decoder;
        this.limits = limits;
        this.output = caller.responseMemory();
        if (!limits.policy().strict()) {
            output.leaveSpare();
        }
        this.waiting = new ResponseQueue(output);
        this.intake = input.intake();
        this.response = input.response();
        this.writer = response.writer();
        this.stream = offer.server().apply(this, caller);
    }

    @Override
    public void onMessage(ArrivedFrames.Message message) {
        EncodedRequest<Q> encoded = decoder.read(method, message);
        CompletionStage<Boolean> stage = intake.serve(encoded, stream::take, this::refuseAfterPause);
        taken = stage;
        var _ = stage.whenComplete((served, fault) -> {
            if (fault != null) {
                abort(fault.toString());
            } else if (served) {
                writer.run(intake::request);
            }
        });
    }

    @Override
    public CompletionStage<?> served() {
        return taken;
    }

    // The last message may not be served yet.
    @Override
    public void onHalfClose() {
        var _ = taken.thenRun(() -> {
            if (!hasEnded()) {
                stream.halfClosed();
            }
        });
    }

    @Override
    public synchronized void send(A message) {
        if (ended) {
            return;
        }
        if (limits.policy().strict() && waiting.bytes() > WAITING_BYTES_MAX) {
            abort("more than " + WAITING_BYTES_MAX + " bytes wait for this client; read what arrives, and call again");
        } else if (waiting.add(message)) {
            queued();
        } else {
            abort(output.refusal());
        }
    }

    @Override
    public synchronized void sendSliced(Outgoing.Sliced message) {
        if (ended) {
            message.close();
        } else {
            waiting.add(message);
            queued();
        }
    }

    // While memory is short, a stream has one message at a time.
    @Override
    public synchronized boolean isReady() {
        long unsent = waiting.bytes()
                + switch (writing) {
                    case null -> 0;
                    case ResponseQueue.Step.Batch batch -> batch.bytes();
                    case ResponseQueue.Step.Slices _ -> ResponseQueue.READY_BYTES;
                };
        boolean ready = !ended
                && (unsent == 0 || (unsent < ResponseQueue.READY_BYTES && output.hasPlentyFor(Allowance.FREE_BYTES)));
        congested |= !ready;
        return ready;
    }

    @Override
    public synchronized boolean mustRead() {
        return ResponseQueue.needsDisk(writing) || waiting.needsDisk();
    }

    @Override
    public void onReady(Runnable task) {
        whenReady = task;
    }

    @Override
    public synchronized void finish(@Nullable Refusal refusal) {
        if (ended) {
            return;
        }
        ended = true;
        closing = () -> response.close(refusal);
        scheduleWrite();
    }

    @Override
    public void abort(String reason) {
        refuseAfterPause(new Refusal(Code.UNAVAILABLE, reason));
    }

    private synchronized void queued() {
        var _ = isReady();
        scheduleWrite();
    }

    // A status follows a batch in Netty's own queue, but must wait for the last slice of a message.
    private synchronized void scheduleWrite() {
        boolean due = writing == null
                ? closing != null || !waiting.isEmpty()
                : closing != null && waiting.isEmpty() && writing instanceof ResponseQueue.Step.Batch;
        if (due && !scheduled) {
            scheduled = true;
            writer.schedule(this::write);
        }
    }

    private void write() {
        ResponseQueue.Step step = null;
        Runnable close = null;
        synchronized (this) {
            scheduled = false;
            if (writing == null) {
                step = waiting.poll();
                writing = step;
            }
            if (waiting.isEmpty() && !(writing instanceof ResponseQueue.Step.Slices)) {
                close = closing;
                closed |= close != null;
                closing = null;
            }
        }
        switch (step) {
            case null -> {}
            case ResponseQueue.Step.Batch batch -> {
                if (response.begin()) {
                    writer.write(response.stream(), batch.messages(), () -> written(batch.bytes()));
                } else {
                    written(batch.bytes());
                }
            }
            case ResponseQueue.Step.Slices slices ->
                new SliceSender(slices.message(), response, output, this::sliced).sendNext();
        }
        if (close != null) {
            close.run();
        }
    }

    // Nothing may follow an incomplete message, and the call must not end with success.
    private void sliced(Optional<Refusal> failure) {
        failure.ifPresent(refusal -> {
            synchronized (this) {
                dropWaiting();
                closeWith(refusal);
            }
        });
        written(0);
    }

    private void written(long bytes) {
        synchronized (this) {
            output.shrink(bytes);
            writing = null;
            scheduleWrite();
            if (!congested || !isReady()) {
                return;
            }
            congested = false;
        }
        // Not under the lock, because the task's owner calls send under a lock of its own.
        Runnable task = whenReady;
        if (task != null) {
            task.run();
        }
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    // Also replaces a status that is not sent yet: etcd reads a request before it checks the caller.
    @Override
    public synchronized void refuse(Refusal refusal) {
        if (refusal.code() == Code.UNAVAILABLE) {
            refuseAfterPause(refusal);
        } else if (!ended || closing != null) {
            dropWaiting();
            closeWith(refusal);
        }
    }

    private synchronized void refuseAfterPause(Refusal refusal) {
        if (!ended) {
            dropWaiting();
            Calls.afterPause(() -> closeWith(refusal));
        }
    }

    private synchronized void dropWaiting() {
        ended = true;
        closing = null;
        waiting.clear();
    }

    private synchronized void closeWith(Refusal refusal) {
        if (!closed) {
            closing = () -> response.close(refusal);
            scheduleWrite();
        }
    }

    @Override
    public void onEnd() {
        synchronized (this) {
            dropWaiting();
            closed = true;
            if (writing instanceof ResponseQueue.Step.Slices slices) {
                slices.message().close();
            }
        }
        output.close();
        stream.close();
    }
}
