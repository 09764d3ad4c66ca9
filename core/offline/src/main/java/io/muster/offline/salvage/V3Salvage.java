package io.muster.offline.salvage;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.V3Command;
import io.muster.member.replica.LogWalk;
import io.muster.member.v3.V3Data;
import io.muster.member.v3.V3Disk;
import io.muster.mvcc.MvccState;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.StoreRescue;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.TableReader;
import io.muster.mvcc.disk.DamagedFiles;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.storage.MemberRemains;
import io.muster.storage.Snapshot;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Builds the v3 store of a salvaged member from the source that reaches furthest: its own files if they are sound, a
/// whole snapshot and the log, or the readable rows.
final class V3Salvage {
    /// A sound store.
    ///
    /// @param kept the last entry that it has
    /// @param index its applied index, which is also that of the new snapshot
    /// @param directory null if the member does not use v3
    record Built(@Nullable Path directory, long kept, long index, MvccState state) {}

    private final MemberRemains remains;
    private final Path room;
    private final LossReport report;
    private final Consumer<String> progress;

    V3Salvage(MemberRemains remains, Path room, LossReport report, Consumer<String> progress) {
        this.remains = remains;
        this.room = room;
        this.report = report;
        this.progress = progress;
    }

    /// Reads all files of a stopped member's store, and returns its applied index; 0 without a store.
    ///
    /// @throws DamagedStoreException naming the first damaged file
    static long verify(Path store, Consumer<String> progress) {
        try (RocksDirectory directory = RocksDirectory.readOnly(store)) {
            directory.current().verify(new ByteProgress("Verified", "the v3 store", progress));
            return Math.max(0, new StoreRescue(directory.current()).appliedIndex());
        } catch (IllegalStateException unknownFormat) {
            throw new UnusableDataDir("cannot use " + store + ": " + unknownFormat.getMessage(), unknownFormat);
        }
    }

    Built build() throws IOException {
        long sound = -1;
        try {
            sound = verify(remains.v3(), progress);
        } catch (DamagedStoreException e) {
            report.damaged(e.finding());
        }
        Snapshot whole = newest(Snapshot::isWhole);
        long byLog = remains.log().reach(whole == null ? 0 : whole.meta().index());
        Path copy = room.resolve("copy");
        if (sound < 0
                && byLog > 0
                && byLog >= remains.lastIndex()
                && !remains.log().hasLostItsEnd()) {
            return fromLog(whole, byLog);
        }
        remains.copyV3(copy, new ByteProgress("Copied", "the v3 store", progress));
        if (sound >= flushedIndex() && reachFrom(sound) >= byLog) {
            return catchUp(copy, sound);
        }
        if (sound >= 0 && sound < flushedIndex()) {
            report.damaged("the v3 store in " + remains.v3() + " ends with entry " + sound + ", but once had entry "
                    + flushedIndex());
        }
        try (DamagedFiles files = new DamagedFiles(copy)) {
            StoreRescue rescue = new StoreRescue(files);
            if (rescue.appliedIndex() < flushedIndex() && files.hasUnlistedTables()) {
                // The MANIFEST may have lost its end.
                files.ignoreManifest();
                rescue = new StoreRescue(files);
            }
            long applied = rescue.appliedIndex();
            Built replayed = fromLog(whole, byLog);
            boolean logHasAll = applied < 0 ? byLog >= remains.lastIndex() : byLog >= reachFrom(applied);
            if (logHasAll || rescue.isEmpty()) {
                return replayed;
            }
            if (files.ignoresManifest()) {
                report.doubtful("the v3 store's list of files was rebuilt. If a file was missing or obsolete, keys,"
                        + " leases and users may be outdated");
            }
            return fromRows(rescue, files.anyFile(), applied);
        }
    }

    private Built fromLog(@Nullable Snapshot whole, long last) throws IOException {
        Path path = room.resolve("log");
        if (whole != null && whole.v3().isPresent()) {
            try (V3Data data = new V3Data(V3Disk.ROCKSDB, path)) {
                data.load(whole);
            }
        }
        try (RocksDirectory directory = new RocksDirectory(path)) {
            MvccStore store = new MvccStore(directory.current());
            replay(store, whole, store.appliedIndex(), last, (_, _) -> {});
            return finish(path, directory.current(), store, store.appliedIndex() > 0, last);
        }
    }

    private Built catchUp(Path path, long applied) throws IOException {
        try (RocksDirectory directory = new RocksDirectory(path)) {
            MvccStore store = new MvccStore(directory.current());
            long last = reachFrom(applied);
            replay(store, startFor(applied), applied, last, (_, _) -> {});
            return finish(path, directory.current(), store, store.appliedIndex() > 0, last);
        }
    }

    /// @param applied -1 if unknown. All entries that the store may lack are then applied, some of them again.
    private Built fromRows(StoreRescue rescue, TableReader anyFile, long applied) throws IOException {
        Path path = room.resolve("rows");
        ByteString placeholder = ByteString.copyFromUtf8(UUID.randomUUID().toString());
        try (RocksDirectory directory = new RocksDirectory(path);
                RocksDirectory spare = RocksDirectory.readOnly(room.resolve("log"))) {
            StoreRescue.Rescued rescued = rescue.into(
                    directory.current(),
                    List.of(spare.current(), anyFile),
                    placeholder,
                    new ByteProgress("Salvaged", "v3 keys", progress));
            RescuedStore losses = new RescuedStore(rescued, placeholder, report);
            long from = applied < 0 ? flushedIndex() : applied;
            long last = reachFrom(from);
            replay(rescued.store(), startFor(from), from, last, losses::applied);
            losses.finish();
            return finish(path, directory.current(), rescued.store(), true, last);
        }
    }

    private void replay(
            MvccStore store,
            @Nullable Snapshot start,
            long applied,
            long last,
            BiConsumer<V3Command, Result<Message>> outcomes)
            throws IOException {
        ByteProgress replayed = new ByteProgress("Replayed", "the log", progress);
        var _ = new LogWalk(remains.log(), start, applied).through(last, entry -> {
            if (entry.index() > applied) {
                store.continueAt(entry.leastRevision());
                List<V3Command> commands =
                        entry.commands().stream().map(LoggedWrites::parse).toList();
                List<Result<Message>> results = store.apply(
                                entry.index(), entry.time(), commands, entry.rules(), EventDetail.NONE)
                        .results();
                for (int i = 0; i < commands.size(); i++) {
                    outcomes.accept(commands.get(i), results.get(i));
                }
                replayed.accept(entry.weight());
            }
        });
    }

    private Built finish(Path path, Backend backend, MvccStore store, boolean isInUse, long kept) {
        // Above that of a restored snapshot, which has rules of its own.
        long index = Math.max(remains.lastIndex(), kept) + 1;
        if (isInUse) {
            store.apply(index, Instant.EPOCH, List.of());
            backend.flush();
        }
        return new Built(isInUse ? path : null, kept, index, store.state());
    }

    /// The entry that the store has at least, because it was flushed for a snapshot.
    private long flushedIndex() {
        Snapshot flushed = newest(snapshot -> !snapshot.isWhole());
        return flushed == null ? 0 : v3Index(flushed);
    }

    /// The last entry that a store with this applied index can get.
    private long reachFrom(long applied) {
        Snapshot start = startFor(applied);
        return remains.log()
                .reach(Math.max(applied, start == null ? 0 : start.meta().index()));
    }

    private @Nullable Snapshot startFor(long applied) {
        return newest(snapshot -> v3Index(snapshot) <= applied);
    }

    private @Nullable Snapshot newest(Predicate<Snapshot> wanted) {
        return remains.snapshots().reversed().stream()
                .filter(wanted)
                .findFirst()
                .orElse(null);
    }

    private static long v3Index(Snapshot snapshot) {
        return snapshot.v3().map(header -> header.mark().index()).orElse(0L);
    }
}
