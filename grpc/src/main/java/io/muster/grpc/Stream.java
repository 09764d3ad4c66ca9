package io.muster.grpc;

import java.util.concurrent.CompletionStage;

/// One call in which both sides send messages as they like.
///
/// @param <Q> the type of the client's messages
public interface Stream<Q> {
    /// Takes a message. It must not block. The next one comes when the stage is complete.
    CompletionStage<Void> take(Q message);

    /// Hears that the call is over, whoever ended it. Called once.
    void close();

    /// The way back to the client. May be used from any thread.
    ///
    /// @param <A> the type of the messages to the client
    interface Answers<A> {
        /// Sends a message. A client that hardly reads loses its call.
        void send(A message);

        /// Drops unsent messages, and ends the call with UNAVAILABLE after a pause. etcd's client then resumes its
        /// watches; after any other end, etcd's discovery starts a new watch at once.
        void abort(String reason);
    }
}
