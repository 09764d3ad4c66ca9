package io.muster.consensus;

/// The entries in the log that this member has not applied yet. For the engine's thread.
record UnappliedEntries(EngineNode node) {
    /// Their size in bytes, or any number above `most`.
    long bytes(long most) {
        long bytes = 0;
        for (long index = node.lastIndex(); index > node.lastApplied() && bytes <= most; index--) {
            bytes += node.operation(index).encoded().length;
        }
        return bytes;
    }

    /// Whether one of them sets the log's clock.
    boolean setClock() {
        for (long index = node.lastIndex(); index > node.lastApplied(); index--) {
            if (node.operation(index) instanceof Operation.Batch batch && batch.setsClock()) {
                return true;
            }
        }
        return false;
    }
}
