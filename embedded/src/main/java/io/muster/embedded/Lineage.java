package io.muster.embedded;

import io.muster.common.os.Reason;
import io.muster.storage.DataDir;
import io.muster.storage.History;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The cluster and the history that a member's data belongs to. A recovery or a restore begins a new history.
///
/// @param historyId 0 while the member does not know it
record Lineage(Path dataDir, long clusterId, long historyId) {
    /// Reads it from a stopped member; empty for a new one.
    static Optional<Lineage> stored(Path dataDir) {
        try {
            return DataDir.inspect(dataDir)
                    .map(identity -> new Lineage(
                            dataDir,
                            identity.clusterId(),
                            DataDir.inspectHistory(dataDir).map(History::id).orElse(0L)));
        } catch (UnusableDataDir e) {
            throw new MusterException(Reason.of(e), e);
        }
    }

    /// Fails if the members could form separate clusters, each of which would acknowledge writes.
    static void requireSame(List<Lineage> members) {
        for (Lineage one : members) {
            for (Lineage other : members) {
                if (one.conflictsWith(other)) {
                    throw new MusterException(one.dataDir + " and " + other.dataDir
                            + " belong to different clusters or histories; to use a recovered or restored member,"
                            + " move it to a new directory as m1, and start that with members(1)");
                }
            }
        }
    }

    /// Fails if the member's data was deleted, recovered or restored since it ran.
    void requireStillStored() {
        Lineage now = stored(dataDir)
                .orElseThrow(() ->
                        new MusterException(dataDir + " has lost its data; move it back, or start a new cluster"));
        if (now.clusterId != clusterId || (historyId != 0 && now.historyId != historyId)) {
            throw new MusterException(
                    dataDir + " was recovered, restored or replaced, so it is not part of this cluster;"
                            + " start a new cluster from it: with members(1) and its directory as m1, unless all members were restored");
        }
    }

    private boolean conflictsWith(Lineage other) {
        return clusterId != other.clusterId || (historyId != 0 && other.historyId != 0 && historyId != other.historyId);
    }
}
