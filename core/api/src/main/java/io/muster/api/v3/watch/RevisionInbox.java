package io.muster.api.v3.watch;

import io.muster.grpc.v3.Event;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Revision;
import java.util.ArrayList;
import java.util.List;

/// Passes revisions from the apply thread to the watch loop. If the loop falls too far behind, it drops them instead of
/// making the apply thread wait; watches then read them from the store.
final class RevisionInbox implements V3Log.Listener {
    /// The heap that an event takes besides its keys and values.
    private static final int EVENT_BYTES = 256;

    /// @param revisions ascending, possibly with gaps
    /// @param upTo the store's revision after them
    record Batch(List<Revision> revisions, long upTo) {}

    private final long maxBytes;
    private final Runnable wake;
    private List<Revision> waiting = new ArrayList<>();
    private long bytes;
    private long upTo;
    private EventDetail wanted = EventDetail.NONE;
    private boolean woken;

    /// @param wake has the loop call [#take]
    RevisionInbox(long maxBytes, Runnable wake) {
        this.maxBytes = maxBytes;
        this.wake = wake;
    }

    /// About how much heap events take.
    static long bytes(List<Event> events) {
        long sum = 0;
        for (Event event : events) {
            sum += EVENT_BYTES
                    + event.getKv().getKey().size()
                    + event.getKv().getValue().size()
                    + event.getPrevKv().getValue().size();
        }
        return sum;
    }

    @Override
    public synchronized void applied(List<Revision> revisions, MvccState state) {
        upTo = state.revision();
        if (wanted == EventDetail.NONE) {
            return;
        }
        if (bytes > maxBytes) {
            waiting.clear();
            bytes = 0;
        }
        for (Revision revision : revisions) {
            waiting.add(revision);
            bytes += bytes(revision.events());
        }
        if (!woken) {
            woken = true;
            wake.run();
        }
    }

    @Override
    public synchronized EventDetail wantedEvents() {
        return wanted;
    }

    @Override
    public void replaced(MvccState state) {
        applied(List.of(), state);
    }

    /// Sets whether there are any streams. Without them, writes do not wake the loop.
    synchronized void want(boolean revisions) {
        if (revisions == (wanted == EventDetail.NONE)) {
            wanted = revisions ? EventDetail.CURRENT : EventDetail.NONE;
        }
    }

    /// Asks for `prev_kv`, until there are no streams.
    synchronized void wantPrevKv() {
        if (wanted == EventDetail.CURRENT) {
            wanted = EventDetail.PREVIOUS;
        }
    }

    synchronized Batch take() {
        Batch batch = new Batch(waiting, upTo);
        waiting = new ArrayList<>();
        bytes = 0;
        woken = false;
        return batch;
    }

    /// Sets the revision that the store had before the first call of the listener.
    synchronized void startAt(long revision) {
        upTo = Math.max(upTo, revision);
    }
}
