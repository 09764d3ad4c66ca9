package io.muster.grpc;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// One call in which both sides send messages as they like.
///
/// @param <Q> the type of the client's messages
public interface Stream<Q> {
    /// Takes a message. It must not block. The next one comes when the stage is complete.
    CompletionStage<Void> take(Q message);

    /// The client sends no more messages, but may still read. Called after the last stage of [#take] is complete.
    default void halfClosed() {}

    /// Hears that the call is over, whoever ended it. Called once.
    default void close() {}

    /// The way back to the client. May be used from any thread.
    ///
    /// @param <A> the type of the messages to the client
    interface Answers<A> {
        /// Sends a message. A client that hardly reads loses its call.
        void send(A message);

        /// Sends a message of any size, as fast as the client reads. It never ends the call for lack of memory.
        void sendSliced(Outgoing.Sliced message);

        /// Whether the call is open and the client has taken nearly all messages.
        boolean isReady();

        /// Sets the task that runs whenever [#isReady] has become true again. It must not block.
        void onReady(Runnable task);

        /// Ends the call after the unsent messages.
        ///
        /// @param refusal null for success
        void finish(@Nullable Refusal refusal);

        /// Drops unsent messages, and ends the call with UNAVAILABLE after a pause. etcd's client then resumes its
        /// watches; after any other end, etcd's discovery starts a new watch at once.
        void abort(String reason);
    }
}
