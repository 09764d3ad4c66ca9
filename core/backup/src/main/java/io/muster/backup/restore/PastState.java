package io.muster.backup.restore;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Chain;
import io.muster.backup.format.LogPart;
import io.muster.consensus.Operation;
import io.muster.member.replica.LogReplay;
import io.muster.offline.BoltSnapshot;
import java.io.IOException;
import java.util.List;

/// A state that a [Rebuild] has reached. Its stores are open only during the call that gets it.
///
/// @param base the snapshot from which it was computed
public record PastState(Inventory inventory, Full base, String origin, LogReplay stores, Rebuild.Reached reached) {
    /// The user of the log after a state.
    public interface BatchReader {
        void read(long index, Operation.Batch batch);
    }

    /// The same state, with the objects that its timeline has now.
    public PastState listedAgain() throws IOException {
        return new PastState(inventory.listedAgain(), base, origin, stores, reached);
    }

    /// The period of the timeline that continues this state without a gap.
    public Inventory.Period period() {
        return inventory.period(chain());
    }

    /// Reads the log after this state to the end of the [#period], and returns the index of that end.
    public long readLog(BatchReader reader, BoltSnapshot.Observer progress) throws IOException, InterruptedException {
        Chain chain = chain();
        long from = reached.index() + 1;
        List<Changes> objects =
                chain.changes().stream().filter(each -> each.index() >= from).toList();
        long total = objects.stream().mapToLong(Changes::size).sum();
        long bytes = 0;
        long index = from;
        try (Downloads downloads = new Downloads(inventory.timeline(), objects)) {
            for (Changes object : objects) {
                LogPart part = downloads.next();
                for (index = Math.max(index, object.first()); index <= object.index(); index++) {
                    if (part.entries().get((int) (index - object.first())) instanceof Operation.Batch batch) {
                        reader.read(index, batch);
                    }
                }
                bytes += object.size();
                progress.at("reading later changes", bytes, total);
            }
        }
        return chain.last().index();
    }

    private Chain chain() {
        return Chain.from(base, inventory.changes());
    }
}
