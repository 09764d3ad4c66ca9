package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.v3.WatchResponse;

/// The events of whole revisions for the watches of one [Interest]: one response for each, or its fragments.
sealed interface EventBatch permits LoadedEvents, StoredEvents {
    /// The number of responses; at least one.
    int responses();

    /// The number of events in a response.
    long events(int response);

    /// About the heap that it keeps alive.
    long heapBytes();

    /// A response for one watch, which holds this batch until it is released.
    V3Reply<WatchResponse> reply(int response, WatchResponse.Builder head);

    /// Holds the memory or the view of the events until [#release].
    void retain();

    /// May be called from any thread.
    void release();
}
