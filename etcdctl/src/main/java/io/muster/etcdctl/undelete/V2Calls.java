package io.muster.etcdctl.undelete;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import java.time.Instant;
import java.util.function.Supplier;

/// The v2 API of the running cluster, from any thread. Calls are repeated through a change of the leader.
public interface V2Calls {
    sealed interface Result {
        record Done(Node node) implements Result {}

        /// An error of the protocol.
        ///
        /// @param number the `errorCode`; 0 for none
        /// @param repeated whether an earlier attempt may have been applied
        record Refused(int number, String text, boolean repeated) implements Result {}

        default boolean is(ErrorCode code) {
            return this instanceof Refused refused && refused.number == code.number();
        }
    }

    /// A quorum read of a node and its children.
    ///
    /// @param directory whether the key was one, which decides what permission covers it
    Result read(Key key, boolean directory) throws KeyspaceFailure, InterruptedException;

    /// Sends a command, which is built anew for each attempt so that an outage does not prolong a TTL.
    Result write(Supplier<KeyCommand> command) throws KeyspaceFailure, InterruptedException;

    /// 0 if the members do not report it.
    long clusterId();

    /// The time by the cluster's clock.
    Instant now();
}
