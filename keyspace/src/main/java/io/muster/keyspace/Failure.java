package io.muster.keyspace;

/// An error of the protocol.
///
/// @param cause the rejected key or value, in etcd's words; empty when there is nothing to add
/// @param index the store index at that time; 0 when the request never reached the store
public record Failure(ErrorCode code, String cause, long index) implements Outcome {}
