package io.muster.backup.start;

import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.ObjectStore;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.member.backup.BackupKey;
import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.TargetState;
import io.muster.offline.BoltSnapshot;
import io.muster.offline.NewCluster;
import io.muster.storage.StagingDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores a target's default state into a staging directory, as `etcdctl backup restore` would.
record StagedRestore(StagingDir staging, BackupTarget.Successor successor, BoltSnapshot.Observer progress) {
    private static final Logger LOG = LoggerFactory.getLogger(StagedRestore.class);

    /// Leaves nothing behind if it fails.
    ///
    /// @param timeline the default, as the caller has read it
    TargetState.Restorable of(ObjectStore store, Optional<BackupKey> key, String timeline)
            throws IOException, InterruptedException {
        try {
            return restore(store, key, timeline, staging.create());
        } catch (IOException | RuntimeException | InterruptedException e) {
            staging.discard();
            throw e;
        }
    }

    private TargetState.Restorable restore(ObjectStore store, Optional<BackupKey> key, String timeline, Path directory)
            throws IOException, InterruptedException {
        RestorePoint newest = new RestorePoint.Newest();
        Catalog catalog = Catalog.readFor(newest, store, key, "");
        catalog.unreadable().forEach(StagedRestore::warn);
        BackupLineage lineage = catalog.lineage();
        Inventory inventory = catalog.select(newest);
        if (!inventory.id().toString().equals(timeline)) {
            throw new IOException("the newest state is now in the timeline " + inventory.id() + ", not in " + timeline);
        }
        NewCluster cluster = NewCluster.inPlaceOf(inventory.id().cluster(), successor.self());
        Rebuild.Reached end = new Rebuild(inventory, newest, true, progress, StagedRestore::warn)
                .intoTargetFor(
                        directory,
                        reached -> (origin, image, v3) -> cluster.withOrigin(origin)
                                .withBackupOrigin(
                                        catalog.originOf(reached, newest).toText())
                                .beginSuccessor(
                                        directory,
                                        RestoredIndex.bump(image),
                                        v3 == null ? null : v3.bumpedBy(0),
                                        successor.history(),
                                        successor.targetSize()));
        return TargetAccess.restorable(lineage, lineage.find(end.timeline()).orElseThrow(), end.index(), end.time());
    }

    static void warn(String warning) {
        LOG.warn("{}", warning);
    }
}
