package io.muster.api.v3.watch;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Context;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.EventPage;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds out in one pass which watches have events in revisions that only the store has, after a snapshot or a huge
/// revision. Otherwise each of thousands of idle watches would search all of these revisions by itself.
final class GapScan {
    /// Fewer watches are faster by themselves, because they read only the values of their own keys.
    private static final int MIN_WATCHES = 8;

    private static final KeyRange ALL_KEYS = new KeyRange(ByteString.EMPTY, null);

    private final V3Context context;
    private final WatchLoop loop;

    /// They have no events before revision [#next].
    private final Set<V3Watch> parked = new LinkedHashSet<>();

    private boolean running;
    private long next;
    private int nextChange;

    GapScan(V3Context context, WatchLoop loop) {
        this.context = context;
        this.loop = loop;
    }

    /// Takes watches that were synced up to, but without, revision `first`.
    void add(List<V3Watch> watches, long first) {
        boolean shared = running ? next < first : watches.size() >= MIN_WATCHES;
        for (V3Watch watch : watches) {
            if (shared) {
                watch.session.backlog().park(watch, first);
                parked.add(watch);
            } else {
                watch.session.backlog().add(watch, first);
            }
        }
        if (shared && !running) {
            running = true;
            next = first;
            nextChange = 0;
            readPage();
        }
    }

    private void readPage() {
        long from = next;
        int fromChange = nextChange;
        context.readers().execute(() -> {
            EventPage page = read(from, fromChange);
            loop.execute(() -> scan(page));
        });
    }

    /// Null if the history is compacted or unreadable, which each watch then finds out and reports by itself.
    private @Nullable EventPage read(long from, int fromChange) {
        try (MvccView view = context.log().view()) {
            return view.events(ALL_KEYS, from, fromChange, false, LiveEvents.RESPONSE_BYTES)
                            instanceof Result.Ok<EventPage>(EventPage page)
                    ? page
                    : null;
        } catch (RuntimeException e) {
            return null;
        }
    }

    private void scan(@Nullable EventPage page) {
        if (page != null) {
            loop.live().firstEvents(page, (watch, revision) -> {
                if (parked.remove(watch)) {
                    watch.session.backlog().unpark(watch, revision);
                }
            });
            next = page.nextRevision();
            nextChange = page.nextChange();
            if (!parked.isEmpty() && !loop.live().hasAllFrom(next)) {
                readPage();
                return;
            }
        }
        running = false;
        parked.forEach(watch -> watch.session.backlog().unpark(watch, next));
        parked.clear();
    }
}
