package io.muster.mvcc.lease;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.log.LeaseTimeLeft;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The leases in [Table#LEASES]. They have no deadline here: the leader measures their time and reports it in the log.
public final class Leases {
    // The first byte of a row's key. The rest is big-endian numbers, and a client's key.
    private static final byte TOTALS = 0;
    private static final byte BY_ID = 1;
    private static final byte BY_STAMP = 2;
    private static final byte KEYS = 3;

    private static final byte[] NOTHING = {};
    private static final int CHUNK_BYTES = 128 << 10;

    private Leases() {}

    /// The figures of all leases.
    ///
    /// @param stamp the newest stamp; 0 before the first grant
    /// @param count the number of leases
    public record Totals(long stamp, long count) {}

    public static Totals totals(TableReader tables) {
        byte[] row = tables.get(Table.LEASES, new byte[] {TOTALS});
        if (row == null) {
            return new Totals(0, 0);
        }
        ByteBuffer numbers = ByteBuffer.wrap(row);
        return new Totals(numbers.getLong(), numbers.getLong());
    }

    public static boolean exists(TableReader tables, long id) {
        return tables.get(Table.LEASES, row(BY_ID, id)) != null;
    }

    public static @Nullable StoredLease find(TableReader tables, long id) {
        byte[] row = tables.get(Table.LEASES, row(BY_ID, id));
        return row == null ? null : parse(row);
    }

    /// The seconds that a lease had left at its stamp.
    public static long span(StoredLease lease) {
        return lease.getRemainingTtl() > 0 ? lease.getRemainingTtl() : lease.getTtl();
    }

    /// Visits the leases with a later stamp, in the order of their stamps.
    public static void forEachAfter(TableReader tables, long stamp, Consumer<StoredLease> visitor) {
        try (Cursor rows = tables.scan(Table.LEASES, row(BY_STAMP, stamp + 1), new byte[] {KEYS})) {
            while (rows.next()) {
                visitor.accept(parse(rows.value()));
            }
        }
    }

    /// Visits the keys of a lease in ascending chunks, with no cursor open, until the visitor returns false. Together
    /// they may not fit the heap.
    public static boolean everyChunk(TableReader tables, long id, Predicate<List<ByteString>> visitor) {
        List<ByteString> chunk = keys(tables, id, ByteString.EMPTY);
        while (!chunk.isEmpty() && visitor.test(chunk)) {
            chunk = keys(tables, id, chunk.getLast().concat(ByteString.copyFrom(new byte[1])));
        }
        return chunk.isEmpty();
    }

    static List<ByteString> keys(TableReader tables, long id, ByteString from) {
        int prefix = row(KEYS, id).length;
        List<ByteString> keys = new ArrayList<>();
        // IDs are ordered as unsigned numbers, so -1 is the last.
        try (Cursor rows = tables.scan(Table.LEASES, keyRow(id, from), id == -1 ? null : row(KEYS, id + 1))) {
            for (long bytes = 0; bytes < CHUNK_BYTES && rows.next(); ) {
                byte[] row = rows.key();
                keys.add(ByteString.copyFrom(row, prefix, row.length - prefix));
                bytes += row.length;
            }
        }
        return keys;
    }

    /// Whether a row attaches a key to a lease. These rows come last, and follow from the keys.
    public static boolean isAttachment(byte[] row) {
        return row.length > 0 && row[0] == KEYS;
    }

    /// Attaches a key that does not have this lease.
    public static void attach(Overlay tables, long id, ByteString key) {
        tables.replace(new Mutation(Table.LEASES, keyRow(id, key), NOTHING), null);
    }

    /// Detaches a key that has this lease.
    public static void detach(Overlay tables, long id, ByteString key) {
        tables.replace(new Mutation(Table.LEASES, keyRow(id, key), null), NOTHING);
    }

    /// Applies a command.
    ///
    /// @param deleteKeys deletes existing keys and detaches them; all of its calls share one new revision
    /// @return a response without a header
    public static Result<Message> apply(
            LeaseCommand command, Instant time, Overlay tables, Consumer<List<ByteString>> deleteKeys) {
        return switch (command.getKindCase()) {
            case GRANT -> grant(command.getGrant(), time, tables);
            case REVOKE -> revoke(find(tables, command.getRevoke().getID()), tables, deleteKeys);
            case KEEP_ALIVE -> keepAlive(command.getKeepAlive().getID(), time, tables);
            case TIME_LEFT -> timeLeft(command.getTimeLeft(), time, tables, deleteKeys);
            case KIND_NOT_SET -> V3Error.NOT_CAPABLE.result();
        };
    }

    /// Adds a lease of another store, whose ID must be new.
    public static void add(Overlay tables, StoredLease lease) {
        store(lease.toBuilder().clearStamp(), Instant.EPOCH, tables);
    }

    /// Gives all leases their full TTL, and stamps in the order of their IDs.
    ///
    /// @param spill runs after each change, while no cursor is open
    public static void restart(Overlay tables, Instant time, Runnable spill) {
        LongStream.Builder all = LongStream.builder();
        forEach(tables, lease -> all.add(lease.getId()));
        long[] ids = all.build().toArray();
        // All old stamps go first, because the new ones reuse their numbers.
        for (long id : ids) {
            tables.delete(
                    Table.LEASES, row(BY_STAMP, requireNonNull(find(tables, id)).getStamp()));
            spill.run();
        }
        tables.delete(Table.LEASES, new byte[] {TOTALS});
        for (long id : ids) {
            store(
                    StoredLease.newBuilder()
                            .setId(id)
                            .setTtl(requireNonNull(find(tables, id)).getTtl()),
                    time,
                    tables);
            spill.run();
        }
    }

    /// Visits all leases in the order of their IDs as unsigned numbers.
    public static void forEach(TableReader tables, Consumer<StoredLease> visitor) {
        try (Cursor rows = tables.scan(Table.LEASES, new byte[] {BY_ID}, new byte[] {BY_STAMP})) {
            while (rows.next()) {
                visitor.accept(parse(rows.value()));
            }
        }
    }

    private static Result<Message> grant(LeaseGrantRequest request, Instant time, Overlay tables) {
        if (exists(tables, request.getID())) {
            return V3Error.LEASE_EXISTS.result();
        }
        store(StoredLease.newBuilder().setId(request.getID()).setTtl(request.getTTL()), time, tables);
        return Result.of(LeaseGrantResponse.newBuilder()
                .setID(request.getID())
                .setTTL(request.getTTL())
                .build());
    }

    private static Result<Message> keepAlive(long id, Instant time, Overlay tables) {
        StoredLease lease = find(tables, id);
        var response = LeaseKeepAliveResponse.newBuilder().setID(id);
        if (lease != null) {
            store(lease.toBuilder().clearRemainingTtl(), time, tables);
            response.setTTL(lease.getTtl());
        }
        return Result.of(response.build());
    }

    private static Result<Message> timeLeft(
            LeaseTimeLeft report, Instant time, Overlay tables, Consumer<List<ByteString>> deleteKeys) {
        StoredLease lease = find(tables, report.getId());
        if (lease == null || lease.getStamp() != report.getStamp()) {
            return V3Error.LEASE_NOT_FOUND.result();
        }
        if (report.getRemainingTtl() <= 0) {
            return revoke(lease, tables, deleteKeys);
        }
        store(lease.toBuilder().setRemainingTtl(report.getRemainingTtl()), time, tables);
        return Result.of(LeaseKeepAliveResponse.newBuilder()
                .setID(lease.getId())
                .setTTL(report.getRemainingTtl())
                .build());
    }

    private static Result<Message> revoke(
            @Nullable StoredLease lease, Overlay tables, Consumer<List<ByteString>> deleteKeys) {
        if (lease == null) {
            return V3Error.LEASE_NOT_FOUND.result();
        }
        everyChunk(tables, lease.getId(), keys -> {
            deleteKeys.accept(keys);
            return true;
        });
        tables.delete(Table.LEASES, row(BY_ID, lease.getId()));
        tables.delete(Table.LEASES, row(BY_STAMP, lease.getStamp()));
        Totals totals = totals(tables);
        store(new Totals(totals.stamp(), totals.count() - 1), tables);
        return Result.of(LeaseRevokeResponse.getDefaultInstance());
    }

    private static void store(StoredLease.Builder lease, Instant time, Overlay tables) {
        Totals before = totals(tables);
        boolean isNew = lease.getStamp() == 0;
        if (!isNew) {
            tables.delete(Table.LEASES, row(BY_STAMP, lease.getStamp()));
        }
        long stamp = before.stamp() + 1;
        byte[] bytes =
                lease.setStamp(stamp).setStampTime(time.toEpochMilli()).build().toByteArray();
        tables.put(Table.LEASES, row(BY_ID, lease.getId()), bytes);
        tables.put(Table.LEASES, row(BY_STAMP, stamp), bytes);
        store(new Totals(stamp, before.count() + (isNew ? 1 : 0)), tables);
    }

    private static void store(Totals totals, Overlay tables) {
        byte[] numbers = ByteBuffer.allocate(16)
                .putLong(totals.stamp())
                .putLong(totals.count())
                .array();
        tables.put(Table.LEASES, new byte[] {TOTALS}, numbers);
    }

    private static byte[] row(byte kind, long number) {
        return ByteBuffer.allocate(9).put(kind).putLong(number).array();
    }

    private static byte[] keyRow(long id, ByteString key) {
        ByteBuffer row = ByteBuffer.allocate(9 + key.size()).put(KEYS).putLong(id);
        key.copyTo(row);
        return row.array();
    }

    private static StoredLease parse(byte[] row) {
        try {
            return StoredLease.parseFrom(row);
        } catch (InvalidProtocolBufferException e) {
            throw DamagedStoreException.ofRows("a stored lease is malformed", e);
        }
    }
}
