package io.muster.keyspace.store;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;

/// The change that a command would make, before it is applied.
sealed interface Change {
    /// The command has an effect.
    ///
    /// @param silent whether it is a refresh, which takes an index but wakes no watcher
    record Made(Tree.Directory root, Event event, boolean silent) implements Change {}

    /// The command is rejected and changes nothing.
    record Refused(Failure failure) implements Change {}

    static Refused refused(ErrorCode code, Key cause, long index) {
        return new Refused(new Failure(code, cause.path(), index));
    }

    static Refused rootIsReadOnly(long index) {
        return refused(ErrorCode.ROOT_READ_ONLY, Key.ROOT, index);
    }
}
