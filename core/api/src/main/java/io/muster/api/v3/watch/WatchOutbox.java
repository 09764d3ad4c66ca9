package io.muster.api.v3.watch;

import com.google.protobuf.CodedOutputStream;
import io.muster.api.v3.call.V3Responses;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.WatchResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The responses of one stream that its transport is not ready for. They leave in order, so progress never overtakes
/// events and nothing comes between fragments.
final class WatchOutbox {
    /// Enough for a burst, which would otherwise be read from the store again.
    private static final int MAX_BYTES = 1 << 20;

    /// The heap that a response takes besides its content.
    private static final int RESPONSE_BYTES = 128;

    /// What etcd adds to `--max-request-bytes` for the size of a fragment.
    private static final long FRAGMENT_ALLOWANCE = 512 << 10;

    private sealed interface Item {}

    private record Queued(WatchResponse response) implements Item {
        long bytes() {
            return RESPONSE_BYTES
                    + Math.max(response.getSerializedSize(), RevisionInbox.bytes(response.getEventsList()));
        }
    }

    private record Turn(Runnable task) implements Item {}

    private final V3Responses<WatchResponse> responses;
    private final WatchUsage usage;
    private final Queue<Item> items = new ArrayDeque<>(2);
    private final long fragmentBytes;
    private @Nullable Queue<Item> held;
    private long bytes;
    private boolean closed;

    WatchOutbox(V3Responses<WatchResponse> responses, WatchUsage usage, int maxRequestBytes) {
        this.responses = responses;
        this.usage = usage;
        this.fragmentBytes = maxRequestBytes + FRAGMENT_ALLOWANCE;
    }

    /// Whether the client has taken all earlier responses.
    private boolean isReady() {
        return held == null && items.isEmpty() && responses.isReady();
    }

    /// Whether more events may be sent.
    boolean hasRoom() {
        return (bytes < MAX_BYTES && usage.queuedBytes < usage.maxQueuedBytes) || isReady();
    }

    void send(WatchResponse response) {
        if (isReady()) {
            transmit(response);
            return;
        }
        Queued queued = new Queued(response);
        count(queued, 1);
        add(queued);
    }

    /// Sends events in one response, or in fragments if the watch allows that.
    ///
    /// @param more whether the last revision continues in a later call
    void sendEvents(V3Watch watch, List<Event> events, ResponseHeader header, boolean more) {
        watch.idle = false;
        WatchResponse.Builder part =
                WatchResponse.newBuilder().setHeader(header).setWatchId(watch.id);
        if (!watch.fragment) {
            send(part.addAllEvents(events).build());
            return;
        }
        long emptySize = part.setFragment(true).build().getSerializedSize();
        long size = emptySize;
        // Like an unsplit response, all fragments go to a ready transport, which has its own limit of memory.
        Consumer<WatchResponse> sink = isReady() ? this::transmit : this::send;
        for (Event event : events) {
            int eventSize = CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
            if (part.getEventsCount() > 0 && size + eventSize >= fragmentBytes) {
                sink.accept(part.build());
                part.clearEvents();
                size = emptySize;
            }
            part.addEvents(event);
            size += eventSize;
        }
        sink.accept(part.setFragment(more).build());
    }

    /// Runs a task once the client has taken the responses so far. The task must not send.
    void afterSent(Runnable task) {
        add(new Turn(task));
    }

    /// Holds back what is sent from here on, until [#resume].
    void pause() {
        if (held == null) {
            held = new ArrayDeque<>();
        }
    }

    /// Whether [#hasRoom] is true for a task of [#despitePause].
    boolean hasRoomDespitePause() {
        return hasRoom() || (items.isEmpty() && responses.isReady());
    }

    /// Lets what a task sends overtake what is held back.
    void despitePause(Runnable task) {
        Queue<Item> aside = held;
        held = null;
        task.run();
        held = aside;
    }

    void resume() {
        if (held != null) {
            items.addAll(held);
            held = null;
            flush();
        }
    }

    void flush() {
        while (!items.isEmpty() && (closed || responses.isReady())) {
            switch (items.remove()) {
                case Queued queued -> {
                    count(queued, -1);
                    transmit(queued.response());
                }
                case Turn turn -> turn.task().run();
            }
        }
    }

    /// Drops all responses, also later ones. Tasks still run.
    void close() {
        closed = true;
        resume();
        flush();
    }

    private void add(Item item) {
        (held == null ? items : held).add(item);
        flush();
    }

    private void transmit(WatchResponse response) {
        if (!closed) {
            usage.sentEvents.addAndGet(response.getEventsCount());
            responses.send(response);
        }
    }

    private void count(Queued queued, long sign) {
        bytes += sign * queued.bytes();
        usage.queuedBytes += sign * queued.bytes();
        usage.queuedEvents.addAndGet(sign * queued.response().getEventsCount());
    }
}
