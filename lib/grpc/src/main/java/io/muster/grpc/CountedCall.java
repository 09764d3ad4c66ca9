package io.muster.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.IntConsumer;

/// A call whose outcome somebody wants to know.
final class CountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    // Of a call that its client left before it was answered.
    private volatile int outcome = Status.Code.CANCELLED.value();

    CountedCall(ServerCall<Q, A> call) {
        super(call);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        outcome = status.getCode().value();
        super.close(status, trailers);
    }

    /// Tells the outcome when the call is over.
    ServerCall.Listener<Q> telling(IntConsumer end, ServerCall.Listener<Q> served) {
        return new SimpleForwardingServerCallListener<>(served) {
            // One of these two comes, once.
            @Override
            public void onComplete() {
                end.accept(outcome);
                super.onComplete();
            }

            @Override
            public void onCancel() {
                end.accept(outcome);
                super.onCancel();
            }
        };
    }
}
