package io.muster.offline.etcd;

import io.muster.common.os.Reason;
import io.muster.host.process.OpenFiles;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.cluster.MemberIds;
import io.muster.member.replica.StoredState;
import io.muster.member.replica.WrittenState;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.LogRecord;
import io.muster.storage.MemberIdentity;
import io.muster.storage.SnapshotMeta;
import io.muster.storage.TakenOverDir;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The start on a data directory of etcd 0.4. It gets files of ours beside the old ones, as in [Takeover].
///
/// Such a cluster has no ids. Each machine computes the same ones, so all of them come up as one cluster.
public final class V04Takeover {
    private static final Logger LOG = LoggerFactory.getLogger(V04Takeover.class);

    private final Path dataDir;
    private final V04State state;
    private final List<V04Registration> machines;

    private V04Takeover(Path dataDir, V04State state) {
        this.dataDir = dataDir;
        this.state = state;
        this.machines = state.machines();
    }

    /// Whether etcd 0.4 has written the directory, and it was not taken over yet.
    ///
    /// @throws UnusableDataDir when etcd 0.4 has written to it since it was taken over
    public static boolean isDue(Path dataDir) {
        try {
            Optional<String> origin = TakenOverDir.origin(dataDir);
            if (origin.isEmpty()) {
                return !DataDir.isOurs(dataDir) && V04Directory.find(dataDir).isPresent();
            }
            Optional<V04Directory> found = V04Directory.find(dataDir);
            // The old files may have been removed since.
            if (found.isPresent() && Files.exists(found.get().log())) {
                var _ = LogMark.checkBytes(dataDir, origin.get(), found.get().log());
            }
            return false;
        } catch (IOException e) {
            throw new UnusableDataDir("cannot read data directory " + dataDir + ": " + Reason.of(e), e);
        }
    }

    /// Takes over a data directory of etcd 0.4, which must not be in use.
    ///
    /// @param name the name of this machine
    /// @return the state that was written
    /// @throws UnusableDataDir when that is impossible, with a line for the user; nothing has then changed
    public static WrittenState perform(DataSettings data, String name) {
        Path dataDir = data.dataDir();
        try {
            V04Directory directory = V04Directory.find(dataDir).orElseThrow();
            directory.checkIsWhole();
            OptionalLong user = OpenFiles.user(directory.log());
            if (user.isPresent()) {
                throw new UnusableDataDir("data directory " + dataDir + " is in use by process " + user.getAsLong()
                        + "; stop that one first");
            }
            LOG.info("data directory {} was written by etcd 0.4; reading it", dataDir);
            String mark = LogMark.of(new WalReader.End(directory.log(), Files.size(directory.log())));
            V04State state = V04State.read(directory, Instant.now());
            return new V04Takeover(dataDir, state).write(data, name, mark);
        } catch (IOException | UncheckedIOException e) {
            throw new UnusableDataDir("cannot take over data directory " + dataDir + ": " + Reason.of(e), e);
        }
    }

    /// What [#perform] would do, without writing anything.
    ///
    /// @throws UnusableDataDir when it would fail
    public static Takeover.Preview preview(DataSettings data, String name) {
        Path dataDir = data.dataDir();
        try {
            TakenOverDir.checkIsFree(dataDir, data.walDir());
            V04Directory directory = V04Directory.find(dataDir).orElseThrow();
            directory.checkIsWhole();
            V04State state = V04State.read(directory, Instant.now());
            return new Takeover.Preview(
                    new V04Takeover(dataDir, state).identity(name),
                    "take over machine " + name + " of etcd 0.4, with "
                            + state.latest().root().size() + " keys");
        } catch (IOException | UncheckedIOException e) {
            throw new UnusableDataDir("cannot take over data directory " + dataDir + ": " + Reason.of(e), e);
        }
    }

    private MemberIdentity identity(String name) throws IOException {
        MemberInfo self = self(name);
        if (state.committed().index() == 0) {
            throw refused("its machine has not received anything from its cluster yet; remove the directory");
        }
        List<Long> voters = List.copyOf(state.image().members().present().keySet());
        // The oldest machine is the same for all of them, even if some do not know the latest ones.
        long clusterId = MemberIds.cluster(List.of(machines.getFirst().member().id()));
        return new MemberIdentity(
                clusterId,
                self.id(),
                machines.stream().map(V04Registration::member).toList(),
                voters,
                true);
    }

    private WrittenState write(DataSettings data, String name, String mark) throws IOException {
        MemberIdentity identity = identity(name);
        List<Long> voters = identity.founders();
        StoreImage image = state.image();
        V04Log.End committed = state.committed();
        SnapshotMeta meta =
                new SnapshotMeta(committed.index(), committed.term(), new SnapshotMeta.Group(0, voters, voters));
        LogRecord.Vote vote = new LogRecord.Vote(state.term(), 0);
        TakenOverDir.create(
                dataDir,
                data.walDir(),
                mark,
                EtcdOrigin.V04.toText(),
                (to, walDir) -> StoredState.write(to, walDir, identity, meta, image, vote, state.rest()));
        LOG.info(
                "took over {} of etcd 0.4, with {} keys at index {}",
                dataDir,
                image.root().size(),
                image.index());
        return new WrittenState(meta, image);
    }

    private MemberInfo self(String name) {
        List<String> names = machines.stream().map(V04Registration::name).toList();
        if (state.conf().others().contains(name) || !names.contains(name)) {
            throw refused("it belongs to another machine than " + name + "; its cluster has " + String.join(", ", names)
                    + ", and the name of this one is --name");
        }
        return machines.get(names.indexOf(name)).member();
    }

    private UnusableDataDir refused(String reason) {
        return new UnusableDataDir("cannot take over data directory " + dataDir + ": " + reason);
    }
}
