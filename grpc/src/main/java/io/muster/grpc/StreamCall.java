package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.muster.admission.Allowance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A call with a stream both ways.
///
/// gRPC reports only that it has sent everything. So it gets the messages in batches, and each batch counts against
/// the response budget until then.
final class StreamCall<Q extends MessageLite, A extends MessageLite>
        extends ServerCall.Listener<Optional<EncodedRequest<Q>>> implements Stream.Answers<A>, Calls.Working {
    // What may wait for a client of a strict port, in addition to the batch that is being sent.
    private static final long WAITING_BYTES_MAX = 1 << 20;

    private static final long READY_BYTES = 64 << 10;

    // The objects around a queued message.
    private static final int OVERHEAD_BYTES = 384;

    private final ServerCall<?, A> call;
    private final GrpcPort.Limits limits;
    private final Allowance output;
    private final Stream<Q> stream;
    private volatile @Nullable Runnable whenReady;

    // For the connection's thread.
    private CompletionStage<?> taken = CompletableFuture.completedFuture(null);

    // Guarded by this.
    private List<A> waiting = new ArrayList<>();
    private long waitingBytes;
    private long batchBytes;
    private boolean congested;
    private boolean begun;
    private boolean ended;

    StreamCall(
            ServerCall<?, A> call,
            GrpcCaller caller,
            GrpcPort.Limits limits,
            BiFunction<Stream.Answers<A>, GrpcCaller, Stream<Q>> server) {
        this.call = call;
        this.limits = limits;
        this.output = caller.responseMemory();
        if (!limits.policy().strict()) {
            output.leaveSpare();
        }
        call.setOnReadyThreshold(1);
        this.stream = server.apply(this, caller);
        call.request(1);
    }

    @Override
    public void onMessage(Optional<EncodedRequest<Q>> encoded) {
        if (encoded.isEmpty()) {
            refuse(new Refusal(Code.INVALID_ARGUMENT, Calls.MALFORMED));
            return;
        }
        Allowance input = new Allowance(limits.bodyBytes());
        if (!input.grow(encoded.get().heapBytes())) {
            abort(input.refusal());
            return;
        }
        Q message = encoded.get().parse();
        if (message == null) {
            input.close();
            refuse(new Refusal(Code.INVALID_ARGUMENT, Calls.MALFORMED));
            return;
        }
        CompletionStage<Void> stage = stream.take(message);
        taken = stage;
        var _ = stage.whenComplete((_, fault) -> {
            input.close();
            if (fault == null) {
                call.request(1);
            } else {
                abort(fault.toString());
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
    public void onReady() {
        synchronized (this) {
            sendIfDrained();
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
        // A message that cannot be encoded at once stays on the heap.
        long bytes = limits.policy().strict() || call.isReady()
                ? message.getSerializedSize()
                : MessageSize.heapBytes(message);
        if (limits.policy().strict() && waitingBytes > WAITING_BYTES_MAX) {
            abort("more than " + WAITING_BYTES_MAX + " bytes wait for this client; read what arrives, and call again");
        } else if (!output.grow(bytes + OVERHEAD_BYTES)) {
            abort(output.refusal());
        } else {
            waiting.add(message);
            waitingBytes += bytes;
            congested |= !isReady();
            sendIfDrained();
        }
    }

    @Override
    public synchronized boolean isReady() {
        return !ended && batchBytes + waitingMemory() < READY_BYTES;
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
        sendWaiting();
        if (refusal == null) {
            call.close(Status.OK, new Metadata());
        } else {
            Calls.refuse(call, refusal);
        }
    }

    @Override
    public void abort(String reason) {
        refuse(new Refusal(Code.UNAVAILABLE, reason));
    }

    private synchronized void sendIfDrained() {
        if (call.isReady()) {
            output.shrink(batchBytes);
            batchBytes = 0;
            sendWaiting();
        }
    }

    private synchronized void sendWaiting() {
        if (waiting.isEmpty()) {
            return;
        }
        List<A> batch = waiting;
        batchBytes += waitingMemory();
        waiting = new ArrayList<>();
        waitingBytes = 0;
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
        }
        batch.forEach(call::sendMessage);
    }

    private synchronized long waitingMemory() {
        return waitingBytes + (long) OVERHEAD_BYTES * waiting.size();
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    private synchronized void refuse(Refusal refusal) {
        if (!ended) {
            dropWaiting();
            Calls.afterPause(() -> Calls.refuse(call, refusal));
        }
    }

    private synchronized void dropWaiting() {
        ended = true;
        output.shrink(waitingMemory());
        waiting = List.of();
        waitingBytes = 0;
    }

    private void end() {
        dropWaiting();
        output.close();
        stream.close();
    }
}
