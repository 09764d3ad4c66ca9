package io.muster.api.v3.watch;

import io.muster.api.v3.call.SharedView;
import io.muster.api.v3.call.V3Context;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The history that compactions have removed before all watches got it. Where etcd has events in memory, watches here
/// may have to read them from the store, and that must not cancel them. So each compaction leaves a view, which is
/// taken before its purge. Thread-safe.
final class KeptHistory implements V3Log.Listener {
    /// A view keeps disk space, and defragmentation waits for it.
    private static final Duration MAX_AGE = Duration.ofMinutes(5);

    private static final int MAX_VIEWS = 1024;

    /// @param after the view has the whole events of the revisions after this one
    private record Kept(SharedView view, long after, long takenAt) {}

    private final V3Context context;
    private final BooleanSupplier wanted;

    /// By the revisions of their compactions.
    private final NavigableMap<Long, Kept> views = new TreeMap<>();

    private long compacted;

    /// @param wanted whether there are any streams
    KeptHistory(V3Context context, BooleanSupplier wanted) {
        this.context = context;
        this.wanted = wanted;
        this.compacted = context.log().state().compactRevision();
    }

    @Override
    public synchronized void applied(List<Revision> revisions, MvccState state) {
        if (state.compactRevision() > compacted && wanted.getAsBoolean()) {
            SharedView view = new SharedView(context.view().unpurged(), context.readers());
            long after = view.view().state().compactRevision();
            views.put(
                    state.compactRevision(),
                    new Kept(view, after, context.scheduler().nanoTime()));
            if (views.size() > MAX_VIEWS) {
                dropOldest();
            }
        }
        compacted = state.compactRevision();
    }

    @Override
    public EventDetail wantedEvents() {
        return EventDetail.NONE;
    }

    @Override
    public synchronized void replaced(MvccState state) {
        compacted = state.compactRevision();
        releaseBefore(Long.MAX_VALUE);
    }

    synchronized boolean isEmpty() {
        return views.isEmpty();
    }

    /// Whether a revision is compacted and not kept.
    synchronized boolean hasLost(long revision) {
        return revision < compacted && find(revision) == null;
    }

    /// A view with the whole events from a compacted revision on, which the caller must close; null if there is none.
    synchronized @Nullable SharedView open(long revision) {
        Kept kept = find(revision);
        return kept == null ? null : kept.view().retain();
    }

    /// Closes the views that only earlier revisions need, and those that are too old.
    synchronized void releaseBefore(long revision) {
        long now = context.scheduler().nanoTime();
        while (!views.isEmpty()
                && (views.firstKey() < revision
                        || now - views.firstEntry().getValue().takenAt() > MAX_AGE.toNanos())) {
            dropOldest();
        }
    }

    private @Nullable Kept find(long revision) {
        Map.Entry<Long, Kept> entry = views.ceilingEntry(revision);
        return entry != null && entry.getValue().after() < revision ? entry.getValue() : null;
    }

    private void dropOldest() {
        views.pollFirstEntry().getValue().view().close();
    }
}
