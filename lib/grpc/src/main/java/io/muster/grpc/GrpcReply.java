package io.muster.grpc;

/// The result of a call.
///
/// @param <A> the type of an answer
public sealed interface GrpcReply<A> {
    /// The call was answered.
    record Answer<A>(A message) implements GrpcReply<A> {}

    /// The call was refused.
    record Refused<A>(Refusal refusal) implements GrpcReply<A> {}

    static <A> GrpcReply<A> of(A message) {
        return new Answer<>(message);
    }

    static <A> GrpcReply<A> refuse(Code code, String text) {
        return new Refused<>(new Refusal(code, text));
    }
}
