package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.keyspace.Event;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Sends a watch's large events piece by piece, at the client's pace; encoded whole, one could fill the heap. Later
/// events queue behind them. It has a virtual thread while it has events.
final class EventRelay {

    /// The size in characters above which an event is relayed.
    static final int LARGE_CHARS = 128 << 10;

    // An event's size besides its keys and values.
    private static final int EVENT_CHARS = 200;

    private final WatchResponse watch;
    private final Dialect dialect;
    private final Budget responseBytes;
    private final Duration timeout;
    private final Semaphore sent = new Semaphore(0);
    private volatile boolean closed;

    // Guarded by this. The first event is the one being sent.
    private final Deque<Event> events = new ArrayDeque<>();
    private long waiting;
    private boolean last;

    EventRelay(WatchResponse watch, Dialect dialect, Budget responseBytes, Duration timeout) {
        this.watch = watch;
        this.dialect = dialect;
        this.responseBytes = responseBytes;
        this.timeout = timeout;
    }

    synchronized boolean isBusy() {
        return !events.isEmpty();
    }

    synchronized boolean hasBacklog() {
        return waiting > 0;
    }

    /// Queues an event.
    ///
    /// @return the size of the events that wait behind the one being sent
    synchronized long add(Event event) {
        events.add(event);
        if (events.size() == 1) {
            Thread.startVirtualThread(this::run);
        } else {
            waiting += size(event);
        }
        return waiting;
    }

    /// Ends the response after the queued events; false if there are none.
    synchronized boolean finishAfterEvents() {
        last = isBusy();
        return last;
    }

    /// The client has accepted all pieces so far.
    void pieceSent() {
        sent.release();
    }

    /// The response has ended.
    void close() {
        closed = true;
        sent.release();
    }

    private void run() {
        try (Reservation memory = responseBytes.reserve()) {
            if (!memory.growWithin(LargeResponse.SENDING_BYTES, timeout)) {
                watch.hangUp(responseBytes.refusal());
                return;
            }
            for (Event event = first(); event != null; event = next()) {
                dialect.writeBody(event, this::send);
            }
        } catch (InterruptedException | RuntimeException e) {
            watch.hangUp("an event could not be sent: " + e);
        }
    }

    private void send(byte[] bytes, int offset, int count) {
        sent.drainPermits();
        if (closed) {
            throw new CancellationException("the response has ended");
        }
        if (count > 0) {
            watch.sendPiece(Arrays.copyOfRange(bytes, offset, offset + count));
            sent.acquireUninterruptibly();
        }
    }

    private synchronized Event first() {
        return events.getFirst();
    }

    private @Nullable Event next() {
        synchronized (this) {
            events.removeFirst();
            Event event = events.peek();
            if (event != null) {
                waiting -= size(event);
            }
            if (event != null || !last) {
                return event;
            }
        }
        watch.finish();
        return null;
    }

    private static long size(Event event) {
        return EVENT_CHARS + LargeResponse.chars(event, Integer.MAX_VALUE);
    }
}
