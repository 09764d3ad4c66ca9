package io.muster.mvcc;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.MeteredView;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.History;
import io.muster.mvcc.kv.KeptChange;
import io.muster.mvcc.kv.Keys;
import io.muster.mvcc.kv.RangeChunks;
import io.muster.mvcc.kv.RangeCounts;
import io.muster.mvcc.kv.RangeOutlines;
import io.muster.mvcc.kv.RangeQuery;
import io.muster.mvcc.kv.SortMemory;
import io.muster.mvcc.kv.Totals;
import io.muster.mvcc.kv.Transaction;
import io.muster.mvcc.kv.WriteOutline;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot of the backend, which is closed with the last view that shares it.
final class StoreView implements MvccView, Backend.View {
    private final Backend.View snapshot;
    private final TableReader cached;
    private final AtomicInteger sharers;
    private final StoredState stored;
    private final long purged;
    private final RangeCounts counts;
    private final SortMemory sortBytes;
    private final RangeOutlines outlines;
    private final Keys keys;
    private final AtomicBoolean closed = new AtomicBoolean();

    /// @param cached the snapshot behind the cache. It is for single keys only: scans and hashes would displace them.
    /// @param purged a compaction revision after which the snapshot has all history
    StoreView(
            Backend.View snapshot,
            TableReader cached,
            StoredState stored,
            long purged,
            RangeCounts counts,
            SortMemory sortBytes) {
        this(snapshot, cached, new AtomicInteger(1), stored, purged, counts, sortBytes);
    }

    private StoreView(
            Backend.View snapshot,
            TableReader cached,
            AtomicInteger sharers,
            StoredState stored,
            long purged,
            RangeCounts counts,
            SortMemory sortBytes) {
        this.snapshot = snapshot;
        this.cached = cached;
        this.sharers = sharers;
        this.stored = stored;
        this.purged = purged;
        this.counts = counts;
        this.sortBytes = sortBytes;
        this.outlines = new RangeOutlines(counts, sortBytes);
        this.keys = new Keys(snapshot, stored.totals());
    }

    /// Another view of the same state. This one must be open.
    StoreView share() {
        sharers.incrementAndGet();
        return new StoreView(snapshot, cached, sharers, stored, purged, counts, sortBytes);
    }

    @Override
    public MvccState state() {
        return stored.summary();
    }

    @Override
    public Backend.View tables() {
        return this;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        return snapshot.get(table, key);
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return snapshot.scan(table, from, to);
    }

    @Override
    public Result<RangeResponse> range(RangeRequest request, Identity identity, ResponseMemory memory) {
        return range(stored, request.getRangeEnd().isEmpty() ? cached : snapshot, request, identity, memory, counts);
    }

    static Result<RangeResponse> range(
            StoredState stored,
            TableReader tables,
            RangeRequest request,
            Identity identity,
            ResponseMemory memory,
            RangeCounts counts) {
        V3Error denied = check(stored, request, identity);
        return denied == null
                ? RangeQuery.run(new Keys(tables, stored.totals()), request, memory, counts)
                : denied.result();
    }

    @Override
    public Result<TxnResponse> read(TxnRequest request, Identity identity, ResponseMemory memory) {
        V3Error denied = check(request, identity);
        return denied == null ? Transaction.read(keys, request, memory, counts) : denied.result();
    }

    @Override
    public Result<Outline<RangeResponse>> outline(RangeRequest request, Identity identity) {
        V3Error denied = check(stored, request, identity);
        return denied == null ? outlines.outline(keys, request) : denied.result();
    }

    @Override
    public Result<Outline<TxnResponse>> outline(TxnRequest request, Identity identity) {
        V3Error denied = check(request, identity);
        return denied == null ? Transaction.outline(keys, request, outlines) : denied.result();
    }

    @Override
    public Result<RangeChunks> chunks(RangeRequest request, Identity identity) {
        V3Error denied = check(stored, request, identity);
        return denied == null ? outlines.chunks(keys, request) : denied.result();
    }

    @Override
    @SuppressWarnings("unchecked") // the outline has the type of the response
    public <A extends Message> Outline<A> complete(V3Command command, A response) {
        return (Outline<A>) WriteOutline.of(keys, outlines, command, response);
    }

    @Override
    public MvccView metered(IntConsumer work) {
        closed.set(true);
        return new StoreView(new MeteredView(snapshot, work), cached, sharers, stored, purged, counts, sortBytes);
    }

    @Override
    public MvccView unpurged() {
        closed.set(true);
        Totals totals = stored.totals();
        Totals earlier = totals.compacted(Math.min(purged, totals.compactRevision()), totals.compactedBytes());
        return new StoreView(snapshot, cached, sharers, stored.with(earlier), purged, counts, sortBytes);
    }

    @Override
    public Inspector inspect(Identity identity) {
        return new Inspector(keys, stored.auth(), identity);
    }

    @Override
    public EventCursor events(long revision, int sub) {
        return new EventCursor(keys, revision, sub);
    }

    @Override
    public Result<HashKVResponse> hashKv(long revision) {
        return History.hash(keys, revision);
    }

    @Override
    public void history(Consumer<KeptChange> visitor) {
        KeptChange.forEach(keys, visitor);
    }

    @Override
    public int hash() {
        var hash = new CRC32C();
        if (hashKv(0) instanceof Result.Ok<HashKVResponse> history) {
            hash.update(history.value().toByteArray());
        }
        for (Table table : List.of(Table.LEASES, Table.AUTH)) {
            try (Cursor rows = scan(table, new byte[0], null)) {
                while (rows.next()) {
                    hash.update(rows.key());
                    hash.update(rows.value());
                }
            }
        }
        hash.update(stored.alarms().bytes());
        return (int) hash.getValue();
    }

    @Override
    public void close() {
        outlines.close();
        if (closed.compareAndSet(false, true) && sharers.decrementAndGet() == 0) {
            snapshot.close();
        }
    }

    private static @Nullable V3Error check(StoredState stored, RangeRequest request, Identity identity) {
        return stored.auth().checkRead(identity, KeyRange.of(request.getKey(), request.getRangeEnd()));
    }

    private @Nullable V3Error check(TxnRequest request, Identity identity) {
        V3Command command =
                V3Command.newBuilder().setIdentity(identity).setTxn(request).build();
        return stored.auth().check(command, snapshot);
    }
}
