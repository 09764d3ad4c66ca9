package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.http.server.AnswerWave;
import io.muster.keyspace.Event;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A thread that carries events to some of the watches, in order. It encodes an event once, however many wait for it.
/// Nobody waits for this thread; when it cannot keep up, watches are hung up on.
final class FanoutLane implements AutoCloseable {
    /// @param event null when nothing follows for this watch
    private record Delivery(WatchResponse watch, @Nullable Event event) {}

    private static final Logger LOG = LoggerFactory.getLogger(FanoutLane.class);

    // A wave to every watch of a full server, some ten times over.
    private static final int WAITING_MAX = 1 << 18;

    // Under constant events, clients that were told and ask again are read at the first new event after this time.
    private static final long WAVE_NANOS = 200_000_000;

    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>(WAITING_MAX);
    private final Supplier<Dialect> dialect;
    private final Thread thread;

    // The last event and its bytes, known to the thread alone.
    private @Nullable Event encodedEvent;
    private byte[] encoded = {};

    private FanoutLane(Supplier<Dialect> dialect, CompletableFuture<Throwable> fault) {
        this.dialect = dialect;
        thread = Thread.ofPlatform()
                .name("fanout")
                .daemon()
                .uncaughtExceptionHandler((_, thrown) -> {
                    LOG.error("v2 watches get no more events", thrown);
                    fault.complete(thrown);
                })
                .unstarted(this::run);
    }

    static FanoutLane start(Supplier<Dialect> dialect, CompletableFuture<Throwable> fault) {
        FanoutLane lane = new FanoutLane(dialect, fault);
        lane.thread.start();
        return lane;
    }

    void event(WatchResponse watch, Event event) {
        deliver(watch, event);
    }

    /// No event will follow for this watch.
    void end(WatchResponse watch) {
        deliver(watch, null);
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    private void deliver(WatchResponse watch, @Nullable Event event) {
        if (!deliveries.offer(new Delivery(watch, event))) {
            watch.hangUp("the member cannot keep up with its watches");
        }
    }

    private void run() {
        try {
            while (true) {
                Delivery first = deliveries.take();
                AnswerWave.during(() -> handAllFrom(first));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void handAllFrom(Delivery first) {
        long begun = System.nanoTime();
        Delivery next = first;
        do {
            try {
                hand(next);
            } catch (RuntimeException e) {
                LOG.error("an event could not be delivered", e);
                next.watch().hangUp("an event could not be delivered");
            }
            next = deliveries.peek();
            if (next == null || (!isEncoded(next.event()) && System.nanoTime() - begun > WAVE_NANOS)) {
                return;
            }
            deliveries.remove();
        } while (true);
    }

    private boolean isEncoded(@Nullable Event event) {
        return event != null && event.equals(encodedEvent);
    }

    private void hand(Delivery delivery) {
        Event event = delivery.event();
        if (event == null) {
            delivery.watch().finish();
            return;
        }
        WatchResponse watch = delivery.watch();
        if (!watch.needsRelay(event) && watch.hasRoomFor(line(event))) {
            watch.send(encoded);
        } else {
            watch.relay(event, dialect.get());
        }
    }

    private byte[] line(Event event) {
        if (!isEncoded(event)) {
            encoded = dialect.get().body(event);
            encodedEvent = event;
        }
        return encoded;
    }
}
