package io.muster.api.v3.watch;

import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.events.EventRuns;
import io.muster.mvcc.events.Interest;
import io.muster.mvcc.kv.StoredEvent;
import java.util.ArrayList;
import java.util.List;

/// Events of which only the places and sizes are known. The transport reads them from a view while it sends them, so
/// they may have any size. A reader adds them, and then passes the batch to the loop.
final class StoredEvents implements EventBatch {
    private final SharedView view;
    private final Interest interest;
    private final long maxBytes;
    private final List<EventRuns> responses = new ArrayList<>(1);

    /// @param maxBytes the size of a fragment
    StoredEvents(SharedView view, Interest interest, long maxBytes) {
        this.view = view;
        this.interest = interest;
        this.maxBytes = maxBytes;
    }

    /// Adds the next event that the interest wants.
    ///
    /// @param row counts the rows of the scan
    void add(StoredEvent event, long row, long encodedBytes) {
        long bytes = Outline.elementBytes(WatchResponse.EVENTS_FIELD_NUMBER, encodedBytes);
        if (responses.isEmpty() || responses.getLast().encodedBytes() + bytes >= maxBytes) {
            responses.add(new EventRuns());
        }
        responses.getLast().add(event, row, bytes);
    }

    long firstRevision() {
        return responses.getFirst().firstRevision();
    }

    @Override
    public int responses() {
        return responses.size();
    }

    @Override
    public long events(int response) {
        return responses.get(response).events();
    }

    @Override
    public long heapBytes() {
        return responses.stream().mapToLong(EventRuns::heapBytes).sum();
    }

    @Override
    public V3Reply<WatchResponse> reply(int response, WatchResponse.Builder head) {
        return view.reply(responses.get(response).outline(head.build(), view.view(), interest));
    }

    @Override
    public void retain() {
        var _ = view.retain();
    }

    @Override
    public void release() {
        view.close();
    }
}
