package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads versions, values and changes from tables in the state that `totals` describes.
public record Keys(TableReader tables, Totals totals) {
    // A lookup costs about as much as this many steps of a cursor.
    private static final int STEPS_PER_LOOKUP = 4;
    // Fewer keys are not worth a cursor, and may be cached.
    private static final int MIN_SCANNED_KEYS = 32;

    /// A header with the newest revision.
    public ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(totals.revision()).build();
    }

    @Nullable
    Version newest(ByteString key) {
        byte[] row = tables.get(Table.LATEST, key.toByteArray());
        return row == null ? null : Version.read(key, row);
    }

    /// The versions of those of the ascending keys that exist. It scans for as long as they are close together.
    List<Version> newest(List<ByteString> names) {
        List<Version> found = new ArrayList<>(names.size());
        if (names.size() >= MIN_SCANNED_KEYS) {
            try (KeyCursor rows = scan(new KeyRange(names.getFirst(), names.getLast()), totals.revision())) {
                for (int steps = 0;
                        steps < MIN_SCANNED_KEYS + STEPS_PER_LOOKUP * found.size() && rows.next();
                        steps++) {
                    Version version = rows.version();
                    if (version.key().equals(names.get(found.size()))) {
                        found.add(version);
                    }
                }
            }
        }
        for (ByteString key : names.subList(found.size(), names.size())) {
            Version version = newest(key);
            if (version != null) {
                found.add(version);
            }
        }
        return found;
    }

    @Nullable
    Version at(ByteString key, long revision) {
        Version newest = newest(key);
        if (revision >= totals.revision() || (newest != null && newest.mod() <= revision)) {
            return newest;
        }
        byte[] from = RowKeys.version(key, revision + 1, 0);
        try (Cursor rows = tables.scan(Table.VERSIONS, from, RowKeys.withEnd(from, Long.MAX_VALUE, 0))) {
            Version ended = rows.next() ? Version.read(key, rows.value()) : null;
            return ended != null && ended.mod() <= revision ? ended : null;
        }
    }

    KeyCursor scan(KeyRange range, long revision) {
        if (range.isEmpty() || range.isSingle()) {
            return new KeyCursor.Single(range.isEmpty() ? null : at(range.start(), revision));
        }
        return revision >= totals.revision() ? latest(range) : scanPast(range, revision, 0);
    }

    /// The keys at a revision, with the first `laterChanges` of the next one. The range must not be empty.
    KeyCursor scanPast(KeyRange range, long revision, int laterChanges) {
        ByteString end = range.end();
        KeyCursor latest = latest(range);
        Cursor versions = tables.scan(
                Table.VERSIONS, RowKeys.version(range.start(), 0, 0), end == null ? null : RowKeys.version(end, 0, 0));
        return new PastKeyCursor(latest, versions, revision, laterChanges);
    }

    private KeyCursor latest(KeyRange range) {
        ByteString end = range.end();
        return new KeyCursor.Newest(
                tables.scan(Table.LATEST, range.start().toByteArray(), end == null ? null : end.toByteArray()));
    }

    /// The rows for [Change#read], from a position through revision `last`.
    Cursor changes(long revision, int sub, long last) {
        return tables.scan(Table.REVISIONS, RowKeys.change(revision, sub), RowKeys.change(last + 1, 0));
    }

    /// The version that a change created. It must be visible at a revision that is not compacted.
    Version put(long revision, int sub) {
        byte[] position = RowKeys.change(revision, sub);
        byte[] row = tables.get(Table.REVISIONS, position);
        Version put = row == null
                ? null
                : Change.read(ByteBuffer.wrap(position), ByteBuffer.wrap(row)).after();
        if (put == null) {
            throw DamagedStoreException.ofRows("it lacks a put of revision " + revision, null);
        }
        return put;
    }

    ByteString value(Version version) {
        if (version.valueBytes() == 0) {
            return ByteString.EMPTY;
        }
        byte[] value = tables.get(Table.VALUES, RowKeys.value(version));
        if (value == null) {
            throw DamagedStoreException.ofRows("it lacks a value of revision " + version.mod(), null);
        }
        return UnsafeByteOperations.unsafeWrap(value);
    }

    KeyValue load(Version version) {
        return version.with(value(version));
    }

    /// The event of a change. As in etcd, `prev_kv` is from the previous revision, even if a key changes twice in one.
    Event event(Change change, boolean prevKv) {
        Event.Builder event = Event.newBuilder();
        if (change.after() == null) {
            event.setType(Event.EventType.DELETE)
                    .setKv(KeyValue.newBuilder().setKey(change.key()).setModRevision(change.revision()));
        } else {
            event.setKv(load(change.after()));
        }
        Version before = prevKv ? previous(change) : null;
        if (before != null) {
            event.setPrevKv(load(before));
        }
        return event.build();
    }

    /// The version in the `prev_kv` of a change.
    @Nullable
    Version previous(Change change) {
        Version before = change.revision() > totals.compactRevision() ? change.before() : null;
        return before != null && before.mod() == change.revision() ? at(change.key(), change.revision() - 1) : before;
    }
}
