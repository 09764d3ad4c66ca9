package io.muster.keyspace;

/// The result of a [WatchRequest]: the watch was answered at once, has begun, or was refused.
public sealed interface Watch {
    /// Refused: the index asked for has left the history ([ErrorCode#EVENT_INDEX_CLEARED]), or the keyspace is closed.
    record Refused(Failure failure) implements Watch {}

    /// Answered from the history. No other event follows, and the listener is not called.
    ///
    /// @param startIndex the store index at that time, the `X-Etcd-Index` of the response
    record Answered(Event event, long startIndex) implements Watch {}

    /// Begun: events reach the listener until it is closed by either side.
    non-sealed interface Begun extends Watch, AutoCloseable {
        /// The store index when the watch began, the `X-Etcd-Index` of the response.
        long startIndex();

        /// Ends the watch. The listener gets no more events, except one that is on its way already. Harmless when
        /// repeated.
        @Override
        void close();
    }

    /// Takes the events in order, on the thread that applies entries: it must not block and must not throw.
    interface Listener {
        void onEvent(Event event);

        /// No event will follow. A long poll gets this right after its one event.
        ///
        /// @param reason for a log
        void onClosed(String reason);
    }
}
