package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.muster.common.admission.Allowance;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A call with a stream both ways.
///
/// It writes one batch of small messages, or one large message, at a time. Each counts against the response budget
/// until the socket has accepted it.
final class StreamCall<Q extends MessageLite, A extends MessageLite> extends ServerCall.Listener<EncodedRequest<Q>>
        implements Stream.Answers<A>, Calls.Working {
    // What may wait for a client of a strict port, in addition to the batch that is being sent.
    private static final long WAITING_BYTES_MAX = 1 << 20;

    private final ServerCall<?, ?> call;
    private final GrpcPort.Limits limits;
    private final Allowance output;
    private final StreamGuard guard;
    private final MessageIntake intake;
    private final StreamWriter writer;
    private final int id;
    private final Stream<Q> stream;
    private volatile @Nullable Runnable whenReady;

    // For the connection's thread.
    private CompletionStage<?> taken = CompletableFuture.completedFuture(null);
    private boolean begun;

    // Guarded by this.
    private final ResponseQueue waiting;
    private ResponseQueue.@Nullable Step writing;
    private boolean congested;
    private boolean scheduled;
    private boolean ended;
    private boolean closed;
    private @Nullable Runnable closing;

    StreamCall(
            ServerCall<?, ?> call,
            GrpcCaller caller,
            StreamGuard guard,
            GrpcPort.Limits limits,
            BiFunction<Stream.Answers<A>, GrpcCaller, Stream<Q>> server) {
        this.call = call;
        this.limits = limits;
        this.output = caller.responseMemory();
        if (!limits.policy().strict()) {
            output.leaveSpare();
        }
        this.waiting = new ResponseQueue(output);
        this.guard = guard;
        this.intake = guard.intake();
        this.writer = guard.writer();
        this.id = guard.newestStream();
        this.stream = server.apply(this, caller);
        intake.request(call);
    }

    @Override
    public void onMessage(EncodedRequest<Q> encoded) {
        CompletionStage<Boolean> stage = intake.serve(encoded, stream::take, this::refuseAfterPause);
        taken = stage;
        var _ = stage.whenComplete((served, fault) -> {
            if (fault != null) {
                abort(fault.toString());
            } else if (served) {
                guard.run(() -> intake.request(call));
            }
        });
    }

    @Override
    public CompletionStage<?> served() {
        return taken;
    }

    // gRPC reports this as soon as it has delivered the last message.
    @Override
    public void onHalfClose() {
        var _ = taken.thenRun(() -> {
            if (!hasEnded()) {
                stream.halfClosed();
            }
        });
    }

    @Override
    public void onCancel() {
        end();
    }

    @Override
    public void onComplete() {
        end();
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
        closing = () -> Calls.end(call, refusal);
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

    // A status follows a batch in gRPC's own queue, but must wait for the last slice of a message.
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
            if (!waiting.isEmpty() && !sendHeaders()) {
                writer.schedule(this::write);
                return;
            }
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
            case ResponseQueue.Step.Batch batch -> writer.write(id, batch.messages(), () -> written(batch.bytes()));
            case ResponseQueue.Step.Slices slices ->
                new SliceSender(slices.message(), writer, id, output, this::sliced).sendNext();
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

    /// Whether messages may follow. gRPC's library writes the headers in a later task.
    private boolean sendHeaders() {
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
        }
        return !writer.awaitsHeaders(id);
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
            closing = () -> Calls.refuse(call, refusal);
            scheduleWrite();
        }
    }

    private void end() {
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
