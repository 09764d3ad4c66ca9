package io.muster.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.function.BiFunction;

/// A call with a stream both ways.
final class StreamCall<Q, A extends MessageLite> extends ServerCall.Listener<Q> implements Stream.Answers<A> {
    // What may wait for a client that does not read.
    private static final long UNREAD_BYTES_MAX = 1 << 20;

    private final ServerCall<Q, A> call;
    private final Stream<Q> stream;

    // Guarded by this.
    private boolean begun;
    private boolean ended;
    private long unreadBytes;

    StreamCall(ServerCall<Q, A> call, GrpcCaller caller, BiFunction<Stream.Answers<A>, GrpcCaller, Stream<Q>> server) {
        this.call = call;
        this.stream = server.apply(this, caller);
        call.request(1);
    }

    @Override
    public void onMessage(Q message) {
        var _ = stream.take(message).thenRun(() -> call.request(1));
    }

    @Override
    public synchronized void onReady() {
        unreadBytes = 0;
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
        if (!call.isReady()) {
            unreadBytes += message.getSerializedSize();
        }
        if (unreadBytes > UNREAD_BYTES_MAX) {
            refuse(new Refusal(
                    Code.RESOURCE_EXHAUSTED,
                    "more than " + UNREAD_BYTES_MAX
                            + " bytes wait for this client; read what arrives, and call again"));
            return;
        }
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(message);
    }

    private synchronized void refuse(Refusal refusal) {
        if (!ended) {
            ended = true;
            Calls.refuse(call, refusal);
        }
    }

    private void end() {
        synchronized (this) {
            ended = true;
        }
        stream.close();
    }
}
