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
    private @Nullable Version newest;
    private @Nullable Version ended;
    private boolean endedInTime;
    private @Nullable Version current;
    private boolean started;

    PastKeyCursor(KeyCursor latest, Cursor versions, long revision) {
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
                visible = newest.mod() <= revision;
                advanceLatest();
            } else if (ended != null) {
                current = ended;
                visible = !endedInTime && ended.mod() <= revision;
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

    private void advanceLatest() {
        newest = latest.next() ? latest.version() : null;
    }

    /// Only a key's first version that ended after the revision can be visible. Most keys have few versions, so a seek
    /// is made only at a second useless row.
    private void advanceVersions() {
        while (versions.next()) {
            byte[] row = versions.key();
            ByteString key = RowKeys.keyOf(row);
            boolean inTime = RowKeys.endOf(row) <= revision;
            if (ended == null || !ended.key().equals(key) || (endedInTime && !inTime)) {
                ended = Version.read(key, versions.value());
                endedInTime = inTime;
                return;
            }
            versions.seek(RowKeys.withEnd(row, inTime ? revision + 1 : Long.MAX_VALUE));
        }
        ended = null;
    }
}
