package io.muster.mvcc;

import io.muster.grpc.log.V3Command;
import io.muster.mvcc.backend.Backend;
import java.time.Instant;
import java.util.List;

/// The v3 state of one member. One thread applies commands and compacts; any thread may take a [#view].
public final class MvccStore {
    public MvccStore(Backend backend) {}

    /// The Raft index of the last applied entry; 0 for an empty store.
    public long appliedIndex() {
        throw new UnsupportedOperationException();
    }

    /// Applies the commands of a log entry, and writes their changes and the index together.
    ///
    /// @param time the entry's timestamp
    public Applied apply(long raftIndex, Instant time, List<V3Command> commands) {
        throw new UnsupportedOperationException();
    }

    /// Deletes a bounded part of the compacted history. No read, hash or quota decision depends on its progress.
    ///
    /// @return whether more is left
    public boolean purge() {
        throw new UnsupportedOperationException();
    }

    /// The state after the last applied entry. Close it soon.
    public MvccView view() {
        throw new UnsupportedOperationException();
    }

    /// The numbers, alarms and users after the last applied entry, without I/O.
    public MvccState state() {
        throw new UnsupportedOperationException();
    }
}
