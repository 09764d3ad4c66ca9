package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.Cursor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Merges `LATEST` and `VERSIONS` into the keys of an earlier revision. Neither side runs ahead of the other by more
/// than one key, so a page of a list costs only its own keys.
final class PastKeyCursor implements KeyCursor {
    private final KeyCursor latest;
    private final Cursor versions;
    private final long revision;
    private final int laterChanges;
    private @Nullable Version newest;
    private @Nullable Version ended;
    private boolean endedInTime;
    private @Nullable Version current;
    private boolean started;

    /// @param laterChanges how many changes of the next revision count too
    PastKeyCursor(KeyCursor latest, Cursor versions, long revision, int laterChanges) {
        this.laterChanges = laterChanges;
        this.latest = latest;
        this.versions = versions;
        this.revision = revision;
    }

    @Override
    public boolean next() {
        if (!started) {
            started = true;
            advanceLatest();
            advanceVersions();
        }
        while (true) {
            boolean visible;
            if (newest != null && (ended == null || KeyRange.ORDER.compare(newest.key(), ended.key()) <= 0)) {
                current = newest;
                visible = includes(newest.mod(), newest.sub());
                advanceLatest();
            } else if (ended != null) {
                current = ended;
                visible = !endedInTime && includes(ended.mod(), ended.sub());
                advanceVersions();
            } else {
                return false;
            }
            if (visible) {
                return true;
            }
        }
    }

    @Override
    public Version version() {
        return Objects.requireNonNull(current);
    }

    @Override
    public void close() {
        try (versions) {
            latest.close();
        }
    }

    private boolean includes(long changeRevision, int sub) {
        return changeRevision <= revision || (changeRevision == revision + 1 && sub < laterChanges);
    }

    private void advanceLatest() {
        newest = latest.next() ? latest.version() : null;
    }

    /// Only a key's first version that ended after the revision can be visible. Most keys have few versions, so a seek
    /// is made only at a second useless row.
    private void advanceVersions() {
        while (versions.next()) {
            byte[] row = versions.key();
            ByteString key = RowKeys.keyOf(row);
            boolean inTime = includes(RowKeys.endOf(row), RowKeys.endSubOf(row));
            if (ended == null || !ended.key().equals(key) || (endedInTime && !inTime)) {
                ended = Version.read(key, versions.value());
                endedInTime = inTime;
                return;
            }
            versions.seek(RowKeys.withEnd(row, inTime ? revision + 1 : Long.MAX_VALUE, laterChanges));
        }
        ended = null;
    }
}
