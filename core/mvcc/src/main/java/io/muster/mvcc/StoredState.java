package io.muster.mvcc;

import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.kv.Lineage;
import io.muster.mvcc.kv.Totals;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The state after an entry. Its row of `META` starts with the format number, and is written with every entry.
///
/// @param leaseBytes the size of the rows of `LEASES`
record StoredState(long appliedIndex, Totals totals, long leaseBytes, Alarms alarms, AuthState auth) {
    static final byte[] KEY = "state".getBytes(StandardCharsets.US_ASCII);

    // Formats 1 to 3 ordered the values by key.
    private static final int FORMAT = 4;

    // The same row, in a store that began as etcd's.
    private static final int INHERITING = 5;
    private static final int INHERITED = 6;

    static void requireKnownFormat(TableReader tables) {
        byte[] row = tables.get(Table.META, KEY);
        int format = row == null ? FORMAT : ByteBuffer.wrap(row).getInt();
        if (format < FORMAT || format > INHERITED) {
            throw new IllegalStateException("the v3 store has format " + format + ", but this version reads formats "
                    + FORMAT + " to " + INHERITED + "; use the version that wrote it");
        }
    }

    static StoredState load(TableReader tables) {
        byte[] bytes = tables.get(Table.META, KEY);
        AuthState auth = AuthState.load(tables);
        return bytes == null ? new StoredState(0, Totals.EMPTY, 0, Alarms.NONE, auth) : parse(bytes, auth);
    }

    static StoredState parse(byte[] bytes, AuthState auth) {
        ByteBuffer row = ByteBuffer.wrap(bytes);
        Lineage lineage =
                switch (row.getInt()) {
                    case INHERITING -> Lineage.INHERITING;
                    case INHERITED -> Lineage.INHERITED;
                    default -> Lineage.OWN;
                };
        return new StoredState(row.getLong(), Totals.read(row, lineage), row.getLong(), Alarms.read(row), auth);
    }

    Mutation row() {
        byte[] active = alarms.bytes();
        ByteBuffer row = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES + Totals.BYTES + active.length);
        int format =
                switch (totals.lineage()) {
                    case OWN -> FORMAT;
                    case INHERITING -> INHERITING;
                    case INHERITED -> INHERITED;
                };
        totals.write(row.putInt(format).putLong(appliedIndex));
        return new Mutation(Table.META, KEY, row.putLong(leaseBytes).put(active).array());
    }

    StoredState with(Totals other) {
        return new StoredState(appliedIndex, other, leaseBytes, alarms, auth);
    }

    MvccState summary() {
        return new MvccState(
                appliedIndex,
                totals.revision(),
                Math.max(0, totals.compactRevision()),
                totals.keys(),
                totals.logicalBytes() + leaseBytes,
                totals.digest(),
                totals.lineage() == Lineage.INHERITING,
                alarms.typed().active(),
                auth);
    }
}
