package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// A call with a stream both ways.
///
/// gRPC reports only that it has sent everything. So it gets the messages in batches, and each batch counts against
/// the response budget until then.
final class StreamCall<Q extends MessageLite, A extends MessageLite> extends ServerCall.Listener<Optional<Q>>
        implements Stream.Answers<A> {
    // What may wait for a client that does not read, in addition to the batch that is being sent.
    private static final long WAITING_BYTES_MAX = 1 << 20;

    // The objects around a queued message.
    private static final int OVERHEAD_BYTES = 384;

    private final ServerCall<?, A> call;
    private final GrpcPort.Limits limits;
    private final Allowance output;
    private final Stream<Q> stream;

    // Guarded by this.
    private List<A> waiting = new ArrayList<>();
    private long waitingBytes;
    private long batchBytes;
    private boolean begun;
    private boolean ended;

    StreamCall(
            ServerCall<?, A> call,
            GrpcCaller caller,
            GrpcPort.Limits limits,
            BiFunction<Stream.Answers<A>, GrpcCaller, Stream<Q>> server) {
        this.call = call;
        this.limits = limits;
        this.output = new Allowance(limits.responseBytes());
        call.setOnReadyThreshold(1);
        this.stream = server.apply(this, caller);
        call.request(1);
    }

    @Override
    public void onMessage(Optional<Q> parsed) {
        if (parsed.isEmpty()) {
            refuse(new Refusal(Code.INVALID_ARGUMENT, Calls.MALFORMED));
            return;
        }
        Q message = parsed.get();
        Allowance input = new Allowance(limits.bodyBytes());
        if (!input.grow(message.getSerializedSize())) {
            abort(input.refusal());
            return;
        }
        var _ = stream.take(message).whenComplete((_, fault) -> {
            input.close();
            if (fault == null) {
                call.request(1);
            } else {
                abort(fault.toString());
            }
        });
    }

    @Override
    public synchronized void onReady() {
        if (!call.isReady()) {
            return;
        }
        output.shrink(batchBytes);
        batchBytes = 0;
        if (waiting.isEmpty()) {
            return;
        }
        List<A> batch = waiting;
        waiting = new ArrayList<>();
        batchBytes = waitingBytes + (long) OVERHEAD_BYTES * batch.size();
        waitingBytes = 0;
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
        }
        batch.forEach(call::sendMessage);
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
        if (waitingBytes > WAITING_BYTES_MAX) {
            abort("more than " + WAITING_BYTES_MAX + " bytes wait for this client; read what arrives, and call again");
        } else if (!output.grow((long) message.getSerializedSize() + OVERHEAD_BYTES)) {
            abort(output.refusal());
        } else {
            waiting.add(message);
            waitingBytes += message.getSerializedSize();
            onReady();
        }
    }

    @Override
    public void abort(String reason) {
        refuse(new Refusal(Code.UNAVAILABLE, reason));
    }

    private synchronized void refuse(Refusal refusal) {
        if (!ended) {
            dropWaiting();
            Calls.afterPause(() -> Calls.refuse(call, refusal));
        }
    }

    private synchronized void dropWaiting() {
        ended = true;
        output.shrink(waitingBytes + (long) OVERHEAD_BYTES * waiting.size());
        waiting = List.of();
        waitingBytes = 0;
    }

    private void end() {
        dropWaiting();
        output.close();
        stream.close();
    }
}
