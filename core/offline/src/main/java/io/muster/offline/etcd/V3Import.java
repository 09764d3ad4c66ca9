package io.muster.offline.etcd;

import io.muster.grpc.log.V3Command;
import io.muster.keyspace.Command;
import io.muster.keyspace.wire.V3Dump;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDirectory;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds a v3 store from etcd's bbolt file and the log entries that the file lacks. Its heap does not grow with them.
final class V3Import {
    private static final Logger LOG = LoggerFactory.getLogger(V3Import.class);
    private static final long PROGRESS_NANOS = 5_000_000_000L;
    private static final int TRIES = 3;

    private final EtcdDirectory directory;
    private final V3Translation translation;
    private final Consumer<String> progress;
    private long reported = System.nanoTime();

    /// @param version that of the cluster, as 304 for etcd 3.4
    /// @param progress gets a line every few seconds
    V3Import(EtcdDirectory directory, int version, Consumer<String> progress) {
        this.directory = directory;
        this.translation = new V3Translation(version);
        this.progress = progress;
    }

    /// What an uncommitted entry means for the v3 store.
    List<Command> commands(EtcdEntry entry) throws IOException {
        return translation.commands(entry).stream()
                .<Command>map(command -> new Command.V3(command.toByteArray()))
                .toList();
    }

    /// Writes a member's store as of a committed entry.
    void writeTo(Path target, long committed) throws IOException {
        try (BackendDirectory stores = new RocksDirectory(target);
                BackendDirectory.Staging staging = stores.stage()) {
            MvccStore store = load(staging.backend(), committed);
            staging.commit();
            LOG.info(
                    "imported {} v3 keys at revision {}",
                    store.state().keys(),
                    store.state().revision());
        }
    }

    /// Passes on the store after the whole log, for a new cluster. etcd may be running.
    ///
    /// @param scratch a place for a temporary store
    void copy(Path scratch, EtcdContent.V3Reader reader) throws IOException {
        try (BackendDirectory stores = new RocksDirectory(scratch)) {
            for (int left = TRIES; ; left--) {
                try (BackendDirectory.Staging staging = stores.stage()) {
                    MvccStore store = load(staging.backend(), Long.MAX_VALUE);
                    // There are no other members to wait for.
                    store.apply(1, Instant.now(), List.of());
                    try (MvccView view = store.view()) {
                        SnapshotContent rows = out -> BackendDump.write(view.tables(), out);
                        reader.read(new V3Dump(
                                0, view.state().revision(), view.state().keys(), 0, rows::copyTo));
                        return;
                    }
                } catch (Changed e) {
                    if (left == 1) {
                        throw e;
                    }
                }
            }
        }
    }

    private MvccStore load(Backend backend, long committed) throws IOException {
        Path file = DbHead.read(directory).file();
        if (Files.notExists(file) || Files.size(file) == 0) {
            return replay(new MvccStore(backend), 0, committed);
        }
        try (BoltFile db = BoltFile.open(file)) {
            return replay(load(db, file, backend), BoltImport.consistentIndex(db), committed);
        }
    }

    // A running etcd reuses pages, which may look like damage or go unnoticed.
    private MvccStore load(BoltFile db, Path file, Backend backend) throws IOException {
        try {
            MvccStore store = BoltImport.load(db, backend, (done, total) -> {
                requireUnchanged(db, file);
                report((done >> 20) + " of at most " + (total >> 20) + " MiB");
            });
            requireUnchanged(db, file);
            return store;
        } catch (Damage e) {
            requireUnchanged(db, file);
            throw e;
        }
    }

    private MvccStore replay(MvccStore store, long after, long committed) throws IOException {
        V3Survey.forEachAfter(directory, after, entry -> {
            List<V3Command> commands = entry.index() <= committed ? translation.commands(entry) : List.of();
            if (!commands.isEmpty()) {
                store.apply(entry.index(), Instant.EPOCH, commands);
            }
            report("log entry " + entry.index());
        });
        // A command without a kind only marks the store as etcd's.
        V3Command mark =
                V3Command.newBuilder().setEtcdVersion(translation.version()).build();
        store.apply(committed, Instant.EPOCH, List.of(mark));
        return store;
    }

    private void report(String position) throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the import was interrupted");
        }
        if (System.nanoTime() - reported > PROGRESS_NANOS) {
            reported = System.nanoTime();
            progress.accept("importing etcd's v3 data: " + position);
        }
    }

    private static void requireUnchanged(BoltFile db, Path file) throws IOException {
        if (db.hasChanged()) {
            throw new Changed(file);
        }
    }

    private static final class Changed extends IOException {
        private static final long serialVersionUID = 1L;

        Changed(Path file) {
            super("etcd writes to " + file + " while it is read, so a copy would omit the v3 keys, leases and users;"
                    + " stop etcd first, or use etcdctl snapshot save");
        }
    }
}
