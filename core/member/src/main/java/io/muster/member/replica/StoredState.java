package io.muster.member.replica;

import io.muster.common.cluster.Feature;
import io.muster.consensus.Operation;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Dump;
import io.muster.keyspace.wire.V3Header;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.peer.Residence;
import io.muster.member.v3.StoreBytes;
import io.muster.member.v3.StoredV3;
import io.muster.member.v3.V3Entry;
import io.muster.storage.DataDir;
import io.muster.storage.FileDisk;
import io.muster.storage.History;
import io.muster.storage.LogRecord;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.SegmentSizes;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotContent;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keyspace in a data directory that no running member uses. Backups read it, and members of a new
/// cluster start from it.
public final class StoredState {
    static final long FIRST_TERM = 1;

    // No member runs on this data, so no log waits while much is forced at once.
    private static final int UNFORCED_MAX = 64 << 20;

    private StoredState() {}

    /// The state after all entries in the directory. This includes the newest log entries that the member
    /// did not yet know to be committed. A write among them may have been acknowledged, because a member
    /// records the commit later.
    ///
    /// @param dataDir a copy that nothing else uses, because incomplete ends are cut off
    /// @throws UnusableDataDir when the directory is damaged
    public static StoreImage read(Path dataDir, MemberIdentity identity) {
        try (Storage storage = open(dataDir, null, identity)) {
            Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
            replay(storage, new EntrySplitter(store), _ -> {});
            return store.image();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The end of a log. Within one history, a higher term, or else a higher index, reaches further.
    ///
    /// @param lacking whether the member was still receiving the log
    public record LogEnd(long term, long index, boolean lacking, History history) {}

    /// The end of the log in a copy of a data directory.
    public static LogEnd end(Path dataDir, MemberIdentity identity) {
        try (Storage storage = open(dataDir, null, identity)) {
            Storage.Recovered log = storage.recovered();
            History history = storage.history().orElse(History.INHERITED);
            return log.entries().isEmpty()
                    ? new LogEnd(
                            log.snapshot()
                                    .map(snapshot -> snapshot.meta().term())
                                    .orElse(0L),
                            log.entriesAfter(),
                            log.lacking(),
                            history)
                    : new LogEnd(
                            log.entries().getLast().term(),
                            log.entries().getLast().index(),
                            log.lacking(),
                            history);
        }
    }

    /// Does to a stopped member what `--force-new-cluster` does at a start.
    ///
    /// @param random the source of the new history ID
    public static void force(Path dataDir, @Nullable Path walDir, MemberIdentity identity, long random, Instant now)
            throws IOException {
        try (Storage storage = open(dataDir, walDir, identity)) {
            RestoredStart.force(storage, random, now, identity.clusterVersion(), false, true);
            Residence.forced(storage.residence());
        }
    }

    /// The user of a whole state.
    public interface Reader {
        /// Gets the v3 store only for the duration of the call; null when v3 is not in use.
        void read(StoreImage image, @Nullable V3Dump v3) throws IOException;
    }

    /// Like [#read(Path, MemberIdentity)], with the v3 store.
    public static void read(Path dataDir, MemberIdentity identity, Reader reader) throws IOException {
        try (Storage storage = open(dataDir, null, identity);
                StoredV3 v3 = new StoredV3(storage)) {
            Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
            EntrySplitter entries = new EntrySplitter(store);
            replay(storage, entries, v3::apply);
            reader.read(store.image(), entries.mark().isInUse() ? v3.dump(entries.mark()) : null);
        }
    }

    private static void replay(Storage storage, EntrySplitter entries, Consumer<V3Entry> v3) throws IOException {
        Snapshot snapshot = storage.recovered().snapshot().orElse(null);
        if (snapshot != null) {
            try (InputStream state = snapshot.open()) {
                entries.restore(StoreBytes.read(state, snapshot.length()));
            }
        }
        storage.replay(entry -> {
            if (Operation.decode(entry.payload()) instanceof Operation.Batch batch) {
                var split = entries.apply(entry.index(), new Entry(batch.time(), batch.takeCommands()));
                if (split.v3() != null) {
                    v3.accept(split.v3());
                }
            }
        });
    }

    /// Creates a data directory from which the member starts a new cluster with this state. The members
    /// published in the old cluster are dropped.
    ///
    /// @param dataDir is created, and must not have content
    /// @param walDir the directory of the log; null for a place below `dataDir`
    public static void found(
            Path dataDir, @Nullable Path walDir, MemberIdentity identity, StoreImage image, @Nullable V3Dump v3) {
        try (Storage storage = create(dataDir, walDir, identity, image, v3)) {
            found(storage, image, v3);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Opens an empty storage of the cluster version that this state needs.
    public static Storage create(
            Path dataDir, @Nullable Path walDir, MemberIdentity identity, StoreImage image, @Nullable V3Dump v3) {
        int version = Math.max(image.cluster().version(), v3 == null ? 0 : Feature.V3_API.version());
        return open(dataDir, walDir, identity.raisedTo(version));
    }

    /// Writes the same into an empty storage.
    public static void found(Storage storage, StoreImage image, @Nullable V3Dump v3) throws IOException {
        found(storage, image, v3, MemberPlan.NONE);
    }

    /// The same for the only member of a cluster that has this history ID, and is to grow to a target size.
    public static void succeed(Storage storage, StoreImage image, @Nullable V3Dump v3, long history, int targetSize)
            throws IOException {
        boolean hasPlan = Feature.MEMBER_PLAN.isIn(image.cluster().version());
        found(storage, image, v3, hasPlan ? new MemberPlan(targetSize, 0, 0, 0) : MemberPlan.NONE);
        storage.saveHistory(History.assigned(history));
    }

    private static void found(Storage storage, StoreImage image, @Nullable V3Dump v3, MemberPlan plan)
            throws IOException {
        StoreImage begin = new StoreImage(
                image.index(),
                image.logTime(),
                image.root(),
                ClusterMembers.NONE,
                image.history(),
                image.access(),
                image.cluster().forNewCluster().withPlan(plan));
        List<Long> ids =
                storage.identity().members().stream().map(member -> member.id()).toList();
        SnapshotMeta meta =
                new SnapshotMeta(SnapshotMeta.RESTORED_INDEX, FIRST_TERM, new SnapshotMeta.Group(0, ids, ids));
        SnapshotContent state = v3 == null
                ? out -> StoreBytes.write(begin, out)
                : out -> StoreBytes.copy(to -> v3.write(begin, meta.index(), to), out);
        write(storage, meta, state, new LogRecord.Vote(FIRST_TERM, 0), List.of());
    }

    /// Whether a log is as [#found] has left it.
    public static boolean isUnused(Snapshot snapshot, long lastIndex) {
        return snapshot.meta().index() == SnapshotMeta.RESTORED_INDEX && lastIndex == SnapshotMeta.RESTORED_INDEX;
    }

    /// The writer of a member's first v3 store.
    public interface V3Source {
        /// Creates the store, with the snapshot's index as its applied index, and flushes it.
        void writeTo(Path directory) throws IOException;
    }

    /// Like the method below, with a v3 store.
    public static void write(
            Path dataDir,
            @Nullable Path walDir,
            MemberIdentity identity,
            SnapshotMeta meta,
            StoreImage image,
            LogRecord.Vote vote,
            List<LogRecord.Entry> entries,
            V3Source v3)
            throws IOException {
        try (Storage storage = open(dataDir, walDir, identity.raisedTo(Feature.V3_API.version()))) {
            v3.writeTo(storage.v3());
            SnapshotContent state = out -> {
                out.write(new V3Header(new V3Mark(meta.index(), 0), null).encode());
                StoreBytes.write(image, out);
            };
            write(storage, meta, state, vote, entries);
        }
    }

    /// Creates a data directory with a snapshot, the log entries after it, and a vote.
    ///
    /// @param dataDir is created, and must not have content
    /// @param walDir the directory of the log; null for a place below `dataDir`
    public static void write(
            Path dataDir,
            @Nullable Path walDir,
            MemberIdentity identity,
            SnapshotMeta meta,
            StoreImage image,
            LogRecord.Vote vote,
            List<LogRecord.Entry> entries) {
        try (Storage storage =
                open(dataDir, walDir, identity.raisedTo(image.cluster().version()))) {
            write(storage, meta, out -> StoreBytes.write(image, out), vote, entries);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(
            Storage storage,
            SnapshotMeta meta,
            SnapshotContent state,
            LogRecord.Vote vote,
            List<LogRecord.Entry> entries)
            throws IOException {
        storage.save(meta, state);
        storage.log().append(vote);
        storage.log().append(new LogRecord.Replaced(meta.index(), meta.term()));
        for (LogRecord.Entry entry : entries) {
            storage.log().append(entry);
        }
        storage.log().flush();
    }

    private static Storage open(Path dataDir, @Nullable Path walDir, MemberIdentity identity) {
        DataDir opened = DataDir.open(dataDir, walDir, identity);
        try {
            return Storage.open(opened, new FileDisk(UNFORCED_MAX), SegmentSizes.DEFAULT, Retention.DEFAULT);
        } catch (RuntimeException e) {
            opened.close();
            throw e;
        }
    }
}
