package io.muster.offline.salvage;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.replica.LogWalk;
import io.muster.member.replica.StoredState;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.storage.LogRecord;
import io.muster.storage.LogRemains;
import io.muster.storage.MemberIdentity;
import io.muster.storage.MemberRemains;
import io.muster.storage.Snapshot;
import io.muster.storage.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state that a damaged member can continue with.
public final class Salvage {
    private static final String DEFAULT_PEER_URL = "http://localhost:2380";

    private final MemberRemains remains;
    private final LossReport report = new LossReport();
    private final @Nullable Snapshot start;
    private final long v2Kept;
    private final StoreImage image;
    private final StoreImage latest;
    private final V3Salvage.Built v3;

    /// Reads the WAL and the snapshots of a stopped member.
    public static MemberRemains read(Path dataDir, @Nullable Path walDir, Consumer<String> progress)
            throws IOException {
        return new MemberRemains(dataDir, walDir, new ByteProgress("Verified", "the WAL and the snapshots", progress));
    }

    /// The first damage in any of the member's files.
    public static Optional<String> findDamage(MemberRemains remains, Consumer<String> progress) {
        if (!remains.damage().isEmpty()) {
            return Optional.of(remains.damage().getFirst());
        }
        try {
            var _ = V3Salvage.verify(remains.v3(), progress);
            return Optional.empty();
        } catch (DamagedStoreException e) {
            return Optional.of(e.finding());
        }
    }

    /// Builds the state.
    ///
    /// @param finding why the member cannot be recovered as it is
    /// @param room an empty directory on the member's file system, which must remain until [#write]
    public Salvage(MemberRemains remains, String finding, Path room, Consumer<String> progress) throws IOException {
        this.remains = remains;
        report.damaged(finding);
        remains.damage().forEach(report::damaged);
        LogRemains log = remains.log();
        this.start = remains.snapshots().isEmpty() ? null : remains.snapshots().getLast();
        this.v2Kept = log.reach(start == null ? 0 : start.meta().index());
        LogWalk walk = new LogWalk(log, start, 0);
        this.image = walk.through(v2Kept, _ -> {});
        this.latest = walk.through(Long.MAX_VALUE, _ -> {});
        this.v3 = new V3Salvage(remains, room, report, progress).build();
        DroppedEntries dropped = new DroppedEntries(log, Math.max(remains.lastIndex(), v3.kept()), report);
        dropped.list(DroppedEntries.Api.V2, v2Kept);
        dropped.list(DroppedEntries.Api.V3, v3.kept());
        if (report.hasLoss()) {
            report.doubtful("authentication is " + (image.access().enabled() ? "enabled" : "disabled") + " for v2, and "
                    + (v3.state().auth().enabled() ? "enabled" : "disabled") + " for v3");
            if (v3.state().auth().enabled()) {
                report.doubtful("the v3 users are " + v3.state().auth().userNames()
                        + "; repeat any recent deletion of a user, and change of a password or permission");
            }
        }
    }

    public LossReport report() {
        return report;
    }

    /// The v2 state.
    public StoreImage image() {
        return image;
    }

    /// The v2 state with the dropped entries too, which knows the members best.
    public StoreImage latest() {
        return latest;
    }

    /// 0 without v3 data.
    public long v3Revision() {
        return v3.directory() == null ? 0 : v3.state().revision();
    }

    /// Whether either store has anything.
    public boolean hasData() {
        return v2Kept > 0 || v3.directory() != null;
    }

    /// The last entry that both stores have.
    public StoredState.LogEnd end() throws IOException {
        long index = Math.min(v2Kept, v3.kept());
        LogRecord.Entry entry = remains.log().after(index - 1);
        long term = entry != null && entry.index() == index
                ? entry.term()
                : start != null && start.meta().index() <= index ? start.meta().term() : 0;
        return new StoredState.LogEnd(term, index, remains.isLacking(), remains.history());
    }

    public MemberIdentity identity() {
        MemberIdentity saved = remains.identity();
        // Only from version 2 on does a forced start skip the indexes that were used.
        int version = Math.max(
                latest.cluster().version(),
                report.hasLoss() ? Feature.INDEX_BUMP.version() : ClusterRecord.FIRST_VERSION);
        if (!saved.members().isEmpty()) {
            return saved.raisedTo(version);
        }
        List<MemberInfo> members = new ArrayList<>(latest.members().present().values());
        if (latest.members().member(saved.memberId()).isEmpty()) {
            members.add(new MemberInfo(saved.memberId(), "default", List.of(DEFAULT_PEER_URL), List.of()));
        }
        return new MemberIdentity(saved.clusterId(), saved.memberId(), members).raisedTo(version);
    }

    /// Writes a data directory with one snapshot. It must be forced before a member starts from it.
    public void write(Path dataDir) throws IOException {
        MemberIdentity identity = identity();
        long term = Math.max(
                Math.max(1, remains.log().term()),
                start == null ? 0 : start.meta().term());
        List<Long> alone = List.of(identity.memberId());
        var meta = new SnapshotMeta(v3.index(), term, new SnapshotMeta.Group(v3.index(), alone, alone));
        var vote = new LogRecord.Vote(term, 0);
        // The forced start continues both stores above this index, even if the clock is behind.
        long used = Math.max(latest.index(), v3Revision());
        StoreImage state = report.hasLoss() ? RestoredIndex.bump(image, Math.max(0, used - image.index())) : image;
        Path store = v3.directory();
        if (store == null) {
            StoredState.write(dataDir, null, identity, meta, state, vote, List.of());
        } else {
            StoredState.write(dataDir, null, identity, meta, state, vote, List.of(), to -> Files.move(store, to));
        }
    }
}
