package io.muster.backup.format;

import io.muster.consensus.Operation;

/// One entry of one log. Copies of a disk reuse indexes, but two logs with the same point are equal up to it.
///
/// @param fingerprint 0 if it is unknown, as in format 1
public record LogPoint(long index, long fingerprint) {
    public static LogPoint of(long index, Operation entry) {
        return new LogPoint(index, entry instanceof Operation.Batch batch ? batch.fingerprint() : 0);
    }

    public boolean isKnown() {
        return fingerprint != 0;
    }
}
