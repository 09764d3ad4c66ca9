package io.muster.member.v3;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.common.bytes.ByteSlice;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.Command;
import io.muster.keyspace.wire.V3Dump;
import io.muster.keyspace.wire.V3Header;
import io.muster.keyspace.wire.V3Mark;
import io.muster.mvcc.Applied;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.LeaseEnds;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendClosedException;
import io.muster.mvcc.backend.BackendDirectory;
import io.muster.mvcc.backend.BackendDump;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.storage.DamagedData;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A v3 store in its directory, and its relation to the log and the snapshots. One thread at a time changes it; the
/// other methods may be called from any thread. A call that fails with [DiskFullException] may be repeated.
///
/// The store has no log of its own, so after a crash it may be at any entry from the newest snapshot to the end of the
/// Raft log.
public final class V3Data implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(V3Data.class);
    private static final Applied NOTHING = new Applied(List.of(), List.of(), Set.of());

    private final Path path;
    private final BackendDirectory directory;
    // Held while the backend is replaced, so that readers get either the old or the new one.
    private final Object replacing = new Object();
    private final V3Checkpoints checkpoints;
    private volatile MvccStore store;
    private volatile boolean installing;
    private volatile boolean closed;

    /// @throws UnusableDataDir when the store cannot be opened
    public V3Data(V3Disk disk, Path path) {
        this.path = path;
        this.directory = disk.open(path);
        this.checkpoints = new V3Checkpoints(directory, () -> closed);
        try {
            this.store = new MvccStore(directory.current());
        } catch (UncheckedIOException | IllegalStateException e) {
            directory.close();
            throw new UnusableDataDir("cannot open the v3 store in " + path + ": " + e.getMessage(), e);
        }
    }

    // Not in V3Disk, whose verification would load these classes.
    static BackendDirectory rocksDb(Path path) {
        return new RocksDirectory(path);
    }

    public V3Checkpoints checkpoints() {
        return checkpoints;
    }

    public MvccState state() {
        return store.state();
    }

    /// Opens a view of the current state.
    ///
    /// @throws IllegalStateException after [#close]
    public MvccView view() {
        try {
            return store.view();
        } catch (IllegalStateException replacedMeanwhile) {
            synchronized (replacing) {
                return store.view();
            }
        }
    }

    /// See [MvccStore#cachedRange].
    public @Nullable Result<RangeResponse> cachedRange(RangeRequest request, Identity identity) {
        return store.cachedRange(request, identity);
    }

    /// Checks that the store can continue with a log.
    ///
    /// @param snapshot the one that the log starts from
    /// @throws UnusableDataDir when the store is missing, outdated or ahead
    public void check(Optional<Snapshot> snapshot, long lastIndex) {
        long applied = store.appliedIndex();
        if (applied > lastIndex) {
            throw unusable("ends with entry " + applied + ", but the log ends with entry " + lastIndex)
                    .withShortLog();
        }
        if (snapshot.filter(found -> isBehind(found) && !canLoad(found)).isPresent()) {
            throw unusable((applied == 0 ? "is missing or empty" : "ends with entry " + applied)
                    + ", but the log continues after entry "
                    + snapshot.get().meta().index());
        }
    }

    /// Whether a snapshot has v3 entries that the store lacks.
    public boolean isBehind(Snapshot snapshot) {
        return snapshot.v3()
                .filter(header -> header.mark().index() > store.appliedIndex())
                .isPresent();
    }

    private boolean canLoad(Snapshot snapshot) {
        return snapshot.isWhole()
                || directory.hasReceived(snapshot.v3().orElseThrow().mark().index());
    }

    /// Replaces the store with the copy in a snapshot, or with the checkpoint that was received for it. A crash leaves
    /// the old store, and the next start loads again.
    public void load(Snapshot snapshot) throws IOException {
        V3Header header = snapshot.v3().orElseThrow();
        if (header.copy() != null) {
            loadRows(snapshot, header, header.copy());
            return;
        }
        if (!canLoad(snapshot)) {
            throw unusable("lacks the files that were received for entry "
                    + snapshot.meta().index());
        }
        LOG.info("installing the received v3 files index={}", snapshot.meta().index());
        replace(() -> store = new MvccStore(checkpoints.install(header.mark().index())));
    }

    private void replace(V3Jobs.Job swap) throws IOException {
        installing = true;
        try {
            synchronized (replacing) {
                swap.run();
            }
        } finally {
            installing = false;
        }
    }

    private void loadRows(Snapshot snapshot, V3Header header, V3Header.Copy copy) throws IOException {
        LOG.info(
                "loading the v3 store index={} bytes={}",
                snapshot.meta().index(),
                snapshot.length() - copy.dumpOffset());
        try (BackendDirectory.Staging staging = directory.stage();
                InputStream in = snapshot.open()) {
            in.skipNBytes(copy.dumpOffset());
            BackendDump.load(in, staging.backend());
            MvccStore loaded = new MvccStore(staging.backend());
            if (copy.bump() > 0) {
                loaded.continueAt(copy.revision() + copy.bump());
            }
            // A restored store has the index of another log.
            if (loaded.appliedIndex() != header.mark().index()) {
                loaded.apply(header.mark().index(), Instant.EPOCH, List.of());
            }
            staging.backend().flush();
            replace(() -> {
                staging.commit();
                store = loaded;
            });
        }
    }

    /// Whether the store had this entry before the start.
    public boolean has(V3Entry entry) {
        return entry.index() <= store.appliedIndex();
    }

    /// Applies an entry, unless the store [#has] it.
    ///
    /// @param progress runs now and then while a large entry advances
    /// @throws UnusableDataDir when the store is not at the previous entry
    public Applied apply(V3Entry entry, EventDetail events, LeaseEnds ends, Runnable progress) {
        if (has(entry)) {
            return NOTHING;
        }
        requireAt(entry.previous());
        return store.apply(
                entry.index(),
                entry.time(),
                commands(entry),
                entry.rules(),
                events,
                entry.leastRevision(),
                ends,
                progress);
    }

    public static List<V3Command> commands(V3Entry entry) {
        List<V3Command> commands = new ArrayList<>(entry.commands().size());
        entry.commands().forEach(command -> commands.add(parse(command)));
        return commands;
    }

    public static boolean enablesAuth(V3Entry entry) {
        return entry.commands().stream()
                .anyMatch(command -> parse(command).getAuth().hasEnable());
    }

    /// See [Backend#verify]. A store that is replaced or closed meanwhile needs no check.
    ///
    /// @throws DamagedData naming the file
    public void verify(LongConsumer afterBytes) {
        try {
            backend().verify(afterBytes);
        } catch (DamagedStoreException e) {
            throw V3Damage.of(e);
        } catch (BackendClosedException e) {
            LOG.debug("the v3 store was closed during its check");
        }
    }

    /// See [Backend#idle].
    public void idle() {
        backend().idle();
    }

    /// See [MvccStore#purge].
    public boolean purge() {
        return store.purge();
    }

    /// See [MvccStore#garbageBytes].
    public long garbageBytes() {
        return store.garbageBytes();
    }

    public void reclaimed(long bytes) {
        store.reclaimed(bytes);
    }

    /// The present rows, until [#close].
    V3Dump dump(V3Mark mark) {
        requireAt(mark.index());
        return dump(view(), mark);
    }

    /// The rows of a view, as long as it is open.
    public static V3Dump dump(MvccView view, V3Mark mark) {
        MvccState state = view.state();
        SnapshotContent rows = out -> BackendDump.write(view.tables(), out);
        return new V3Dump(mark.clockMillis(), state.revision(), state.keys(), 0, rows::copyTo);
    }

    /// 0 while the store is replaced or closed. `Status` asks on a selector's thread, which must not wait for that.
    public long diskBytes() {
        try {
            return installing ? 0 : backend().diskBytes();
        } catch (IllegalStateException replacedOrClosed) {
            return 0;
        }
    }

    /// 0 while the store is replaced or closed.
    long openViews() {
        try {
            return backend().openViews();
        } catch (IllegalStateException replacedOrClosed) {
            return 0;
        }
    }

    public Backend backend() {
        synchronized (replacing) {
            if (closed) {
                throw new IllegalStateException("the v3 store is closed");
            }
            return directory.current();
        }
    }

    /// Closes the store without a flush.
    @Override
    public void close() {
        synchronized (replacing) {
            closed = true;
            directory.close();
        }
    }

    private void requireAt(long index) {
        if (store.appliedIndex() != index) {
            throw unusable(
                    "ends with entry " + store.appliedIndex() + ", but by the log it must end with entry " + index);
        }
    }

    private DamagedData unusable(String fault) {
        return UnusableDataDir.ofV3(path, fault);
    }

    // A fault here would stop every member, so the store gets a command without a kind, which it rejects.
    private static V3Command parse(Command.V3 command) {
        try {
            ByteSlice bytes = command.content().slice();
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.size())
                    .newCodedInput();
            in.enableAliasing(true);
            V3Command shared = V3Command.parseFrom(in);
            in.checkLastTagWas(0);
            // The store copies keys and values, but keeps the parts of a permission.
            return shared.hasAuth() ? V3Command.parseFrom(command.encoded()) : shared;
        } catch (IOException e) {
            return V3Command.getDefaultInstance();
        }
    }
}
