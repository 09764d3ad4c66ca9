package io.muster.mvcc.api;

import com.google.protobuf.ByteString;
import io.muster.grpc.log.V3Command;
import java.util.List;

/// Hears of the leases that an entry ends, on the thread that applies it. An entry that the disk refuses is applied,
/// and reported, again.
public interface LeaseEnds {
    LeaseEnds NONE = new LeaseEnds() {
        @Override
        public void deleted(List<ByteString> keys) {}

        @Override
        public void ended(V3Command command, long revision) {}
    };

    /// The next keys of the lease that is ending. Together they may not fit the heap.
    void deleted(List<ByteString> keys);

    /// Called after its last keys.
    ///
    /// @param command a revocation, or the leader's report that no time is left
    /// @param revision the revision afterwards
    void ended(V3Command command, long revision);
}
