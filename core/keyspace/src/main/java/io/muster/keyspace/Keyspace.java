package io.muster.keyspace;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The interface to a keyspace, local or replicated. Every method may be called from any thread, and none
/// blocks.
///
/// Futures complete normally with an [Outcome]. A lost quorum or an unknown outcome is a [Failure] with
/// [ErrorCode#RAFT_INTERNAL]. Futures complete on the thread that applies entries, so continuations must be
/// short.
public interface Keyspace {
    /// Proposes a change. The future completes once the change is durable on a majority and applied by this
    /// member.
    CompletableFuture<Outcome> submit(KeyCommand command);

    /// Reads a node.
    CompletableFuture<Outcome> get(Read read);

    /// Waits until this member has applied every write that was acknowledged before the call, as a linearizable
    /// read does. Completes with the failure if no quorum confirms that.
    default CompletableFuture<Optional<Failure>> barrier() {
        return get(Read.BARRIER)
                .thenApply(outcome -> outcome instanceof Failure failure && failure.code() == ErrorCode.RAFT_INTERNAL
                        ? Optional.of(failure)
                        : Optional.empty());
    }

    /// Starts a watch. The listener may be called before this returns.
    Watch watch(WatchRequest follow, Watch.Listener listener);

    /// The index of the last change that this member has applied.
    long index();
}
