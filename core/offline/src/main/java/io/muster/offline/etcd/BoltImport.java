package io.muster.offline.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredLease;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.KeyValue;
import io.muster.keyspace.wire.V3Dump;
import io.muster.member.bolt.BoltNames;
import io.muster.member.bolt.BoltRevision;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.StoreLoader;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDump;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Copies etcd's buckets into a v3 store: the history with its revisions, leases, users, roles and alarms. Only users,
/// roles and alarms are held in memory.
public final class BoltImport {
    private static final int REPORT_BYTES = 1 << 20;

    /// The observer of a long copy, which it can end by throwing.
    @FunctionalInterface
    public interface Progress {
        /// `total` includes free pages, so `done` may never reach it.
        void at(long done, long total) throws IOException;
    }

    private final BoltFile db;
    private final StoreLoader loader;
    private final Progress progress;
    private final CRC32C history = new CRC32C();
    private long revision;
    private long done;
    private long reported;

    private BoltImport(BoltFile db, StoreLoader loader, Progress progress) {
        this.db = db;
        this.loader = loader;
        this.progress = progress;
    }

    /// Fills an empty backend, without flushing it. The store has the applied index 0.
    ///
    /// @throws Damage if the file is malformed; the backend must then be discarded
    public static MvccStore load(BoltFile db, Backend into, Progress progress) throws IOException {
        return new BoltImport(db, new StoreLoader(into, compactRevision(db)), progress).run();
    }

    /// Passes on a dump of the store that [#load] would make. The values go straight from the file to the dump, which
    /// saves most of the time and disk space.
    ///
    /// @param scratch an empty backend for the other tables
    public static void dump(BoltFile db, Backend scratch, Progress progress, EtcdContent.V3Reader reader)
            throws IOException {
        BoltImport converter = new BoltImport(db, StoreLoader.withoutValues(scratch, compactRevision(db)), progress);
        try (MvccView view = converter.run().view()) {
            SnapshotContent rows = out -> BackendDump.write(view.tables(), converter::sendValues, out);
            reader.read(new V3Dump(0, view.state().revision(), view.state().keys(), 0, rows::copyTo));
        }
    }

    /// The index of the last log entry that etcd has recorded in the file; 0 if there is none.
    public static long consistentIndex(BoltFile db) throws IOException {
        return db.find(BoltNames.META, BoltNames.CONSISTENT_INDEX, BoltImport::number)
                .orElse(0L);
    }

    // A compaction that is only scheduled already applies to readers.
    private static long compactRevision(BoltFile db) throws IOException {
        long newest = -1;
        for (String mark : List.of(BoltNames.SCHEDULED_COMPACTION, BoltNames.FINISHED_COMPACTION)) {
            newest = Math.max(
                    newest,
                    db.find(BoltNames.META, mark, BoltRevision::parse)
                            .map(BoltRevision::main)
                            .orElse(-1L));
        }
        return newest;
    }

    private MvccStore run() throws IOException {
        loadAuth();
        List<AlarmMember> alarms = new ArrayList<>();
        db.forEach(BoltNames.ALARM, item -> alarms.add(AlarmMember.parseFrom(item.key())));
        db.forEach(BoltNames.LEASE, this::loadLease);
        db.forEach(BoltNames.KEY, this::loadChange);
        return loader.finish(revision, alarms);
    }

    private void loadAuth() throws IOException {
        boolean enabled = db.find(BoltNames.AUTH, BoltNames.AUTH_ENABLED, value -> {
                    require(value.size() == 1 && (value.byteAt(0) & ~1) == 0);
                    return value.byteAt(0) == 1;
                })
                .orElse(false);
        long authRevision = db.find(BoltNames.AUTH, BoltNames.AUTH_REVISION, BoltImport::number)
                .orElse(0L);
        List<StoredUser> users = new ArrayList<>();
        db.forEach(BoltNames.USERS, item -> {
            users.add(StoredUser.parseFrom(item.value()));
            require(users.getLast().getNameBytes().equals(item.key()));
        });
        List<StoredRole> roles = new ArrayList<>();
        db.forEach(BoltNames.ROLES, item -> {
            roles.add(StoredRole.parseFrom(item.value()));
            require(roles.getLast().getNameBytes().equals(item.key()));
        });
        StoredAuth auth = StoredAuth.newBuilder()
                .setEnabled(enabled)
                .setRevision(Math.max(1, authRevision))
                .build();
        loader.auth(auth, users, roles);
    }

    // The first three fields of a stored lease are etcd's.
    private void loadLease(BoltFile.Item item) throws IOException {
        StoredLease lease = StoredLease.parseFrom(item.value());
        require(lease.getId() == number(item.key()));
        loader.lease(lease);
        count(item);
    }

    private void loadChange(BoltFile.Item item) throws IOException {
        BoltRevision position = BoltRevision.parse(item.key());
        KeyValue version = parseVersion(item, history);
        require(position.main() > 0);
        revision = position.main();
        if (version.getKey().isEmpty()) {
            // etcd's --bump-revision writes an empty entry, which only holds the revision.
            require(item.value().isEmpty());
        } else if (position.isDeletion()) {
            loader.delete(revision, position.sub(), version.getKey());
        } else {
            require(version.getModRevision() == revision);
            loader.put(position.sub(), version);
        }
        count(item);
    }

    private void sendValues(BackendDump.RowSink sink) throws IOException {
        CRC32C again = new CRC32C();
        db.forEach(BoltNames.KEY, item -> {
            BoltRevision position = BoltRevision.parse(item.key());
            KeyValue version = parseVersion(item, again);
            if (!position.isDeletion()) {
                StoreLoader.sendValue(position.sub(), version, sink);
            }
        });
        if (again.getValue() != history.getValue()) {
            throw new IOException("the snapshot has changed while it was read; stop the program that writes it, or use"
                    + " etcdctl snapshot save");
        }
    }

    private static KeyValue parseVersion(BoltFile.Item item, CRC32C checksum) throws InvalidProtocolBufferException {
        checksum.update(item.key().toByteArray());
        byte[] bytes = item.value().toByteArray();
        checksum.update(bytes);
        return KeyValue.parseFrom(bytes);
    }

    private void count(BoltFile.Item item) throws IOException {
        done += (long) item.key().size() + item.value().size();
        if (done - reported >= REPORT_BYTES) {
            reported = done;
            progress.at(done, db.size());
        }
    }

    private static long number(ByteString bytes) throws InvalidProtocolBufferException {
        require(bytes.size() == Long.BYTES);
        return ByteBuffer.wrap(bytes.toByteArray()).getLong();
    }

    // BoltFile reports this exception as damage, with the position of the entry.
    private static void require(boolean isValid) throws InvalidProtocolBufferException {
        if (!isValid) {
            throw new InvalidProtocolBufferException("a malformed entry");
        }
    }
}
