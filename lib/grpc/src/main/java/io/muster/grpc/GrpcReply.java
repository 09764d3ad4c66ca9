package io.muster.grpc;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The result of a call.
///
/// @param <A> the type of an answer
public sealed interface GrpcReply<A> {
    /// The call was answered.
    record Answer<A>(A message) implements GrpcReply<A> {}

    /// The call was refused.
    ///
    /// @param due when a server sends the status; null for at once. The request's memory is free meanwhile.
    record Refused<A>(Refusal refusal, @Nullable CompletionStage<Void> due) implements GrpcReply<A> {

        public Refused(Refusal refusal) {
            this(refusal, null);
        }
    }

    static <A> GrpcReply<A> of(A message) {
        return new Answer<>(message);
    }

    static <A> GrpcReply<A> refuse(Code code, String text) {
        return new Refused<>(new Refusal(code, text));
    }
}
