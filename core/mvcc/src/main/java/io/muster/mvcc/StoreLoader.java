package io.muster.mvcc;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.kv.HistoryLoader;
import io.muster.mvcc.lease.Leases;
import java.io.IOException;
import java.util.List;

/// Fills an empty backend with the content of another store, in batches of bounded size. The backend is usable only
/// after [#finish].
public final class StoreLoader {
    private static final int BATCH_BYTES = 1 << 20;

    private final Backend backend;
    private final Overlay tables;
    private final HistoryLoader history;
    private final boolean withValues;

    /// @param compactRevision -1 if the store was never compacted
    public StoreLoader(Backend backend, long compactRevision) {
        this(backend, compactRevision, true);
    }

    private StoreLoader(Backend backend, long compactRevision, boolean withValues) {
        if (backend.get(Table.META, StoredState.KEY) != null) {
            throw new IllegalArgumentException("the backend already holds a store");
        }
        this.backend = backend;
        this.tables = new Overlay(backend);
        this.history = new HistoryLoader(tables, compactRevision);
        this.withValues = withValues;
    }

    /// A loader that leaves the table `VALUES` empty, for a dump that takes the values from their source.
    public static StoreLoader withoutValues(Backend backend, long compactRevision) {
        return new StoreLoader(backend, compactRevision, false);
    }

    /// Passes on the row of `VALUES` that [#put] makes of a version, if there is such a row.
    public static void sendValue(int sub, KeyValue version, BackendDump.RowSink sink) throws IOException {
        if (!version.getValue().isEmpty()) {
            sink.take(
                    HistoryLoader.valueKey(version.getModRevision(), sub),
                    version.getValue().toByteArray());
        }
    }

    /// Adds a version. Puts and deletions must come in the order of their revisions, or, if nobody will read the
    /// history, in that order for each key.
    ///
    /// @param sub the position among the changes of its revision
    public void put(int sub, KeyValue version) {
        history.put(sub, version);
        writeAbove(BATCH_BYTES);
    }

    public void delete(long revision, int sub, ByteString key) {
        history.delete(revision, sub, key);
        writeAbove(BATCH_BYTES);
    }

    /// Adds a lease with a new ID.
    public void lease(StoredLease lease) {
        Leases.add(tables, lease);
        writeAbove(BATCH_BYTES);
    }

    /// Adds a row as it is.
    void row(Mutation row) {
        tables.add(row);
        writeAbove(BATCH_BYTES);
    }

    /// Sets the users and roles. Call it once.
    public void auth(StoredAuth auth, List<StoredUser> users, List<StoredRole> roles) {
        AuthState.write(tables, auth, users, roles);
    }

    /// Completes the store, with the applied index 0. It does not flush the backend.
    ///
    /// @param leastRevision counts if no change and no compaction has a later revision
    public MvccStore finish(long leastRevision, List<AlarmMember> alarms) {
        writeAbove(0);
        long leaseBytes = 0;
        try (Cursor rows = backend.scan(Table.LEASES, new byte[0], null)) {
            while (rows.next()) {
                leaseBytes += (long) rows.key().length + rows.value().length;
            }
        }
        var state = new StoredState(
                0, history.totals(leastRevision), leaseBytes, new Alarms(List.copyOf(alarms)), AuthState.load(backend));
        backend.write(List.of(state.row()));
        return new MvccStore(backend);
    }

    private void writeAbove(long bytes) {
        if (tables.bytes() > bytes) {
            List<Mutation> rows = tables.mutations();
            rows.removeIf(row -> !withValues && row.table() == Table.VALUES);
            backend.write(rows);
            tables.clear();
        }
    }
}
