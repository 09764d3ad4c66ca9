package io.muster.offline;

import io.muster.keyspace.Key;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.keyspace.wire.V3Dump;
import io.muster.member.cluster.MachineConfig;
import io.muster.member.replica.StoredState;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.offline.etcd.EtcdContent;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.offline.etcd.Takeover;
import io.muster.storage.DamagedData;
import io.muster.storage.DataDir;
import io.muster.storage.DataDirCopy;
import io.muster.storage.DataSettings;
import io.muster.storage.Directories;
import io.muster.storage.MemberDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.Scratch;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The content of a data directory, whose member may be running or stopped.
///
/// @param member the member of the directory, with the addresses at its first start
/// @param v3Warning names the v3 data of an etcd that is left out
/// @param origin the etcd that the data comes from
public record Backup(MemberInfo member, StoreImage image, Optional<String> v3Warning, Optional<EtcdOrigin> origin) {
    private static final int TRIES = 5;
    private static final String SALVAGE =
            "; back up another member. If this is the last copy, stop the member and run etcdctl recover --salvage";

    // a file that every directory of that system has
    private static final Map<String, String> OTHERS = Map.of("version-2", "ZooKeeper", "raft/raft.db", "Consul");

    /// Where members publish themselves for clients of etcd 0.4.
    static final Key MACHINES = Key.of("/_etcd/machines");

    /// Reads the v2 keyspace without changing the directory. It may also be one of the original etcd.
    ///
    /// @param walDir the directory of the log; null for a place below `dataDir`
    /// @param room a directory with space for a temporary copy; it need not exist
    /// @throws UnusableDataDir when the directory belongs to another system, or is damaged
    public static Backup of(Path dataDir, @Nullable Path walDir, Path room) throws IOException {
        return read(dataDir, walDir, room, null, _ -> {});
    }

    /// The user of a directory's whole content.
    public interface Target {
        /// Gets the v3 store only for the duration of the call; null when the member does not use v3.
        void take(Backup backup, @Nullable V3Dump v3) throws IOException;
    }

    /// Like [#of(Path, Path, Path)], but also reads the v3 data: Muster's if it has any, otherwise etcd's.
    ///
    /// @param progress gets a line every few seconds while etcd's v3 data is imported
    public static Backup copy(Path dataDir, @Nullable Path walDir, Path room, Consumer<String> progress, Target target)
            throws IOException {
        return read(dataDir, walDir, room, target, progress);
    }

    private static Backup read(
            Path dataDir, @Nullable Path walDir, Path room, @Nullable Target target, Consumer<String> progress)
            throws IOException {
        DataSettings data = new DataSettings(dataDir, walDir, Retention.DEFAULT, 0);
        if (!DataDir.isOurs(dataDir)) {
            Directories.checkReadable(MemberDir.in(dataDir));
            Optional<EtcdContent> content = readOriginal(dataDir, walDir);
            if (content.isPresent()) {
                EtcdContent found = content.get();
                Backup backup = of(dataDir, found.member(), found.image(), Optional.of(found.origin()));
                if (target == null) {
                    return backup;
                }
                if (!found.origin().v3().isEmpty()) {
                    return backup.withV3OfEtcd(data, room, progress, target);
                }
                target.take(backup, null);
                return backup;
            }
            refuseOthers(dataDir);
        }
        MemberIdentity identity = DataDir.inspect(dataDir)
                .orElseThrow(() -> new UnusableDataDir(
                        dataDir + " has no data of keyspace-server: use the directory of its --data-dir"));
        refuseRolledBack(data);
        MemberInfo member = identity.members().stream()
                .filter(founder -> founder.id() == identity.memberId())
                .findFirst()
                .orElseGet(() -> identity.members().getFirst());
        Optional<EtcdOrigin> origin = EtcdOrigin.of(data);
        List<Backup> taken = new ArrayList<>();
        for (int left = TRIES; ; left--) {
            Scratch copy = Scratch.in(room);
            try (copy) {
                DataDirCopy.make(dataDir, walDir, copy.directory(), target != null);
                if (target == null) {
                    return of(dataDir, member, StoredState.read(copy.directory(), identity), origin);
                }
                StoredState.read(copy.directory(), identity, (image, v3) -> {
                    taken.add(of(dataDir, member, image, origin));
                    Backup backup = taken.getFirst();
                    if (v3 == null && backup.v3Warning.isPresent() && EtcdContent.hasReadableV3(data)) {
                        taken.add(backup.withV3OfEtcd(data, room, progress, target));
                    } else {
                        target.take(backup, v3);
                    }
                });
                return taken.getLast();
            } catch (IOException | UnusableDataDir | UncheckedIOException e) {
                // a running member may have changed its files during the copy
                if (left == 1 || !taken.isEmpty()) {
                    Optional<String> finding = e instanceof DamagedData damaged
                            ? Optional.of(damaged.finding())
                            : DamagedStoreException.behind(e).map(DamagedStoreException::finding);
                    if (finding.isPresent()) {
                        throw DataDirCopy.aboutOriginal(
                                new UnusableDataDir(finding.get() + SALVAGE, e), dataDir, walDir, copy.directory());
                    }
                    if (e instanceof UnusableDataDir damage) {
                        throw DataDirCopy.aboutOriginal(damage, dataDir, walDir, copy.directory());
                    }
                    throw e;
                }
            }
        }
    }

    private Backup withV3OfEtcd(DataSettings data, Path room, Consumer<String> progress, Target target)
            throws IOException {
        EtcdOrigin whole = origin.orElseThrow().withComplete(true);
        Backup backup = new Backup(member, image, Optional.empty(), Optional.of(whole));
        try (Scratch scratch = Scratch.in(room)) {
            EtcdContent.readV3(data, whole, scratch.directory().resolve("v3"), progress, v3 -> target.take(backup, v3));
        }
        return backup;
    }

    /// The v3 data that a start on the directory serves from etcd's, such as `88 KiB of v3 data`.
    public Optional<String> importedV3() {
        return origin.filter(EtcdOrigin::complete).map(EtcdOrigin::v3).filter(text -> !text.isEmpty());
    }

    /// See [EtcdOrigin#v3LoginWarning].
    public Optional<String> v3LoginWarning() {
        return origin.flatMap(etcd -> etcd.v3LoginWarning(image.access()));
    }

    /// The keys that make sense in another cluster, which has its own machines and settings.
    public Tree.Directory keys() {
        return image.root().without(MACHINES).without(MachineConfig.KEY);
    }

    /// Why the v2 API on the directory or on a copy needs `--enable-v2=true`.
    public Optional<String> closedBecause() {
        return origin.flatMap(EtcdOrigin::closedBecause);
    }

    private static Backup of(Path dataDir, MemberInfo member, StoreImage image, Optional<EtcdOrigin> origin) {
        return new Backup(member, image, origin.flatMap(etcd -> etcd.v3Warning(dataDir)), origin);
    }

    private static Optional<EtcdContent> readOriginal(Path dataDir, @Nullable Path walDir) throws IOException {
        for (int left = TRIES; ; left--) {
            try {
                return EtcdContent.read(dataDir, walDir);
            } catch (IOException e) {
                // as above; half a record looks like a damaged one
                if (left == 1) {
                    throw e;
                }
            }
        }
    }

    private static void refuseRolledBack(DataSettings data) throws IOException {
        try {
            Takeover.requireCurrent(data);
        } catch (UnusableDataDir e) {
            throw new UnusableDataDir(
                    e.getMessage() + ". To read Muster's data instead, use --data-dir "
                            + data.dataDir().resolve("muster")
                            + (data.walDir() == null
                                    ? ""
                                    : " --wal-dir " + data.walDir().resolve("muster")),
                    e);
        }
    }

    private static void refuseOthers(Path dataDir) {
        OTHERS.forEach((name, system) -> {
            if (Files.exists(dataDir.resolve(name))) {
                throw new UnusableDataDir(dataDir + " was written by " + system + " (it has " + name
                        + "); this command only reads directories of" + " keyspace-server, so use the tools of "
                        + system);
            }
        });
    }
}
