package io.muster.keyspace.wire;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import java.util.Arrays;
import java.util.Optional;

/// A response as a client reads it. The server may have another version.
public sealed interface Reply {
    /// The request succeeded.
    ///
    /// @param event its index is the node's modifiedIndex; only the header `X-Etcd-Index` contains the
    ///     store's index
    record Happened(Event event) implements Reply {}

    /// The request was rejected.
    ///
    /// @param number the `errorCode`, which may be unknown
    /// @param cause empty when the server sent none
    record Refused(int number, String message, String cause, long index) implements Reply {
        /// The code, if it is one of Muster's own.
        public Optional<ErrorCode> code() {
            return Arrays.stream(ErrorCode.values())
                    .filter(code -> code.number() == number)
                    .findFirst();
        }
    }
}
