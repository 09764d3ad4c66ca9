package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Responses;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.WatchResponse;
import io.muster.host.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The responses of one stream that its transport is not ready for. They leave in order, so progress never overtakes
/// events and nothing comes between fragments.
final class WatchOutbox {
    /// Enough for a burst, which would otherwise be read from the store again.
    private static final int MAX_BYTES = 1 << 20;

    /// The heap that a response takes besides its content.
    private static final int RESPONSE_BYTES = 128;

    private sealed interface Item {}

    /// A response without events.
    private record Notice(WatchResponse response) implements Item {
        long bytes() {
            return (long) RESPONSE_BYTES + response.getSerializedSize();
        }
    }

    /// @param bytes what it counts against this stream's limit
    private record Events(V3Watch watch, EventBatch batch, ResponseHeader header, long bytes) implements Item {}

    private record Turn(Runnable task) implements Item {}

    private final V3Responses<WatchResponse> responses;
    private final WatchUsage usage;
    private final Scheduler clock;
    private final Queue<Item> items = new ArrayDeque<>(2);

    /// The responses that the transport reads from a view.
    private final AtomicInteger streaming = new AtomicInteger();

    /// The batch of the last queued events. Further watches of this stream share its memory.
    private @Nullable EventBatch newest;

    /// How many fragments of the first item were sent.
    private int sentFragments;

    /// Since when the first item waits for the client.
    private volatile long waitingSince;

    private long bytes;
    private int storedItems;
    private boolean moved;
    private boolean closed;

    WatchOutbox(V3Responses<WatchResponse> responses, WatchUsage usage, Scheduler clock) {
        this.responses = responses;
        this.usage = usage;
        this.clock = clock;
    }

    /// Whether a response that the client can do without may be sent.
    boolean hasRoom() {
        return (bytes < MAX_BYTES && usage.mayQueue(RESPONSE_BYTES)) || isReady();
    }

    /// Sends a response without events.
    void send(WatchResponse response) {
        if (closed) {
            return;
        }
        if (isReady()) {
            responses.send(response);
            return;
        }
        Notice notice = new Notice(response);
        count(notice.bytes(), notice.bytes());
        add(notice);
    }

    /// Sends events; false if there is no memory for them.
    boolean offer(V3Watch watch, LoadedEvents events, ResponseHeader header) {
        boolean ready = isReady();
        boolean fits = ready
                ? events.isSmall() || usage.maySend(events.addedBytes())
                : (bytes < MAX_BYTES || events.equals(newest)) && usage.mayQueue(RESPONSE_BYTES + events.addedBytes());
        if (fits) {
            send(watch, events, header, ready);
        }
        return fits;
    }

    /// Sends events from the store; false if the client is behind. They need none of the member's memory for watches,
    /// so a client that has taken its responses always gets them.
    boolean offer(V3Watch watch, StoredEvents events, ResponseHeader header) {
        boolean fits = watch.queued == 0 && bytes < MAX_BYTES;
        if (fits) {
            send(watch, events, header, isReady());
        }
        return fits;
    }

    /// Runs a task once the client has taken the responses so far. The task must not send.
    void afterSent(Runnable task) {
        add(new Turn(task));
    }

    /// Whether queued events keep a view open, and the client has taken nothing since the last call. The transport
    /// has its own patience while it sends from a view.
    boolean isStalledOnView() {
        boolean stalled = !moved && storedItems > 0 && streaming.get() == 0;
        moved = storedItems == 0;
        return stalled;
    }

    /// Whether the client has taken no response for this long, unless one is being sent from a view.
    boolean hasWaited(Duration time) {
        return !items.isEmpty() && streaming.get() == 0 && clock.nanoTime() - waitingSince > time.toNanos();
    }

    void flush() {
        while (!items.isEmpty() && (closed || responses.isReady())) {
            moved = true;
            waitingSince = clock.nanoTime();
            Item item = items.element();
            if (item instanceof Events events && !closed) {
                transmit(events.watch(), events.batch(), sentFragments++, events.header());
                if (sentFragments < events.batch().responses()) {
                    continue;
                }
            }
            sentFragments = 0;
            items.remove();
            switch (item) {
                case Notice notice -> {
                    count(-notice.bytes(), -notice.bytes());
                    if (!closed) {
                        responses.send(notice.response());
                    }
                }
                case Events events -> {
                    count(events, -1);
                    events.batch().release();
                    newest = events.batch().equals(newest) ? null : newest;
                }
                case Turn turn -> turn.task().run();
            }
        }
    }

    /// Drops all responses, also later ones. Tasks still run.
    void close() {
        closed = true;
        flush();
    }

    /// Whether the client has taken all earlier responses.
    private boolean isReady() {
        return items.isEmpty() && responses.isReady();
    }

    private void send(V3Watch watch, EventBatch batch, ResponseHeader header, boolean ready) {
        watch.idle = false;
        if (ready && !closed && batch.responses() == 1) {
            transmit(watch, batch, 0, header);
            return;
        }
        Events events =
                new Events(watch, batch, header, RESPONSE_BYTES + (batch.equals(newest) ? 0 : batch.heapBytes()));
        newest = batch;
        batch.retain();
        count(events, 1);
        add(events);
    }

    private void add(Item item) {
        if (items.isEmpty()) {
            waitingSince = clock.nanoTime();
        }
        items.add(item);
        flush();
    }

    private void transmit(V3Watch watch, EventBatch batch, int number, ResponseHeader header) {
        usage.sentEvents.addAndGet(batch.events(number));
        V3Reply<WatchResponse> reply = batch.reply(
                number,
                WatchResponse.newBuilder()
                        .setHeader(header)
                        .setWatchId(watch.id)
                        .setFragment(number + 1 < batch.responses()));
        responses.send(batch instanceof StoredEvents ? tracked(reply) : reply);
    }

    private V3Reply<WatchResponse> tracked(V3Reply<WatchResponse> reply) {
        streaming.incrementAndGet();
        return new V3Reply<>(reply.outline(), () -> {
            waitingSince = clock.nanoTime();
            streaming.decrementAndGet();
            reply.release().run();
        });
    }

    private void count(Events events, int sign) {
        EventBatch batch = events.batch();
        boolean stored = batch instanceof StoredEvents;
        // Loaded events account for themselves.
        count(sign * events.bytes(), sign * (stored ? events.bytes() : RESPONSE_BYTES));
        storedItems += stored ? sign : 0;
        events.watch().queued += sign;
        for (int i = 0; i < batch.responses(); i++) {
            usage.queuedEvents.addAndGet(sign * batch.events(i));
        }
    }

    private void count(long ofStream, long ofMember) {
        bytes += ofStream;
        usage.heldBytes.addAndGet(ofMember);
    }
}
