package io.muster.api.keys;

import io.muster.api.Dialect;
import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import io.muster.http.server.ClientDisconnect;
import io.muster.http.server.LineWriter;
import io.muster.http.server.PortUsage;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Watch;
import java.util.function.Predicate;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The answer to a watch: its head is sent at once, its events when they happen, and no thread waits meanwhile.
///
/// A long poll ends with its event. A stream that history answered hears nothing more but stays open, as the original
/// does. A client that left is forgotten, one that does not read is hung up on.
final class WatchResponse implements Watch.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(WatchResponse.class);
    private static final int UNSENT_BYTES_MAX = 4 << 20;

    private final Request request;
    private final FanoutLane lane;
    private final boolean stream;
    private final Predicate<Key> permitted;
    private final LineWriter writer;

    private final PortUsage usage;
    private final Budget responseBytes;
    private volatile boolean eventSent;
    private volatile boolean denied;
    private volatile @Nullable EventRelay relay;

    // What the backlog holds of the budget; changed under `this`.
    private volatile long counted;

    // Guarded by `this`.
    private boolean started;
    private boolean ended;
    private Watch.@Nullable Begun watch;
    private @Nullable ClientDisconnect departure;

    /// @param permitted whether the client may get a change of a key at present
    /// @param usage whose `watches` this has entered, and leaves when it ends
    WatchResponse(
            Request request,
            Response response,
            Callback callback,
            FanoutLane lane,
            boolean stream,
            Predicate<Key> permitted,
            PortUsage usage) {
        ConnectionShares shares = PortUsage.sharesOf(request);
        this.usage = usage;
        this.responseBytes = shares.of(usage.responseBytes);
        this.request = request;
        this.lane = lane;
        this.stream = stream;
        this.permitted = permitted;
        this.writer = new LineWriter(request, response) {
            @Override
            protected void onIdle() {
                caughtUp();
            }

            @Override
            protected void onEnd(@Nullable Throwable cause) {
                leave();
                shares.of(usage.watches).leave();
                end();
                if (cause == null) {
                    callback.succeeded();
                } else {
                    callback.failed(cause);
                }
            }
        };
    }

    /// Sends the head, which is ready in the response, and from then on events.
    void begin(Watch.Begun begun) {
        synchronized (this) {
            watch = begun;
        }
        start();
    }

    /// Sends the head and an event of the history. A stream stays open behind it, though nothing follows: so it does
    /// with the original.
    void answer(Event event) {
        onEvent(event);
        start();
    }

    private void start() {
        writer.frame();
        synchronized (this) {
            started = true;
            departure = ClientDisconnect.notice(request, true, () -> hangUp("the client left"));
        }
        request.addIdleTimeoutListener(_ -> {
            // A watch may be silent for days, the client decides how long it waits; but what is sent must be taken.
            if (writer.isWriting()) {
                hangUp("the client does not read");
            }
            return false;
        });
        writer.iterate();
    }

    @Override
    public void onEvent(Event event) {
        if (denied) {
            return;
        }
        eventSent = true;
        if (permitted.test(event.node().key())) {
            lane.event(this, event);
        } else {
            // Clients repeat a watch that ends without an event, and then get the error.
            denied = true;
            lane.end(this);
        }
    }

    @Override
    public void onClosed(String reason) {
        // A long poll ends with its event.
        if (!denied && (stream || !eventSent)) {
            lane.end(this);
        }
    }

    /// Counts a line against the budget until the client has read it; false if there is no room.
    boolean hasRoomFor(byte[] line) {
        return line.length <= LargeResponse.UNCOUNTED_BYTES || count(line.length);
    }

    /// Takes a line for the client; called by the fan-out only.
    void send(byte[] line) {
        if (!admitsBacklog(writer.add(line))) {
            return;
        }
        if (stream) {
            write();
        } else {
            finish();
        }
    }

    /// Whether an event is too large for a line, or follows a relayed one.
    boolean needsRelay(Event event) {
        EventRelay through = relay;
        return (through != null && through.isBusy())
                || LargeResponse.chars(event, EventRelay.LARGE_CHARS) > EventRelay.LARGE_CHARS;
    }

    /// Takes an event to send piece by piece, when the budget has room; called by the fan-out only.
    void relay(Event event, Dialect dialect) {
        EventRelay through = relay;
        synchronized (this) {
            if (ended) {
                return;
            }
            through = through == null ? new EventRelay(this, dialect, responseBytes, usage.patience()) : through;
            relay = through;
        }
        if (admitsBacklog(through.add(event)) && !stream) {
            finish();
        }
    }

    /// Takes a part of a line from the relay.
    void sendPiece(byte[] piece) {
        writer.add(piece);
        write();
    }

    /// Nothing more will be sent.
    void finish() {
        EventRelay through = relay;
        if (through == null || !through.finishAfterEvents()) {
            writer.finish();
            write();
        }
    }

    private boolean admitsBacklog(long bytes) {
        if (bytes <= LargeResponse.UNCOUNTED_BYTES || (bytes <= UNSENT_BYTES_MAX && count(bytes))) {
            return true;
        }
        hangUp("the client reads too slowly");
        return false;
    }

    // The largest backlog counts until the client has caught up.
    private synchronized boolean count(long bytes) {
        if (ended || bytes <= counted) {
            return true;
        }
        boolean room = responseBytes.enter(bytes - counted);
        if (room) {
            counted = bytes;
        }
        return room;
    }

    private synchronized void releaseBacklog() {
        responseBytes.leave(counted);
        counted = 0;
    }

    private void caughtUp() {
        EventRelay through = relay;
        if (counted > 0 && (through == null || !through.hasBacklog())) {
            releaseBacklog();
        }
        if (through != null) {
            through.pieceSent();
        }
    }

    private void end() {
        synchronized (this) {
            ended = true;
        }
        if (counted > 0) {
            releaseBacklog();
        }
        EventRelay through = relay;
        if (through != null) {
            through.close();
        }
    }

    /// Forgets the client at once. Nothing is lost that it could not find in the history.
    void hangUp(String reason) {
        LOG.debug("watch ends: {}", reason);
        leave();
        writer.hangUp(new HungUp(reason));
    }

    // Before the head is ready nothing may be written; start() makes up for it.
    private void write() {
        boolean ready;
        synchronized (this) {
            ready = started;
        }
        if (ready) {
            writer.iterate();
        }
    }

    private void leave() {
        Watch.Begun begun;
        ClientDisconnect noticed;
        synchronized (this) {
            begun = watch;
            noticed = departure;
        }
        if (begun != null) {
            begun.close();
        }
        if (noticed != null) {
            noticed.cancel();
        }
    }

    /// Ends an exchange whose client is gone; there is nothing to trace.
    private static final class HungUp extends Exception {
        private static final long serialVersionUID = 1L;

        HungUp(String reason) {
            super(reason, null, false, false);
        }
    }
}
