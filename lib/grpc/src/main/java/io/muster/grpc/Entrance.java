package io.muster.grpc;

import java.util.function.IntConsumer;

/// What every call passes first. It must not block.
public interface Entrance {
    /// Lets a call in, or refuses it.
    ///
    /// @param method the service with its package, a slash, and the method
    /// @param stream whether the call lasts until its client ends it
    Entry enter(GrpcCaller caller, String method, boolean stream);

    /// The decision about a call.
    sealed interface Entry {
        /// The call is served.
        ///
        /// @param end hears of its end, with gRPC's number for the outcome
        record Admitted(IntConsumer end) implements Entry {}

        /// The call is refused.
        ///
        /// @param disconnect whether every call on this connection would be, so that the client needs a new one
        record Rejected(Refusal refusal, boolean disconnect) implements Entry {}
    }
}
