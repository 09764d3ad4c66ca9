package io.muster.grpc;

import com.google.protobuf.MessageLite;

/// A method of a service.
///
/// @param name the service with its package, a slash, and the method
/// @param question any message of the type that clients send
/// @param answer any message of the type that they get
public record Method<Q extends MessageLite, A extends MessageLite>(String name, Q question, A answer) {}
