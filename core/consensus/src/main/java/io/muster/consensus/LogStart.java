package io.muster.consensus;

/// The beginning of the log that the engine holds, committed or not.
///
/// @param snapshotIndex the last entry that a snapshot has replaced
/// @param batchIndex the index of the first batch after that; 0 when there is none
/// @param batchNumber the number of that batch
public record LogStart(long snapshotIndex, long batchIndex, long batchNumber) {
    static LogStart of(EngineNode node) {
        for (long index = node.snapshotIndex() + 1; index <= node.lastIndex(); index++) {
            if (node.operation(index) instanceof Operation.Batch batch) {
                return new LogStart(node.snapshotIndex(), index, batch.number());
            }
        }
        return new LogStart(node.snapshotIndex(), 0, 0);
    }
}
