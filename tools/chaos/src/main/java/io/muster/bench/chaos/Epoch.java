package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.List;

/// The clients and observers of one history of the cluster. Indexes, events and snapshots are comparable only
/// within a history, so each has its own evidence.
final class Epoch implements AutoCloseable {
    private final Evidence evidence;
    private final SnapshotCheck snapshots;
    private final SnapshotWatch snapshotWatch;
    private final List<MemberWatch> watches = new ArrayList<>();
    private final Load load;
    private final V3Load v3;

    /// Starts them.
    ///
    /// @param index the index after which the watches begin
    Epoch(ChaosCluster cluster, ChaosOptions options, Pace pace, Evidence evidence, long index) {
        this.evidence = evidence;
        this.snapshots = new SnapshotCheck(evidence.violations());
        this.snapshotWatch = SnapshotWatch.start(cluster, snapshots, options.plants(PlantedBug.SNAPSHOT_BYTE));
        for (ChaosMember member : cluster.members()) {
            boolean silent = options.plants(PlantedBug.SILENT_WATCH) && member.number() == 0;
            watches.add(MemberWatch.start(member, silent ? "/elsewhere" : Load.FOLDER, index, evidence));
        }
        this.load = Load.start(cluster.members(), options, pace, evidence);
        List<String> urls =
                cluster.members().stream().map(member -> member.client().base()).toList();
        this.v3 = new V3Load(urls, options.seed(), options.plants(), pace, evidence);
    }

    V3Load v3() {
        return v3;
    }

    Evidence evidence() {
        return evidence;
    }

    /// The number of Raft indexes at which snapshots were compared.
    long comparedSnapshots() {
        return snapshots.compared();
    }

    /// Stops the clients after their current operations.
    void stopClients() {
        load.close();
    }

    /// Waits until every watch has reported the event with an index.
    void awaitWatches(long index) {
        watches.forEach(watch -> watch.awaitIndex(index));
    }

    /// May be called repeatedly.
    @Override
    public void close() {
        load.close();
        v3.close();
        watches.forEach(MemberWatch::close);
        snapshotWatch.close();
    }
}
