package io.muster.grpc;

import com.google.protobuf.BytesValue;
import com.google.protobuf.MessageLite;

/// A method of a service.
///
/// @param name the service with its package, a slash, and the method
/// @param question any message of the type that clients send
/// @param answer any message of the type that they get
/// @param opaque see [#opaque(String)]
public record Method<Q extends MessageLite, A extends MessageLite>(String name, Q question, A answer, boolean opaque) {
    public Method(String name, Q question, A answer) {
        this(name, question, answer, false);
    }

    /// A method whose requests are not parsed: each arrives as the value of a [BytesValue]. Its responses
    /// must be [Outgoing.Sliced].
    public static Method<BytesValue, BytesValue> opaque(String name) {
        return new Method<>(name, BytesValue.getDefaultInstance(), BytesValue.getDefaultInstance(), true);
    }
}
