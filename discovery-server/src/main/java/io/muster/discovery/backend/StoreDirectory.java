package io.muster.discovery.backend;

import io.muster.common.os.Manual;
import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.cluster.Membership;
import io.muster.offline.Backup;
import io.muster.offline.NewCluster;
import io.muster.storage.DataDir;
import io.muster.storage.Directories;
import io.muster.storage.DirectoryChecksums;
import io.muster.storage.MemberDir;
import io.muster.storage.MemberIdentity;
import io.muster.storage.StoppedDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Matches the data directory of the embedded store with the flags, before the member starts.
///
/// A server's IDs always follow from its flags, so a server that has lost its data finds its place again. A directory
/// that `etcdctl` has just written therefore takes these IDs, whatever it was restored with. A used directory keeps
/// its servers, because each of them would otherwise continue from a different state.
final class StoreDirectory {
    static final String MANUAL = Manual.page("docs/machines/discovery.md");

    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    private StoreDirectory() {}

    /// Returns the identity of the data; empty when the directory has none.
    ///
    /// @throws StartFailure when the data belongs to other servers, or is no discovery store
    static Optional<MemberIdentity> prepare(Path dataDir, Membership wanted) throws StartFailure {
        try {
            Directories.checkReadable(MemberDir.in(dataDir));
            Optional<MemberIdentity> found = DataDir.inspect(dataDir);
            if (found.isEmpty()) {
                if (wanted.members().size() == 1) {
                    requireNoEarlierData(dataDir);
                }
                StoppedDir.checkRestoreEnded(dataDir, null);
            } else if (DirectoryChecksums.isUnused(dataDir)) {
                adopt(dataDir, wanted);
            } else if (found.get().clusterId() != wanted.clusterId()) {
                throw ofOtherServers(dataDir, found.get());
            }
            return found;
        } catch (IOException | UncheckedIOException e) {
            throw new StartFailure("cannot use data directory " + dataDir + ": " + Reason.of(e), e);
        }
    }

    // `snapshot restore --replace` sets the previous member aside before the new member arrives.
    private static void requireNoEarlierData(Path dataDir) throws IOException, StartFailure {
        Optional<Path> earlier = StoppedDir.newestBackup(dataDir);
        if (earlier.isPresent()) {
            throw new StartFailure("data directory " + dataDir + " has no store, but " + earlier.get()
                    + " has, so a restore may have been interrupted. Repeat it, or run: etcdctl snapshot restore "
                    + earlier.get() + " --data-dir " + dataDir + ". For an empty store, choose another --data-dir");
        }
    }

    private static void adopt(Path dataDir, Membership wanted) throws IOException, StartFailure {
        DataDir.check(dataDir, null);
        AtomicBoolean hasV3 = new AtomicBoolean();
        StoreImage image = Backup.copy(dataDir, null, dataDir, LOG::info, (_, v3) -> hasV3.set(v3 != null))
                .image();
        if (hasV3.get()) {
            throw new StartFailure(
                    "data directory " + dataDir + " has the v3 data of a cluster, which the embedded"
                            + " store cannot keep. Run etcd on it and start the service with --etcd, or choose another --data-dir");
        }
        if (!RestoredTokens.hasRegistry(image)) {
            throw new StartFailure("data directory " + dataDir + " was restored from data that holds no discovery"
                    + " store. Restore a backup of a discovery server, or choose an empty --data-dir; see " + MANUAL);
        }
        StoreImage held = RestoredTokens.withHolds(image);
        for (Path sameData : NewCluster.of(wanted).replace(dataDir, null, held, null, Instant.now())) {
            Directories.delete(sameData);
        }
        LOG.info("starting from the restored store in {}", dataDir);
    }

    private static StartFailure ofOtherServers(Path dataDir, MemberIdentity found) {
        String members = found.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .collect(Collectors.joining(", "));
        boolean lone = found.members().stream().map(MemberInfo::peerUrls).allMatch(urls -> urls.isEmpty());
        return new StartFailure("data directory " + dataDir + " holds the store of "
                + (lone
                        ? "a single server; start it without --initial-cluster"
                        : "the servers at " + members + "; start it with their --initial-cluster")
                + ". To change the servers and keep the tokens, stop all servers, run ETCDCTL_API=2 etcdctl backup"
                + " --data-dir " + dataDir + " --backup-dir BACKUP, and on each server run etcdctl snapshot restore"
                + " BACKUP --data-dir NEW-DIR and start it on NEW-DIR; see \"Replicate the store\" in " + MANUAL);
    }
}
