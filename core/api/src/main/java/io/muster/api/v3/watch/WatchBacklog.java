package io.muster.api.v3.watch;

import io.muster.api.v3.call.V3Context;
import io.muster.grpc.v3.Event;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The lagging watches of one stream. They take turns, and each page waits until the client has taken the last one.
final class WatchBacklog {
    private final V3Context context;
    private final WatchLoop loop;
    private final WatchSession session;
    private final WatchOutbox outbox;
    private final SequencedSet<V3Watch> watches = new LinkedHashSet<>();
    private final Set<V3Watch> parked = new LinkedHashSet<>();
    private boolean hasTurn;

    /// The watch that has sent only the first fragments of a huge revision. Go's client loses events if any other
    /// response comes between fragments, so the outbox is paused meanwhile.
    private @Nullable V3Watch unfinished;

    WatchBacklog(V3Context context, WatchLoop loop, WatchSession session, WatchOutbox outbox) {
        this.context = context;
        this.loop = loop;
        this.session = session;
        this.outbox = outbox;
    }

    boolean isEmpty() {
        return watches.isEmpty() && parked.isEmpty();
    }

    /// Adds a watch that has got all its events before a revision.
    void add(V3Watch watch, long from) {
        park(watch, from);
        unpark(watch, from);
    }

    /// Adds a watch that gets no turns until [#unpark].
    void park(V3Watch watch, long from) {
        watch.next = Math.max(watch.next, from);
        watch.lagging = true;
        parked.add(watch);
        loop.usage().lagging.incrementAndGet();
    }

    /// Gives turns to a parked watch, which has no events before a revision.
    void unpark(V3Watch watch, long from) {
        if (parked.remove(watch)) {
            watch.next = Math.max(watch.next, from);
            watches.add(watch);
            requestTurn();
        }
    }

    /// Removes a watch, if it lags, after its last response.
    void remove(V3Watch watch, Runnable lastResponse) {
        if (watches.remove(watch) || parked.remove(watch)) {
            watch.lagging = false;
            loop.usage().lagging.decrementAndGet();
        }
        sendLast(watch, lastResponse);
    }

    /// The watch whose turn it is.
    @Nullable
    V3Watch next() {
        if (unfinished != null || watches.isEmpty()) {
            return unfinished;
        }
        V3Watch watch = watches.getFirst();
        watches.addLast(watch);
        return watch;
    }

    /// Sends a page of the history.
    ///
    /// @param nextChange above 0 if the page ends inside revision `next`
    void advance(V3Watch watch, List<Event> events, long next, int nextChange) {
        if (!watch.lagging || !session.checkAccess(watch)) {
            return;
        }
        if (!events.isEmpty() && !outbox.hasRoomDespitePause()) {
            // Other responses have filled the outbox since the turn began. The page is read again.
            return;
        }
        watch.next = next;
        watch.nextChange = nextChange;
        if (nextChange > 0) {
            if (!events.isEmpty()) {
                unfinished = watch;
                outbox.pause();
                outbox.despitePause(() -> outbox.sendEvents(watch, events, context.header(next), true));
            }
            return;
        }
        if (!events.isEmpty() || watch.equals(unfinished)) {
            // Not the store's revision, because some clients resume from the header.
            sendLast(watch, () -> outbox.sendEvents(watch, events, context.header(next - 1), false));
        }
        if (next > loop.live().revision()) {
            remove(watch, () -> {});
        }
    }

    void turnEnded() {
        hasTurn = false;
        requestTurn();
        session.answerProgress();
    }

    private void sendLast(V3Watch watch, Runnable send) {
        if (watch.equals(unfinished)) {
            unfinished = null;
            outbox.despitePause(send);
            outbox.resume();
        } else {
            send.run();
        }
    }

    private void requestTurn() {
        if (!hasTurn && !watches.isEmpty()) {
            hasTurn = true;
            outbox.despitePause(() -> outbox.afterSent(() -> loop.history().request(this)));
        }
    }
}
