package io.muster.api.v3.watch;

import com.google.protobuf.CodedOutputStream;
import io.muster.api.v3.call.V3Reply;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Events in memory. They are encoded once, and count once against the member's limit while anybody holds them.
final class LoadedEvents implements EventBatch {
    /// A response with this much fits the memory that every call has for itself, and is not worth sharing.
    private static final int SMALL_BYTES = 320;

    /// The names and the punctuation of an event in JSON.
    private static final int JSON_EVENT_BYTES = 128;

    private final List<Event> events;
    private final WatchUsage usage;
    private final long heapBytes;
    private final boolean small;
    private final long charge;
    private final List<Part> parts = new ArrayList<>(1);
    private final AtomicInteger holders = new AtomicInteger();

    /// @param events at least one
    /// @param maxBytes the size of a fragment
    LoadedEvents(List<Event> events, long maxBytes, WatchUsage usage) {
        this.events = events;
        this.usage = usage;
        this.heapBytes = RevisionInbox.bytes(events);
        long total = 0;
        long size = 0;
        int first = 0;
        for (int i = 0; i < events.size(); i++) {
            int bytes = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, events.get(i));
            if (size > 0 && size + bytes >= maxBytes) {
                addPart(first, i);
                first = i;
                size = 0;
            }
            size += bytes;
            total += bytes;
        }
        this.small = total <= SMALL_BYTES;
        if (!small) {
            addPart(first, events.size());
        }
        // The objects, protobuf, and JSON with its base64.
        this.charge = heapBytes + (small ? 0 : total + total * 4 / 3 + (long) JSON_EVENT_BYTES * events.size());
    }

    long firstRevision() {
        return V3Watch.revision(events.getFirst());
    }

    /// Whether a ready transport takes it without the member's memory for watches.
    boolean isSmall() {
        return small;
    }

    /// What one more holder adds to that memory.
    long addedBytes() {
        return holders.get() > 0 ? 0 : charge;
    }

    @Override
    public int responses() {
        return small ? 1 : parts.size();
    }

    @Override
    public long events(int response) {
        return small ? events.size() : ((WatchResponse) parts.get(response).message()).getEventsCount();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public V3Reply<WatchResponse> reply(int response, WatchResponse.Builder head) {
        if (small) {
            return V3Reply.of(head.addAllEvents(events).build());
        }
        retain();
        return new V3Reply<>(
                new Outline.Shared<>(head.build(), WatchResponse.EVENTS_FIELD_NUMBER, parts.get(response)),
                this::release);
    }

    @Override
    public void retain() {
        if (holders.getAndIncrement() == 0) {
            usage.heldBytes.addAndGet(charge);
        }
    }

    @Override
    public void release() {
        if (holders.decrementAndGet() == 0) {
            usage.heldBytes.addAndGet(-charge);
        }
    }

    private void addPart(int from, int to) {
        parts.add(new Part(WatchResponse.newBuilder()
                .addAllEvents(events.subList(from, to))
                .build()));
    }
}
