package io.muster.member.bolt;

import io.muster.common.bytes.ByteSink;
import io.muster.common.tls.Digests;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.v3.AlarmMember;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.member.v3.V3Snapshot;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.ReplayRows;
import io.muster.mvcc.auth.AuthState;
import io.muster.mvcc.lease.Leases;
import io.muster.storage.SnapshotContent;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Writes a member's state as a snapshot that etcd 3.4 to 3.6 restore. The v2 state is in an extra bucket, which etcd
/// ignores. Members and the log index are left out, because a restore sets them.
public final class BoltExport {
    private final SnapshotFile.State v2;
    private final @Nullable MvccView v3;
    private final byte @Nullable [] label;

    /// @param v2 writes a [SnapshotFile]
    /// @param v3 null if v3 was never used
    public BoltExport(SnapshotFile.State v2, @Nullable MvccView v3) {
        this(v2, v3, null);
    }

    private BoltExport(SnapshotFile.State v2, @Nullable MvccView v3, byte @Nullable [] label) {
        this.v2 = v2;
        this.v3 = v3;
        this.label = label;
    }

    /// The same export with the [ReplayRows], and with a label that says where the log continues.
    public BoltExport forReplay(byte[] label) {
        return new BoltExport(v2, v3, label);
    }

    /// The export of a member's state, until that is released.
    ///
    /// @param origin see [SnapshotFile.Content#origin]
    public static BoltExport of(SnapshotContent state, String origin) {
        return new BoltExport(
                to -> SnapshotFile.write(origin, state.withoutV3()::copyTo, to),
                state instanceof V3Snapshot both ? both.store() : null);
    }

    /// Writes the bbolt file.
    ///
    /// @param size gets the size of the file before its first byte is written
    /// @return the SHA-256 of the file, which follows it in a snapshot
    public byte[] write(LongConsumer size, ByteSink to) {
        MessageDigest digest = Digests.sha256();
        BoltWriter.write(this::addBuckets, size, (bytes, offset, count) -> {
            digest.update(bytes, offset, count);
            to.take(bytes, offset, count);
        });
        return digest.digest();
    }

    /// Writes the bbolt file and its SHA-256.
    public void write(ByteSink to) {
        byte[] hash = write(_ -> {}, to);
        to.take(hash, 0, hash.length);
    }

    private void addBuckets(BoltWriter file) {
        add(file, BoltNames.ALARM, BoltExport::alarms);
        add(file, BoltNames.AUTH, BoltExport::auth);
        add(file, BoltNames.ROLES, BoltExport::roles);
        add(file, BoltNames.USERS, BoltExport::users);
        file.bucket(BoltNames.CLUSTER, _ -> {});
        add(file, BoltNames.KEY, BoltExport::history);
        add(file, BoltNames.LEASE, BoltExport::leases);
        file.bucket(BoltNames.MEMBERS, _ -> {});
        file.bucket(BoltNames.MEMBERS_REMOVED, _ -> {});
        add(file, BoltNames.META, BoltExport::compaction);
        file.bucket(BoltNames.V2, this::v2Pieces);
        if (label != null) {
            file.bucket(BoltNames.REPLAY, bucket -> {
                bucket.put(BoltNames.LABEL, label);
                if (v3 != null) {
                    ReplayRows.export(v3.tables(), bucket::put);
                }
            });
        }
    }

    private void add(BoltWriter file, String name, BiConsumer<MvccView, BoltWriter.Tree> entries) {
        file.bucket(name, bucket -> {
            if (v3 != null) {
                entries.accept(v3, bucket);
            }
        });
    }

    private static void alarms(MvccView store, BoltWriter.Tree bucket) {
        store.state().alarms().stream()
                .map(AlarmMember::toByteArray)
                .sorted(Arrays::compareUnsigned)
                .forEach(alarm -> bucket.put(alarm, new byte[0]));
    }

    private static void auth(MvccView store, BoltWriter.Tree bucket) {
        AuthState auth = store.state().auth();
        bucket.put(BoltNames.AUTH_ENABLED, new byte[] {(byte) (auth.enabled() ? 1 : 0)});
        bucket.put(BoltNames.AUTH_REVISION, number(auth.revision()));
    }

    private static void roles(MvccView store, BoltWriter.Tree bucket) {
        AuthState auth = store.state().auth();
        for (String name : auth.roleNames()) {
            StoredRole role = Objects.requireNonNull(auth.role(name));
            bucket.put(name, role.toByteArray());
        }
    }

    private static void users(MvccView store, BoltWriter.Tree bucket) {
        AuthState auth = store.state().auth();
        for (String name : auth.userNames()) {
            StoredUser.Builder user = Objects.requireNonNull(auth.user(name)).toBuilder();
            bucket.put(name, user.clearPasswordRevision().build().toByteArray());
        }
    }

    private static void history(MvccView store, BoltWriter.Tree bucket) {
        long[] last = {1};
        store.history(change -> {
            last[0] = change.revision();
            var position = new BoltRevision(change.revision(), change.sub(), change.isDeletion());
            bucket.put(position.bytes(), change.size(), () -> change.load().toByteArray());
        });
        // etcd's `snapshot status` and `--bump-revision` take the revision from the last entry. The deletion of the
        // empty key is no event and does not count in etcd's hash.
        if (last[0] < store.state().revision()) {
            bucket.put(new BoltRevision(store.state().revision(), 0, true).bytes(), new byte[0]);
        }
    }

    // Without the remaining TTL: unless etcd makes checkpoints itself, it would use that for every later renewal.
    private static void leases(MvccView store, BoltWriter.Tree bucket) {
        Leases.forEach(store.tables(), lease -> {
            StoredLease.Builder granted =
                    StoredLease.newBuilder().setId(lease.getId()).setTtl(lease.getTtl());
            bucket.put(number(lease.getId()), granted.build().toByteArray());
        });
    }

    private static void compaction(MvccView store, BoltWriter.Tree bucket) {
        long revision = store.state().compactRevision();
        if (revision > 0) {
            byte[] mark = new BoltRevision(revision, 0, false).bytes();
            bucket.put(BoltNames.FINISHED_COMPACTION, mark);
            bucket.put(BoltNames.SCHEDULED_COMPACTION, mark);
        }
    }

    private void v2Pieces(BoltWriter.Tree bucket) {
        long[] count = {0};
        Pieces pieces = new Pieces(BoltNames.V2_PIECE_BYTES, piece -> bucket.put(number(count[0]++), piece));
        v2.writeTo(pieces);
        pieces.flush();
    }

    private static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
