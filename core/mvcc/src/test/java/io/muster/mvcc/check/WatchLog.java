package io.muster.mvcc.check;

import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The watches of one stream, and all responses to them. One thread may add while another reads.
///
/// @param watches each with its own `watch_id`, which is not 0
public record WatchLog(String name, List<WatchCreateRequest> watches, Queue<Received> responses) {
    /// The `watch_id` of a response to a progress request.
    static final long ALL_WATCHES = -1;

    /// A response with the time of its arrival.
    public record Received(long time, WatchResponse response) {}

    WatchLog(String name, List<WatchCreateRequest> watches) {
        this(name, watches, new ConcurrentLinkedQueue<>());
    }

    /// The requests that create the watches.
    public List<WatchRequest> requests() {
        return watches.stream()
                .map(watch -> WatchRequest.newBuilder().setCreateRequest(watch).build())
                .toList();
    }
}
