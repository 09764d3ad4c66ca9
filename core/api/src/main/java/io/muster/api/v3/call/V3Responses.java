package io.muster.api.v3.call;

import io.muster.mvcc.api.V3Error;

/// The way back to the client of a streaming call. May be used from any thread.
public interface V3Responses<A> {
    /// Queues a message. A client with too many unsent bytes loses its call, so check [#isReady] before bulk data.
    void send(A message);

    /// Whether the client has taken nearly all queued messages.
    boolean isReady();

    /// Sets the task that runs, on any thread, whenever [#isReady] has become true again. It must not block.
    void onReady(Runnable task);

    /// Ends the call after the queued messages.
    void complete();

    /// Ends the call with an error.
    void fail(V3Error error);
}
