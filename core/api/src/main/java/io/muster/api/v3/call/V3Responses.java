package io.muster.api.v3.call;

import com.google.protobuf.Message;
import io.muster.mvcc.api.V3Error;

/// The way back to the client of a streaming call. May be used from any thread.
public interface V3Responses<A extends Message> {
    /// Queues a small message. It counts against a budget, and a call that exceeds it is ended, so check [#isReady]
    /// before bulk data.
    default void send(A message) {
        send(V3Reply.of(message));
    }

    /// Queues a reply, and releases it once it is sent or dropped. Unless it is an [io.muster.mvcc.api.Outline.Whole],
    /// it may have any size, and takes almost no memory of this call.
    void send(V3Reply<A> reply);

    /// Whether the client has taken nearly all queued messages.
    boolean isReady();

    /// Sets the task that runs, on any thread, whenever [#isReady] has become true again. It must not block.
    void onReady(Runnable task);

    /// Ends the call after the queued messages.
    void complete();

    /// Ends the call with an error.
    void fail(V3Error error);
}
