package io.muster.mvcc;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.kv.HistoryLoader;
import io.muster.mvcc.kv.Totals;
import io.muster.mvcc.lease.Leases;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The rows that etcd's snapshot format lacks, but on which the effect of later log entries depends: the stamps of
/// leases, the tokens and revisions of users, and the digest.
public final class ReplayRows {
    private static final byte AUTH = 'a';
    private static final byte LEASES = 'l';
    private static final byte STATE = 's';

    private final Backend backend;
    private final Totals imported;

    /// Begins to replace these rows in a store that was imported from a snapshot. Open the store again afterwards.
    public ReplayRows(Backend backend) {
        this.backend = backend;
        this.imported = StoredState.load(backend).totals();
        try (Backend.View before = backend.view()) {
            export(before, (key, _) -> write(key, null));
        }
    }

    /// Passes on the rows in ascending order. The first byte of a key is a lowercase letter for its table.
    public static void export(TableReader tables, BiConsumer<byte[], byte[]> to) {
        for (byte tag : new byte[] {AUTH, LEASES}) {
            try (Cursor rows = tables.scan(table(tag), new byte[0], null)) {
                while (rows.next() && !(tag == LEASES && Leases.isAttachment(rows.key()))) {
                    to.accept(tagged(tag, rows.key()), rows.value());
                }
            }
        }
        to.accept(tagged(STATE, StoredState.KEY), Objects.requireNonNull(tables.get(Table.META, StoredState.KEY)));
    }

    /// Takes a row of [#export].
    public void add(byte[] key, byte[] value) {
        write(key, value);
        if (key[0] == STATE) {
            HistoryLoader.shift(backend, StoredState.load(backend).totals().historyBytes() - imported.historyBytes());
        }
    }

    private void write(byte[] key, byte @Nullable [] value) {
        backend.write(List.of(new Mutation(table(key[0]), Arrays.copyOfRange(key, 1, key.length), value)));
    }

    private static byte[] tagged(byte tag, byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(tag).put(key).array();
    }

    private static Table table(byte tag) {
        return switch (tag) {
            case AUTH -> Table.AUTH;
            case LEASES -> Table.LEASES;
            case STATE -> Table.META;
            default -> throw new IllegalArgumentException("no table has the tag " + tag);
        };
    }
}
