package io.muster.embedded;

import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.History;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The cluster and the history that a member's data belongs to. A recovery or a restore begins a new history.
///
/// @param historyId 0 while the member does not know it
record Lineage(Path dataDir, long clusterId, long historyId) {
    /// Reads it from a stopped member; empty for a new one.
    static Optional<Lineage> stored(Path dataDir) {
        return DataDir.inspect(dataDir)
                .map(identity -> new Lineage(
                        dataDir,
                        identity.clusterId(),
                        DataDir.inspectHistory(dataDir).map(History::id).orElse(0L)));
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

    private boolean conflictsWith(Lineage other) {
        return clusterId != other.clusterId || (historyId != 0 && other.historyId != 0 && historyId != other.historyId);
    }
}
