package io.muster.keyspace.server.etcd;

import io.muster.keyspace.Command;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.DataSettings;
import io.muster.keyspace.server.log.LogRecord;
import io.muster.keyspace.server.log.MemberIdentity;
import io.muster.keyspace.server.log.OutOfSpace;
import io.muster.keyspace.server.log.SnapshotMeta;
import io.muster.keyspace.server.log.TakenOverDir;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.process.Reason;
import io.muster.keyspace.server.raft.StoredState;
import io.muster.keyspace.server.raft.WrittenState;
import io.muster.keyspace.server.raft.engine.Operation;
import io.muster.keyspace.store.StoreImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start on a data directory of the original etcd 2 or 3. It gets files of ours beside the old ones, with the
/// same member, cluster, Raft log and keys.
///
/// A member may not know that its last entries were committed, and another member may have more of them. So only
/// the state of the committed ones becomes a snapshot, and the others stay entries of the log, with their places
/// and terms. Then the election of a leader finds the member that has everything that was acknowledged.
public final class Takeover {
    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

    private final Path dataDir;
    private final EtcdState state;
    private final StoreImage image;
    private final List<LogRecord.Entry> rest = new ArrayList<>();

    /// @param state all of the log; it is of no more use afterwards
    Takeover(Path dataDir, EtcdState state) throws IOException {
        this.dataDir = dataDir;
        this.state = state;
        this.image = state.image();
        for (EtcdEntry entry : state.log().uncommitted()) {
            List<Command> commands = state.replay().translate(entry);
            Operation operation = commands.isEmpty() ? Operation.NewTerm.INSTANCE : Operation.Batch.of(0, 0, commands);
            rest.add(new LogRecord.Entry(entry.index(), entry.term(), operation.encoded()));
        }
    }

    /// Takes over a data directory if another etcd has written it. Does nothing to any other directory, and to one
    /// that was taken over before.
    ///
    /// @param name the name of this member
    /// @param forceNewCluster whether the member will go on alone
    /// @return the state that was written; empty when there was nothing to take over
    /// @throws UnusableDataDir when that is impossible, with a line for the user; nothing has then changed
    public static Optional<WrittenState> prepare(DataSettings data, String name, boolean forceNewCluster) {
        Path dataDir = data.dataDir();
        try {
            Optional<String> origin = TakenOverDir.origin(dataDir);
            if (origin.isEmpty() && DataDir.isOurs(dataDir)) {
                return Optional.empty();
            }
            Optional<EtcdDirectory> found = EtcdDirectory.find(dataDir, data.walDir(), origin.isPresent());
            if (found.isEmpty()) {
                return Optional.empty();
            }
            EtcdDirectory directory = found.get();
            if (directory.isInUse()) {
                throw inUse(dataDir);
            }
            if (origin.isPresent()) {
                LogMark.check(dataDir, origin.get(), directory);
                return Optional.empty();
            }
            LOG.info("data directory {} was written by another etcd; reading it", dataDir);
            Takeover takeover = new Takeover(dataDir, EtcdState.read(directory, Instant.now(), false));
            return Optional.of(takeover.write(data, name, forceNewCluster));
        } catch (AccessDeniedException e) {
            throw refused(dataDir, Reason.of(e) + "; start this server as the user of the old etcd", e);
        } catch (IOException | UncheckedIOException e) {
            throw refused(dataDir, Reason.of(e), e);
        } catch (UnusableDataDir e) {
            throw e.getCause() instanceof OutOfSpace full ? refused(dataDir, Reason.of(full), e) : e;
        }
    }

    /// Writes our files.
    ///
    /// @return the state in them
    /// @throws UnusableDataDir when that is impossible, also because the original runs again
    WrittenState write(DataSettings data, String name, boolean forceNewCluster) throws IOException {
        EtcdLog log = state.log();
        if (state.replay().version() >= 306) {
            throw refused("it was written by etcd 3.6 or later, which have no v2 API");
        }
        ClusterMembers members = state.image().members();
        SnapshotMeta.Group group = state.replay().group().asOf(log.committed());
        List<MemberInfo> present = new ArrayList<>(members.present().values());
        if (members.removed().contains(log.memberId())) {
            throw refused("its member " + Long.toHexString(log.memberId()) + " was removed from the cluster");
        }
        if (members.member(log.memberId()).isEmpty()) {
            if (!forceNewCluster) {
                throw refused("its cluster does not know its member, as in a backup; start it once with"
                        + " --force-new-cluster");
            }
            List<Long> alone = List.of(log.memberId());
            group = new SnapshotMeta.Group(0, alone, alone);
            present = List.of(new MemberInfo(log.memberId(), name, noAddress(), List.of()));
        }
        if (log.committed() == 0) {
            throw refused("its member has not received anything from its cluster yet; remove the directory");
        }
        MemberIdentity identity = new MemberIdentity(log.clusterId(), log.memberId(), present, group.voters(), true);
        SnapshotMeta meta = state.meta(group);
        LogRecord.Vote vote = new LogRecord.Vote(log.term(), log.votedFor());
        TakenOverDir.create(dataDir, data.walDir(), LogMark.of(state.end()), (to, walDir) -> {
            StoredState.write(to, walDir, identity, meta, image, vote, rest);
            if (EtcdDirectory.find(dataDir, data.walDir(), false).orElseThrow().isInUse()) {
                throw inUse(dataDir);
            }
        });
        LOG.info(
                "took over {} of another etcd, with {} keys at index {}; its files stay as they were, so to go back, stop"
                        + " this server and start the old one",
                dataDir,
                state.image().root().size(),
                state.image().index());
        if (state.replay().v3Requests() > 0) {
            LOG.warn("keys of the v3 API are no part of the v2 keyspace; those in {} stay with the old etcd", dataDir);
        }
        return new WrittenState(meta, image);
    }

    // The addresses that the original gives to a member that nobody knows.
    private List<String> noAddress() {
        return state.replay().version() < 300
                ? List.of("http://localhost:2380", "http://localhost:7001")
                : List.of("http://localhost:2380");
    }

    private static UnusableDataDir inUse(Path dataDir) {
        return new UnusableDataDir("data directory " + dataDir + " is in use by another etcd; stop that one first");
    }

    private UnusableDataDir refused(String reason) {
        return refused(dataDir, reason, null);
    }

    private static UnusableDataDir refused(Path dataDir, String reason, @Nullable Exception cause) {
        return new UnusableDataDir("cannot take over data directory " + dataDir + ": " + reason, cause);
    }
}
