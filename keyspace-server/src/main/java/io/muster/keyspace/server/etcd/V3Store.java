package io.muster.keyspace.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.keyspace.server.process.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// etcd's v3 store: the bbolt file, and the log entries that etcd had not yet written to it.
final class V3Store {
    /// For a log that may have v3 requests anywhere.
    static final long UNKNOWN = Long.MAX_VALUE;

    private static final int TRIES = 5;
    private static final int HEADER = 100;

    private final V3Auth auth = new V3Auth();
    private final V3Keys keys;
    private long consistentIndex;
    private int version;

    private V3Store(long maxBytes) {
        keys = new V3Keys(auth, maxBytes);
    }

    /// Reads the store of a data directory. etcd may be running.
    ///
    /// @param lastRequest the index of the last v3 request in the log, which is only read if the file lacks that
    static V3Summary summarize(EtcdDirectory directory, long lastRequest) {
        try {
            long snapshot = directory.snapshotIndex();
            Path file = directory.snap().resolve("db");
            if (Files.notExists(file)) {
                V3Store store = new V3Store(maxBytes());
                store.replay(directory, snapshot, lastRequest);
                return store.summary();
            }
            // A store that was received from the leader replaces the file at etcd's next start.
            Path received = directory.snap().resolve("%016x.snap.db".formatted(snapshot));
            if (Files.exists(received) && consistentIndex(file) < snapshot) {
                file = received;
            }
            return read(
                    file,
                    maxBytes(),
                    store -> store.replay(directory, Math.max(store.consistentIndex, snapshot), lastRequest));
        } catch (IOException e) {
            return V3Summary.unreadable(Reason.of(e));
        }
    }

    /// Reads a bbolt file alone, such as a snapshot.
    ///
    /// @param maxBytes the memory for the index of keys
    static V3Summary summarize(Path file, long maxBytes) {
        try {
            return read(file, maxBytes, _ -> {});
        } catch (IOException e) {
            return V3Summary.unreadable(Reason.of(e));
        }
    }

    /// The share of the heap for the index of keys.
    static long maxBytes() {
        return Runtime.getRuntime().maxMemory() / 4;
    }

    /// The big-endian number that begins a revision or an index.
    static long number(ByteString bytes) throws InvalidProtocolBufferException {
        if (bytes.size() < Long.BYTES) {
            throw new InvalidProtocolBufferException("a truncated number");
        }
        return bytes.asReadOnlyByteBuffer().getLong();
    }

    private interface Rest {
        void apply(V3Store store) throws IOException;
    }

    private static V3Summary read(Path file, long maxBytes, Rest rest) throws IOException {
        for (int left = TRIES; ; left--) {
            try (BoltFile db = BoltFile.open(file)) {
                try {
                    // Only the file in a v2 backup lacks a server's buckets, and it lacks all of them.
                    if ((db.has("alarm") || db.has("auth")) && !db.has("key")) {
                        throw new Damage(file, "it has no bucket key");
                    }
                    V3Store store = new V3Store(maxBytes);
                    store.loadMeta(db);
                    store.auth.load(db);
                    store.keys.load(db);
                    rest.apply(store);
                    return store.summary();
                } catch (IOException e) {
                    if (!db.hasChanged()) {
                        throw e;
                    }
                    if (left == 1) {
                        throw new IOException(file + " changes faster than it can be read; try again", e);
                    }
                }
            }
        }
    }

    private static long consistentIndex(Path file) throws IOException {
        try (BoltFile db = BoltFile.open(file)) {
            V3Store store = new V3Store(0);
            store.loadMeta(db);
            return store.consistentIndex;
        }
    }

    private void loadMeta(BoltFile db) throws IOException {
        db.forEach("meta", item -> {
            if (item.key().toStringUtf8().equals("consistent_index")) {
                consistentIndex = number(item.value());
            }
        });
        db.forEach("cluster", item -> {
            if (item.key().toStringUtf8().equals("clusterVersion")) {
                version = SystemKeys.version(item.value().toStringUtf8());
            }
        });
    }

    // Uncommitted entries count too, because a member records late what was committed.
    private void replay(EtcdDirectory directory, long after, long lastRequest) throws IOException {
        if (lastRequest <= after || directory.logs().isEmpty()) {
            return;
        }
        List<Path> files = directory.logsFrom(after);
        EtcdLog log = new EtcdLog(after, 0, this::apply);
        new WalReader(log).readOn(files, true);
        for (EtcdEntry entry : log.uncommitted()) {
            apply(entry);
        }
    }

    private void apply(EtcdEntry entry) throws IOException {
        if (entry.type() != EtcdEntry.REQUEST) {
            return;
        }
        ProtoFields request = new ProtoFields(entry.data());
        // v2 requests have no header
        if (request.has(HEADER)) {
            String user = request.message(HEADER).text(2);
            keys.apply(request, user);
            auth.apply(request, user);
        }
    }

    private V3Summary summary() {
        return new V3Summary(keys.size(), keys.isPartial(), auth.users(), auth.isEnabled(), version, "");
    }
}
