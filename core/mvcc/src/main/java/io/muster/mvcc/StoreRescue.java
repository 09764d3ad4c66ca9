package io.muster.mvcc;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.v3.KeyValue;
import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.NoRows;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.ReadableRows;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.kv.KeyRescue;
import io.muster.mvcc.lease.Leases;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Builds a sound store from the readable rows of a damaged one: its newest keys, leases, users and alarms. The history
/// is left behind, so the caller must compact the result before clients see it.
public final class StoreRescue {
    /// The TTL of a lease that is unreadable. A client that still renews it keeps its keys.
    public static final long SUBSTITUTE_TTL = 600;

    /// The new store, and what it lacks.
    ///
    /// @param lostKeys those with a known version are in the store, with the placeholder as their value
    /// @param unknownKeys the ranges in which even the names of keys may be lost
    /// @param expectedKeys how many keys the damaged store had; -1 if that, its alarms and its index are unreadable
    /// @param substitutes the leases that were unreadable, but have keys
    /// @param lostLeases whether some leases are unreadable
    /// @param lostAuth whether some users or roles, or the switch, are unreadable
    public record Rescued(
            MvccStore store,
            NavigableMap<ByteString, KeyRescue.LostKey> lostKeys,
            List<ReadableRows.Gap> unknownKeys,
            long expectedKeys,
            Set<Long> substitutes,
            boolean lostLeases,
            boolean lostAuth) {}

    private final ReadableRows rows;
    private final @Nullable StoredState state;

    /// Reads only the state of the store.
    ///
    /// @throws IllegalStateException if it has an unknown format
    public StoreRescue(TableReader damaged) {
        TableReader tables = damaged;
        StoredState found = null;
        try {
            StoredState.requireKnownFormat(damaged);
            byte[] row = damaged.get(Table.META, StoredState.KEY);
            found = row == null ? null : StoredState.parse(row, AuthState.load(NoRows.INSTANCE));
            tables = UndoLog.rolledBack(damaged);
        } catch (DamagedStoreException _) {
            // An unfinished entry that stays is applied again.
        }
        this.rows = new ReadableRows(tables);
        this.state = found;
    }

    /// The Raft index of the last applied entry; -1 if that is unreadable or the store is empty.
    public long appliedIndex() {
        return state == null ? -1 : state.appliedIndex();
    }

    /// Whether it has neither readable nor unreadable rows.
    public boolean isEmpty() {
        for (Table table : Table.values()) {
            try (Cursor cursor = rows.tables().scan(table, new byte[0], null)) {
                if (cursor.next()) {
                    return false;
                }
            } catch (DamagedStoreException _) {
                return false;
            }
        }
        return true;
    }

    /// Fills an empty backend, and does not flush it.
    ///
    /// @param spares possibly outdated rows of the same store, for values and the root user
    /// @param placeholder stands for each unreadable value, so that later entries find the key as they first did
    public Rescued into(Backend target, List<TableReader> spares, ByteString placeholder, LongConsumer afterBytes) {
        StoreLoader loader =
                new StoreLoader(target, state == null ? -1 : state.totals().compactRevision());
        Set<Long> usedLeases = new TreeSet<>();
        KeyRescue keys = new KeyRescue(
                rows, spares.stream().map(ReadableRows::new).toList(), placeholder, new KeyRescue.Target() {
                    @Override
                    public void put(int sub, KeyValue version) {
                        loader.put(sub, version);
                        usedLeases.add(version.getLease());
                        afterBytes.accept(version.getSerializedSize());
                    }

                    @Override
                    public void delete(long revision, int sub, ByteString key) {
                        loader.delete(revision, sub, key);
                    }
                });
        keys.run();
        usedLeases.remove(0L);
        boolean lostLeases = copyLeases(loader, usedLeases);
        boolean lostAuth = copyAuth(target, spares);
        MvccStore store = loader.finish(
                Math.max(keys.revision(), state == null ? 0 : state.totals().revision()),
                state == null ? List.of() : state.alarms().active());
        return new Rescued(
                store,
                keys.lost(),
                keys.unknown(),
                state == null ? -1 : state.totals().keys(),
                lostLeases ? usedLeases : Set.of(),
                lostLeases,
                lostAuth);
    }

    /// Returns whether some were lost, and leaves those in `used`.
    private boolean copyLeases(StoreLoader loader, Set<Long> used) {
        List<Mutation> readable = new ArrayList<>();
        boolean whole = rows
                .forEach(Table.LEASES, row -> {
                    if (!Leases.isAttachment(row.key())) {
                        readable.add(new Mutation(Table.LEASES, row.key(), row.value()));
                    }
                })
                .stream()
                .allMatch(gap -> Leases.isAttachment(gap.after()));
        if (whole) {
            // As they are, because entries in the log refer to their stamps.
            readable.forEach(loader::row);
            return false;
        }
        Overlay remains = new Overlay(NoRows.INSTANCE);
        readable.forEach(remains::add);
        Set<Long> added = new TreeSet<>();
        Consumer<StoredLease> add = lease -> {
            if (added.add(lease.getId())) {
                loader.lease(lease);
            }
        };
        Leases.forEach(remains, add);
        Leases.forEachAfter(remains, 0, add);
        used.removeAll(added);
        used.forEach(id -> loader.lease(
                StoredLease.newBuilder().setId(id).setTtl(SUBSTITUTE_TTL).build()));
        return true;
    }

    /// Returns whether some rows were lost. Authentication is then enabled only if root can still log in.
    private boolean copyAuth(Backend target, List<TableReader> spares) {
        Overlay auth = new Overlay(target);
        boolean lost = !rows.forEach(Table.AUTH, row -> auth.put(Table.AUTH, row.key(), row.value()))
                .isEmpty();
        if (lost) {
            AuthState readable = AuthState.load(auth);
            StoredUser root = readable.user(AuthState.ROOT);
            // An earlier password is safer than no authentication. Other users may have been deleted since.
            for (TableReader spare : spares.reversed()) {
                root = root != null ? root : rootIn(spare);
            }
            // With a user, the revision is above 1, unless the switch is lost.
            boolean enabled = root != null
                    && root.getRolesList().contains(AuthState.ROOT)
                    && (readable.enabled() || readable.revision() == 1);
            long revision = Math.max(readable.revision(), root == null ? 0 : root.getPasswordRevision());
            for (String name : readable.userNames()) {
                StoredUser user = readable.user(name);
                revision = Math.max(revision, user == null ? 0 : user.getPasswordRevision());
            }
            var setting = StoredAuth.newBuilder().setEnabled(enabled).setRevision(revision + 1);
            AuthState.write(auth, setting.build(), root == null ? List.of() : List.of(root), List.of());
        }
        target.write(auth.mutations());
        return lost;
    }

    private static @Nullable StoredUser rootIn(TableReader spare) {
        Overlay readable = new Overlay(NoRows.INSTANCE);
        var _ = new ReadableRows(spare).forEach(Table.AUTH, row -> readable.put(Table.AUTH, row.key(), row.value()));
        return AuthState.load(readable).user(AuthState.ROOT);
    }
}
