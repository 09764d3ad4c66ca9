package io.muster.mvcc.kv;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.lease.Leases;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Makes the changes of one command, all at one new revision. After a failure, the caller must discard them.
public final class KeyWriter {
    private static final int DELETE_CHUNK_BYTES = 256 << 10;

    private final Overlay tables;
    private final Runnable spill;
    private final long revision;
    private final long maxEventBytes;
    private final boolean withPrevKv;
    private final List<Event> events = new ArrayList<>();
    private Keys keys;
    private long eventBytes;
    private int changes;
    private int puts;
    private boolean omitted;

    /// Starts a command.
    ///
    /// @param spill may write the overlay's changes and clear it; runs after each change, while no cursor is open
    /// @param maxEventBytes beyond this size, events are not collected
    /// @param withPrevKv whether the events get `prev_kv`
    public KeyWriter(Overlay tables, Totals totals, Runnable spill, long maxEventBytes, boolean withPrevKv) {
        this.tables = tables;
        this.spill = spill;
        this.revision = totals.revision() + 1;
        this.maxEventBytes = maxEventBytes;
        this.withPrevKv = withPrevKv;
        this.keys = new Keys(tables, totals);
    }

    /// The keyspace with the changes so far.
    public Keys keys() {
        return keys;
    }

    /// Empty if nothing has changed, or if [#eventBytes] is above the limit.
    public List<Event> events() {
        return events;
    }

    public long eventBytes() {
        return eventBytes;
    }

    public int puts() {
        return puts;
    }

    /// Whether the response lacks something that [ResponseMemory#FULL] has kept out; see [WriteOutline].
    public boolean hasOmitted() {
        return omitted;
    }

    /// Whether an error of the response's memory only leaves the response incomplete.
    boolean omits(V3Error error) {
        boolean full = error.equals(ResponseMemory.FULL);
        omitted |= full;
        return full;
    }

    public Result<PutResponse> put(PutRequest request, ResponseMemory memory) {
        if (request.getLease() != 0 && !Leases.exists(tables, request.getLease())) {
            return V3Error.LEASE_NOT_FOUND.result();
        }
        ByteString key = KeyRange.detached(request.getKey());
        Version before = keys.newest(key);
        PutResponse.Builder response = PutResponse.newBuilder();
        ByteString value = request.getValue();
        long lease = request.getLease();
        if (before != null) {
            value = request.getIgnoreValue() ? keys.value(before) : value;
            lease = request.getIgnoreLease() ? before.lease() : lease;
            if (request.getPrevKv()) {
                V3Error error = memory.grow(before.heapBytes(true));
                if (error == null) {
                    response.setPrevKv(keys.load(before));
                } else if (!omits(error)) {
                    return error.result();
                }
            }
        } else if (request.getIgnoreValue() || request.getIgnoreLease()) {
            return V3Error.KEY_NOT_FOUND.result();
        }
        long create = before == null ? revision : before.create();
        long number = before == null ? 1 : before.number() + 1;
        var after = new Version(key, create, revision, changes, number, lease, value.size());
        change(key, before, after, value.toByteArray());
        puts++;
        return Result.of(response.setHeader(keys.header()).build());
    }

    public Result<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, ResponseMemory memory) {
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        int first = changes;
        KeyRange rest = KeyRange.of(KeyRange.detached(request.getKey()), request.getRangeEnd());
        while (rest != null) {
            List<Version> chunk = new ArrayList<>();
            rest = readChunk(rest, chunk);
            for (Version version : chunk) {
                if (request.getPrevKv()) {
                    V3Error error = memory.grow(version.heapBytes(true));
                    if (error == null) {
                        response.addPrevKvs(keys.load(version));
                    } else if (!omits(error)) {
                        return error.result();
                    }
                }
                change(version.key(), version, null, new byte[0]);
            }
        }
        return Result.of(
                response.setDeleted(changes - first).setHeader(keys.header()).build());
    }

    /// Deletes those of the keys that exist. They must be ascending.
    public void delete(List<ByteString> names) {
        for (Version before : keys.newest(names)) {
            change(before.key(), before, null, new byte[0]);
        }
    }

    /// Compacts logically, with one seek. [Purger] deletes the rows.
    public Result<CompactionResponse> compact(long at) {
        Totals totals = keys.totals();
        if (at <= totals.compactRevision()) {
            return V3Error.COMPACTED.result();
        }
        if (at > totals.revision()) {
            return V3Error.FUTURE_REVISION.result();
        }
        try (Cursor later = keys.changes(at + 1, 0, revision)) {
            long compactedBytes = later.next() ? Change.read(later).historyBytes() : totals.historyBytes();
            keys = new Keys(tables, totals.compacted(at, compactedBytes));
        }
        return Result.of(
                CompactionResponse.newBuilder().setHeader(keys.header()).build());
    }

    /// Returns the rest of the range, or null at its end.
    private @Nullable KeyRange readChunk(KeyRange range, List<Version> chunk) {
        try (KeyCursor cursor = keys.scan(range, keys.totals().revision())) {
            long bytes = 0;
            while (cursor.next()) {
                Version version = cursor.version();
                if (bytes >= DELETE_CHUNK_BYTES) {
                    return new KeyRange(version.key(), range.end());
                }
                chunk.add(version);
                bytes += version.heapBytes(false);
            }
            return null;
        }
    }

    private void change(ByteString key, @Nullable Version before, @Nullable Version after, byte[] value) {
        var change = new Change(
                revision, changes++, key, before, after, keys.totals().historyBytes());
        keys = new Keys(tables, write(tables, keys.totals(), change, value));
        eventBytes += change.eventBytes();
        if (eventBytes <= maxEventBytes) {
            events.add(keys.event(change, withPrevKv));
        } else {
            events.clear();
        }
        spill.run();
    }

    /// Writes the rows of a change, and returns the totals after it.
    static Totals write(Overlay tables, Totals totals, Change change, byte[] value) {
        ByteString key = change.key();
        Version before = change.before();
        Version after = change.after();
        byte[] row = change.row();
        tables.put(Table.REVISIONS, RowKeys.change(change.revision(), change.sub()), row);
        byte[] ended = before == null ? null : before.row();
        if (ended != null) {
            tables.put(Table.VERSIONS, RowKeys.version(key, change.revision(), change.sub()), ended);
        }
        tables.replace(new Mutation(Table.LATEST, key.toByteArray(), after == null ? null : after.row()), ended);
        if (after != null && value.length > 0) {
            tables.put(Table.VALUES, RowKeys.value(after), value);
        }
        moveLease(tables, key, before == null ? 0 : before.lease(), after == null ? 0 : after.lease());
        var checksum = new CRC32C();
        // A row starts with the size of the history before it.
        int skipped = totals.lineage() == Lineage.OWN ? 0 : Long.BYTES;
        checksum.update(row, skipped, row.length - skipped);
        checksum.update(value);
        return totals.after(change, checksum.getValue());
    }

    private static void moveLease(Overlay tables, ByteString key, long from, long to) {
        if (from != to && from != 0) {
            Leases.detach(tables, from, key);
        }
        if (from != to && to != 0) {
            Leases.attach(tables, to, key);
        }
    }
}
