package io.muster.mvcc.kv;

import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.Cursor;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// The keys of a recent revision: `LATEST`, with the few changes since then reverted. This is how the later pages of a
/// list find their keys. Unlike [PastKeyCursor], its cost does not depend on how many old versions the keys have.
final class RecentKeyCursor implements KeyCursor {
    private static final int MAX_CHANGES = 1000;
    private static final int MAX_KEY_BYTES = 256 << 10;

    private final KeyCursor latest;
    /// The versions that were visible at the revision and have ended since.
    private final Queue<Version> ended;
    private final long revision;
    private @Nullable Version newest;
    private @Nullable Version current;

    private RecentKeyCursor(KeyCursor latest, Queue<Version> ended, long revision) {
        this.latest = latest;
        this.ended = ended;
        this.revision = revision;
    }

    /// Null if the store has had more changes since the revision than the caller wants keys.
    static @Nullable KeyCursor open(Keys keys, KeyRange range, long revision, long wanted) {
        long last = keys.totals().revision();
        long changesLeft = Math.min(wanted, MAX_CHANGES);
        if (last - revision > changesLeft) {
            return null;
        }
        Queue<Version> ended = new PriorityQueue<>(Comparator.comparing(Version::key, KeyRange.ORDER));
        long keyBytes = 0;
        try (Cursor changes = keys.changes(revision + 1, 0, last)) {
            while (changes.next()) {
                Change change = Change.read(changes);
                keyBytes += change.key().size();
                if (--changesLeft < 0 || keyBytes > MAX_KEY_BYTES) {
                    return null;
                }
                Version before = change.before();
                if (before != null && before.mod() <= revision && range.contains(before.key())) {
                    ended.add(before);
                }
            }
        }
        return new RecentKeyCursor(keys.scan(range, last), ended, revision);
    }

    @Override
    public boolean next() {
        while (newest == null && latest.next()) {
            Version version = latest.version();
            newest = version.mod() <= revision ? version : null;
        }
        Version reverted = ended.peek();
        if (reverted != null && (newest == null || KeyRange.ORDER.compare(reverted.key(), newest.key()) < 0)) {
            current = ended.remove();
        } else {
            current = newest;
            newest = null;
        }
        return current != null;
    }

    @Override
    public Version version() {
        return Objects.requireNonNull(current);
    }

    @Override
    public void close() {
        latest.close();
    }
}
